package org.kingcobra.bft.service;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.typed.SortKey;
import org.kingcobra.bft.service.ServiceMap.Stored;

/**
 * The entries of a {@link ServiceMap} between two keys. It is a live view, and the map may change while it is read. Each entry
 * that is read counts as work, so a command or query can read about 60,000. Streams are lazy: {@code limit} bounds the work.
 */
public abstract sealed class MapRange<K, V> permits ServiceMap, MapRange.Part {
    private static final int ENTRY_STEPS = 32;

    /** Inclusive; null for no bound. */
    private final @Nullable SortKey<K> lower;
    /** Exclusive; null for no bound. */
    private final @Nullable SortKey<K> upper;

    private final boolean isReversed;

    MapRange(@Nullable SortKey<K> lower, @Nullable SortKey<K> upper, boolean isReversed) {
        this.lower = lower;
        this.upper = upper;
        this.isReversed = isReversed;
    }

    abstract ServiceMap<K, V> map();

    /**
     * The entries whose key is a record that begins with these values. For the key {@code Line(String order, int number)},
     * {@code withPrefix("A7")} has the lines of one order.
     *
     * @throws IllegalArgumentException if the key has no such fields
     */
    public MapRange<K, V> withPrefix(Object... firstFields) {
        SortKey<K> prefix = map().keyCodec().prefix(Arrays.asList(firstFields));
        return within(prefix, prefix.afterPrefix().orElse(null));
    }

    /** The entries with this key or a greater one. */
    public MapRange<K, V> from(K key) {
        return within(map().sortKey(key), null);
    }

    /** The entries with a greater key. */
    public MapRange<K, V> after(K key) {
        return within(map().sortKey(key).next(), null);
    }

    /** The entries with a smaller key. */
    public MapRange<K, V> before(K key) {
        return within(null, map().sortKey(key));
    }

    /** The entries with this key or a smaller one. */
    public MapRange<K, V> upTo(K key) {
        return within(null, map().sortKey(key).next());
    }

    /** The same entries in the opposite order. */
    public MapRange<K, V> reversed() {
        return new Part<>(map(), lower, upper, !isReversed);
    }

    private MapRange<K, V> within(@Nullable SortKey<K> from, @Nullable SortKey<K> before) {
        return new Part<>(
                map(),
                from == null || (lower != null && lower.compareTo(from) > 0) ? lower : from,
                before == null || (upper != null && upper.compareTo(before) < 0) ? upper : before,
                isReversed);
    }

    /** The entries in the order of this range, as a lazy stream. */
    public Stream<Map.Entry<K, V>> entries() {
        return Streams.stream(new Cursor());
    }

    /** The keys in the order of this range, as a lazy stream. */
    public Stream<K> keys() {
        return entries().map(Map.Entry::getKey);
    }

    /** The values in the order of this range, as a lazy stream. */
    public Stream<V> values() {
        return entries().map(Map.Entry::getValue);
    }

    /** The first entry; empty if the range has none. */
    public Optional<Map.Entry<K, V>> first() {
        return entries().findFirst();
    }

    /** The last entry; empty if the range has none. */
    public Optional<Map.Entry<K, V>> last() {
        return reversed().first();
    }

    public boolean isEmpty() {
        return first().isEmpty();
    }

    /** The number of entries. It reads them all. */
    public int size() {
        return Iterators.size(new Cursor());
    }

    /** Removes these entries. One command can remove about 8,000. */
    public void clear() {
        new Cursor().forEachRemaining(entry -> map().remove(entry.getKey()));
    }

    /** Looks up each entry from the last key, so changes of the map cannot disturb it. */
    private final class Cursor extends AbstractIterator<Map.Entry<K, V>> {
        private @Nullable SortKey<K> last;

        @Override
        protected Map.@Nullable Entry<K, V> computeNext() {
            Map.Entry<SortKey<K>, Stored<V>> next = lookUp(map().view());
            if (next == null
                    || (lower != null && next.getKey().compareTo(lower) < 0)
                    || (upper != null && next.getKey().compareTo(upper) >= 0)) {
                return endOfData();
            }
            map().work().spend(ENTRY_STEPS);
            last = next.getKey();
            return Map.entry(last.key(), next.getValue().value());
        }

        private Map.@Nullable Entry<SortKey<K>, Stored<V>> lookUp(NavigableMap<SortKey<K>, Stored<V>> all) {
            if (isReversed) {
                SortKey<K> bound = last == null ? upper : last;
                return bound == null ? all.lastEntry() : all.lowerEntry(bound);
            } else if (last != null) {
                return all.higherEntry(last);
            }
            return lower == null ? all.firstEntry() : all.ceilingEntry(lower);
        }
    }

    static final class Part<K, V> extends MapRange<K, V> {
        private final ServiceMap<K, V> map;

        Part(ServiceMap<K, V> map, @Nullable SortKey<K> lower, @Nullable SortKey<K> upper, boolean isReversed) {
            super(lower, upper, isReversed);
            this.map = map;
        }

        @Override
        ServiceMap<K, V> map() {
            return map;
        }
    }
}
