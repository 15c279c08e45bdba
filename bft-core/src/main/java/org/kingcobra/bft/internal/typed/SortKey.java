package org.kingcobra.bft.internal.typed;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Bytes;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key with bytes that sort as the key does. {@code ServiceMap} documents the order. {@link KeyCodec} makes these
 * keys.
 */
public final class SortKey<K> implements Comparable<SortKey<K>> {
    private final byte[] bytes;
    /** The first 16 bytes, padded with zeros. They decide most comparisons without a further access to memory. */
    private final long high;

    private final long low;
    private final @Nullable K key;

    SortKey(byte[] bytes, @Nullable K key) {
        this.bytes = bytes;
        this.key = key;
        high = word(bytes, 0);
        low = word(bytes, Long.BYTES);
    }

    private static long word(byte[] bytes, int offset) {
        long word = 0;
        for (int i = offset; i < offset + Long.BYTES; i++) {
            word = word << Byte.SIZE | (i < bytes.length ? Byte.toUnsignedLong(bytes[i]) : 0);
        }
        return word;
    }

    /** The key. A bound that stands for a prefix has none. */
    public K key() {
        return requireNonNull(key);
    }

    /** A bound after this key and all that it is {@link #followedBy}, and before every greater key. */
    public SortKey<K> next() {
        byte[] next = Arrays.copyOf(bytes, bytes.length + 1);
        next[bytes.length] = 1;
        return new SortKey<>(next, null);
    }

    /** A key that sorts by this one, and then by the second. It stands for the pair, or is a bound if that is null. */
    public <P> SortKey<P> followedBy(SortKey<?> second, @Nullable P pair) {
        return new SortKey<>(Bytes.concat(bytes, new byte[1], second.bytes), pair);
    }

    /** The same position among keys of another type. */
    public <B> SortKey<B> asBound() {
        return new SortKey<>(bytes, null);
    }

    /** The first bound after all keys that begin with this prefix; empty if no key can follow them. */
    public Optional<SortKey<K>> afterPrefix() {
        for (int length = bytes.length; length > 0; length--) {
            if (bytes[length - 1] != -1) {
                byte[] after = Arrays.copyOf(bytes, length);
                after[length - 1]++;
                return Optional.of(new SortKey<>(after, null));
            }
        }
        return Optional.empty();
    }

    public boolean isBefore(SortKey<?> other) {
        return compareBytes(other) < 0;
    }

    @Override
    public int compareTo(SortKey<K> other) {
        return compareBytes(other);
    }

    private int compareBytes(SortKey<?> other) {
        if (high != other.high) {
            return Long.compareUnsigned(high, other.high);
        }
        return low != other.low ? Long.compareUnsigned(low, other.low) : Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SortKey<?> that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return String.valueOf(key);
    }
}
