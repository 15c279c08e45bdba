package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import tools.jackson.jr.ob.JSON;

/** Writes maps, lists, texts, numbers and truth values as JSON. */
final class JsonText {
    private static final JSON WRITER = JSON.builder(JsonFactories.builder().build())
            .enable(JSON.Feature.WRITE_NULL_PROPERTIES)
            .build();

    private JsonText() {}

    /** The JSON in UTF-8. */
    static ByteString of(Object value) {
        return ByteString.copyFrom(WRITER.asBytes(value));
    }
}
