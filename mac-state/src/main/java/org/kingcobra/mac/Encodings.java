package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;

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

    /**
     * Unwraps a value of a request, or refuses the request. The refusal omits the reason, because a library's text must
     * not enter a reply.
     */
    static <T> T orRefuse(Decoded<T> decoded, String expected) {
        return decoded.toOptional().orElseThrow(() -> new RefusedException(CoreStatus.MALFORMED_COMMAND, expected));
    }

    /**
     * Unwraps a value on which f+1 replicas agree. It can be invalid only if client and group have different versions.
     */
    static <T> T trusted(Decoded<T> decoded) {
        return decoded.match(value -> value, reason -> {
            throw new IllegalStateException(reason + ": use the group's version of the library");
        });
    }
}
