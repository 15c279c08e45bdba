package org.kingcobra.bft.service;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.typed.SortKey;

/**
 * The entries of a {@link ServiceMap} or a {@link ServiceIndex} between two keys. It is a live view, and the map may change
 * while it is read. Each entry that is read counts as work, so a command or query can read about 60,000, or half as many through
 * an index. Streams are lazy: {@code limit} bounds the work.
 */
public abstract sealed class MapRange<K, V> permits ServiceMap, ServiceIndex, MapRange.Part {
    static final int ENTRY_STEPS = 32;

    /** Inclusive; null for no bound. */
    private final @Nullable SortKey<?> lower;
    /** Exclusive; null for no bound. */
    private final @Nullable SortKey<?> upper;

    private final boolean isReversed;

    MapRange(@Nullable SortKey<?> lower, @Nullable SortKey<?> upper, boolean isReversed) {
        this.lower = lower;
        this.upper = upper;
        this.isReversed = isReversed;
    }

    abstract Source<?, ?, K, V> source();

    /**
     * The entries whose key is a record that begins with these values. For the key {@code Line(String order, int number)},
     * {@code withPrefix("A7")} has the lines of one order.
     *
     * @throws IllegalArgumentException if the key has no such fields
     */
    public MapRange<K, V> withPrefix(Object... firstFields) {
        SortKey<?> prefix = source().prefixOf(Arrays.asList(firstFields));
        return within(prefix, prefix.afterPrefix().orElse(null));
    }

    /** The entries with this key or a greater one. */
    public MapRange<K, V> from(K key) {
        return within(source().boundOf(key), null);
    }

    /** The entries with a greater key. */
    public MapRange<K, V> after(K key) {
        return within(source().boundOf(key).next(), null);
    }

    /** The entries with a smaller key. */
    public MapRange<K, V> before(K key) {
        return within(null, source().boundOf(key));
    }

    /** The entries with this key or a smaller one. */
    public MapRange<K, V> upTo(K key) {
        return within(null, source().boundOf(key).next());
    }

    /** The same entries in the opposite order. */
    public MapRange<K, V> reversed() {
        return new Part<>(source(), lower, upper, !isReversed);
    }

    private MapRange<K, V> within(@Nullable SortKey<?> from, @Nullable SortKey<?> before) {
        return new Part<>(
                source(),
                from == null || (lower != null && from.isBefore(lower)) ? lower : from,
                before == null || (upper != null && upper.isBefore(before)) ? upper : before,
                isReversed);
    }

    /** The entries in the order of this range, as a lazy stream. */
    public Stream<Map.Entry<K, V>> entries() {
        return Streams.stream(new Cursor<>(source()));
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
        return Iterators.size(new Cursor<>(source()));
    }

    /** Removes these entries. One command can remove about 8,000. */
    public void clear() {
        new Cursor<>(source()).removeAll();
    }

    /** Looks up each entry from the last key, so changes of the map cannot disturb it. */
    private final class Cursor<S, T> extends AbstractIterator<Map.Entry<K, V>> {
        private final Source<S, T, K, V> source;
        private @Nullable SortKey<S> last;

        Cursor(Source<S, T, K, V> source) {
            this.source = source;
        }

        @Override
        protected Map.@Nullable Entry<K, V> computeNext() {
            Map.Entry<SortKey<S>, T> next = lookUp(source.sorted());
            if (next == null
                    || (lower != null && next.getKey().isBefore(lower))
                    || (upper != null && !next.getKey().isBefore(upper))) {
                return endOfData();
            }
            last = next.getKey();
            return source.read(last.key(), next.getValue());
        }

        private Map.@Nullable Entry<SortKey<S>, T> lookUp(NavigableMap<SortKey<S>, T> all) {
            if (last != null) {
                return isReversed ? all.lowerEntry(last) : all.higherEntry(last);
            } else if (isReversed) {
                return upper == null ? all.lastEntry() : all.lowerEntry(upper.asBound());
            }
            return lower == null ? all.firstEntry() : all.ceilingEntry(lower.asBound());
        }

        void removeAll() {
            forEachRemaining(entry -> source.remove(requireNonNull(last).key()));
        }
    }

    /** The stored keys S and values T of a map or an index, which a range presents as K and V. */
    interface Source<S, T, K, V> {
        NavigableMap<SortKey<S>, T> sorted();

        SortKey<?> boundOf(K key);

        SortKey<?> prefixOf(List<?> firstFields);

        /** Presents an entry, and counts the work. */
        Map.Entry<K, V> read(S key, T value);

        void remove(S key);
    }

    static final class Part<K, V> extends MapRange<K, V> {
        private final Source<?, ?, K, V> source;

        Part(Source<?, ?, K, V> source, @Nullable SortKey<?> lower, @Nullable SortKey<?> upper, boolean isReversed) {
            super(lower, upper, isReversed);
            this.source = source;
        }

        @Override
        Source<?, ?, K, V> source() {
            return source;
        }
    }
}
