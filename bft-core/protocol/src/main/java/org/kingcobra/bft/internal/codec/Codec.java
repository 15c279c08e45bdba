package org.kingcobra.bft.internal.codec;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.MalformedStateException;

/** Converts values to bytes and back. Equal values give equal bytes. */
public interface Codec<T> {
    /** The one encoding of a value. */
    ByteString encode(T value);

    /**
     * Refuses a value that would not survive encoding and decoding, before it enters a state. Otherwise a replica that
     * restores the state would diverge from those that kept the value.
     *
     * @throws IllegalArgumentException for such a value
     */
    default void check(T value) {}

    /**
     * Decodes any bytes.
     *
     * @throws MalformedStateException if they are not the encoding of a value
     */
    T decode(ByteString bytes) throws MalformedStateException;

    /** Eight bytes, most significant first. */
    Codec<Long> LONG = new Codec<>() {
        @Override
        public ByteString encode(Long value) {
            return UnsafeByteOperations.unsafeWrap(Longs.toByteArray(value));
        }

        @Override
        public Long decode(ByteString bytes) throws MalformedStateException {
            if (bytes.size() != Long.BYTES) {
                throw new MalformedStateException("expected 8 bytes for a number, got " + bytes.size());
            }
            return bytes.asReadOnlyByteBuffer().getLong();
        }
    };

    /** UTF-8. It refuses text with an unpaired surrogate, which has no encoding. */
    Codec<String> STRING = new Codec<>() {
        @Override
        public void check(String value) {
            var _ = Utf8.encodedLength(value); // It throws for an unpaired surrogate.
        }

        @Override
        public ByteString encode(String value) {
            return ByteString.copyFromUtf8(value);
        }

        @Override
        public String decode(ByteString bytes) throws MalformedStateException {
            if (!bytes.isValidUtf8()) {
                throw new MalformedStateException("expected UTF-8 text");
            }
            return bytes.toStringUtf8();
        }
    };

    /** The bytes themselves. */
    Codec<ByteString> BYTES = new Codec<>() {
        @Override
        public ByteString encode(ByteString value) {
            return value;
        }

        @Override
        public ByteString decode(ByteString bytes) {
            return bytes;
        }
    };

    /** The 32 bytes of a public key. */
    Codec<ClientId> CLIENT = new Codec<>() {
        @Override
        public ByteString encode(ClientId value) {
            return value.key();
        }

        @Override
        public ClientId decode(ByteString bytes) throws MalformedStateException {
            if (bytes.size() != ClientId.BYTES) {
                throw new MalformedStateException("expected a public key of 32 bytes, got " + bytes.size());
            }
            return new ClientId(bytes);
        }
    };

    /**
     * A value kept as a Protocol Buffers message, which must have no {@code map} field (their order is not fixed).
     *
     * @param toValue may throw {@link IllegalArgumentException} for a message that holds no valid value
     */
    static <T, M extends MessageLite> Codec<T> message(
            Parser<M> parser, Function<T, M> toMessage, Function<M, T> toValue) {
        return new Codec<>() {
            @Override
            public ByteString encode(T value) {
                return toMessage.apply(value).toByteString();
            }

            @Override
            public T decode(ByteString bytes) throws MalformedStateException {
                try {
                    return toValue.apply(parser.parseFrom(bytes));
                } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                    Invariants.stopUnlessCommon(e);
                    throw new MalformedStateException("expected a message of state: " + e.getMessage(), e);
                }
            }
        };
    }
}
