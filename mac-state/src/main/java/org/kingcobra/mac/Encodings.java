package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;

/** Decodes payment slips, joint transactions and proofs, which clients also exchange directly in serialized form. */
final class Encodings {
    private Encodings() {}

    /** Decodes untrusted bytes as a record, or returns why they are invalid. */
    static <T> Decoded<T> decode(Class<T> type, ByteString bytes) {
        try {
            return Decoded.valid(RecordCodec.of(type).decodeCanonical(bytes, RecordCodec.NEWEST));
        } catch (MalformedStateException e) {
            return Decoded.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Signed terms state their times in microseconds since the epoch. */
    static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
