package org.kingcobra.bft.internal.storage.store;

import org.jspecify.annotations.Nullable;

/**
 * An interval of keys.
 *
 * @param lower inclusive
 * @param upper exclusive; null for no bound
 */
public record KeyBounds(SortKey lower, @Nullable SortKey upper) {
    public static final KeyBounds ALL = from(SortKey.EMPTY);

    public static KeyBounds from(SortKey lower) {
        return new KeyBounds(lower, null);
    }

    public static KeyBounds before(SortKey upper) {
        return new KeyBounds(SortKey.EMPTY, upper);
    }

    /** The keys that both intervals have. */
    public KeyBounds within(KeyBounds other) {
        return new KeyBounds(
                lower.isBefore(other.lower) ? other.lower : lower,
                other.upper == null || (upper != null && upper.isBefore(other.upper)) ? upper : other.upper);
    }

    /** The pairs of one first key with the keys of this interval: see {@link SortKey#followedBy}. */
    public KeyBounds under(SortKey first) {
        return new KeyBounds(first.followedBy(lower), upper == null ? first.next() : first.followedBy(upper));
    }

    public boolean contains(SortKey key) {
        return !key.isBefore(lower) && (upper == null || key.isBefore(upper));
    }
}
