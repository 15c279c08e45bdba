package org.kingcobra.http.internal;

import com.fasterxml.jackson.jr.ob.JSON;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes maps, lists, texts, numbers and truth values as JSON. */
final class JsonText {
    private static final JSON WRITER = JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES);

    private JsonText() {}

    /** The JSON in UTF-8. */
    static ByteString of(Object value) {
        try {
            return ByteString.copyFrom(WRITER.asBytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
