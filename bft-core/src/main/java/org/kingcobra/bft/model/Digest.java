package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.util.ByteStrings;
import org.kingcobra.bft.internal.util.JdkProvider;

/** A SHA-256 digest. Digests are ordered by their unsigned bytes. */
@API(status = API.Status.STABLE)
public record Digest(ByteString bytes) implements Comparable<Digest> {
    /** The length of a digest. */
    public static final int BYTES = 32;
    /** The digest of 32 zero bytes, as a placeholder. It is not the hash of any known content. */
    public static final Digest ZERO = new Digest(ByteString.copyFrom(new byte[BYTES]));

    /**
     * Wraps a digest that was computed elsewhere.
     *
     * @throws IllegalArgumentException unless it has {@link #BYTES} bytes
     */
    public Digest {
        checkArgument(bytes.size() == BYTES, "expected a SHA-256 of %s bytes, got %s", BYTES, bytes.size());
    }

    /** Hashes the content. */
    public static Digest of(ByteString content) {
        MessageDigest sha256 = Hasher.copySha256();
        feed(content, sha256);
        return new Digest(UnsafeByteOperations.unsafeWrap(sha256.digest()));
    }

    private static void feed(ByteString piece, MessageDigest sha256) {
        if (piece.size() <= ByteStrings.COPIED_BYTES_MAX) {
            sha256.update(piece.toByteArray());
        } else {
            ByteStrings.feed(piece, sha256::update);
        }
    }

    /** Hashes the content. */
    public static Digest of(byte[] content) {
        return hasher().add(content).digest();
    }

    /** A new hasher, for content that comes in pieces. */
    public static Hasher hasher() {
        return new Hasher();
    }

    /** The JDK's own SHA-256, which is eight times as fast as the one that an application may have put first. */
    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256", JdkProvider.of("SUN", "MessageDigest", "SHA-256"));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }

    /** The first eight hexadecimal digits, for messages and logs. */
    public String abbreviated() {
        return toString().substring(0, 8);
    }

    @Override
    public int compareTo(Digest other) {
        return ByteStrings.compare(bytes, other.bytes);
    }

    /**
     * Written by hand, because all generated {@code equals} methods share one call site that the compiler cannot
     * inline.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Digest that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return ByteStrings.hex(bytes);
    }

    /** Computes a digest piece by piece. Add a piece of variable length with {@link #addSized}. Not thread-safe. */
    public static final class Hasher {
        private static final MessageDigest UNUSED = newSha256();

        private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
        private static final int SMALL_BYTES = 128;

        private final MessageDigest sha256 = copySha256();
        /** Small pieces are buffered, because a call to the digest costs more than hashing them. */
        private final byte[] small = new byte[SMALL_BYTES];

        private int smallBytes;

        /** Adds the bytes, without their length. */
        public Hasher add(byte[] piece) {
            flushed().update(piece);
            return this;
        }

        /** Adds the bytes, without their length. */
        public Hasher add(ByteString piece) {
            if (piece.size() <= SMALL_BYTES) {
                flushUnlessFits(piece.size());
                piece.copyTo(small, smallBytes);
                smallBytes += piece.size();
                return this;
            }
            feed(piece, flushed());
            return this;
        }

        /** Adds the remaining bytes of the buffer, and consumes them. */
        public Hasher add(ByteBuffer piece) {
            flushed().update(piece);
            return this;
        }

        private void flushUnlessFits(int bytes) {
            if (smallBytes + bytes > SMALL_BYTES) {
                flushed();
            }
        }

        /** The message digest, after the buffered bytes were passed to it. */
        private MessageDigest flushed() {
            sha256.update(small, 0, smallBytes);
            smallBytes = 0;
            return sha256;
        }

        /** Adds the 32 bytes of a digest. */
        public Hasher add(Digest piece) {
            return add(piece.bytes);
        }

        /** Adds eight bytes, most significant first. */
        public Hasher add(long number) {
            flushUnlessFits(Long.BYTES);
            LONGS.set(small, smallBytes, number);
            smallBytes += Long.BYTES;
            return this;
        }

        /** Adds the piece, preceded by its length, so that no two sequences of pieces feed the same bytes. */
        public Hasher addSized(ByteString piece) {
            return add(piece.size()).add(piece);
        }

        /** The digest of all pieces so far. The hasher is empty again afterwards. */
        public Digest digest() {
            return new Digest(UnsafeByteOperations.unsafeWrap(flushed().digest()));
        }

        /** Clones an unused instance, because a provider lookup costs as much as hashing. */
        private static MessageDigest copySha256() {
            try {
                return (MessageDigest) UNUSED.clone();
            } catch (CloneNotSupportedException e) {
                return newSha256();
            }
        }
    }
}
