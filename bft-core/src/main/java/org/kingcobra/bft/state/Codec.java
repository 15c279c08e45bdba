package org.kingcobra.bft.state;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;

/** How a value becomes bytes and back. Equal values give equal bytes. */
public interface Codec<T> {
    ByteString encode(T value);

    /**
     * Refuses a value that would come back from its bytes as another, before it becomes part of a state: replicas that keep it and
     * one that was given the state would go different ways.
     *
     * @throws IllegalArgumentException for such a value
     */
    default void check(T value) {}

    /** Total: a value, or the reason why the bytes are none. */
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

    /** UTF-8. Half of a character, as is left where text is cut between two {@code char}s, has none. */
    Codec<String> STRING = new Codec<>() {
        @Override
        public void check(String value) {
            var unused = Utf8.encodedLength(value); // throws for half of one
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
     * @param toValue may throw {@link IllegalArgumentException} for a message that is no value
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
                    throw new MalformedStateException("expected a message of state: " + e.getMessage(), e);
                }
            }
        };
    }
}
