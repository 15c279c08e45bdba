package org.kingcobra.bft.service;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.store.KeyBounds;
import org.kingcobra.bft.internal.store.RunMap;
import org.kingcobra.bft.internal.store.SortKey;
import org.kingcobra.bft.state.WorkMeter;

/**
 * The entries of a {@link ServiceMap} or a {@link ServiceIndex} between two keys. It is a live view, and the map may change
 * while it is read. Each entry that is read counts as work, so a command or query can read about 50,000 small entries, or 8,000 through
 * an index. Streams are lazy: {@code limit} bounds the work.
 *
 * <p>A stream sees later updates and removals, but no key that was added after the stream was made. A new index key
 * counts as added, so a stream meets each entry at most once.
 */
@API(status = API.Status.STABLE)
public abstract sealed class MapRange<K, V> permits ServiceMap, ServiceIndex, MapRange.Part {
    static final int ENTRY_STEPS = 32;

    private final KeyBounds bounds;
    private final boolean isReversed;

    MapRange(KeyBounds bounds, boolean isReversed) {
        this.bounds = bounds;
        this.isReversed = isReversed;
    }

    abstract Source<K, V> source();

    /**
     * The entries whose key is a record that begins with these values. For the key {@code Line(String order, int number)},
     * {@code withPrefix("A7")} has the lines of one order.
     *
     * @throws IllegalArgumentException if the key has no such fields
     */
    public MapRange<K, V> withPrefix(Object... firstFields) {
        return within(source().prefixOf(Arrays.asList(firstFields)));
    }

    /** The entries with this key or a greater one. */
    public MapRange<K, V> from(K key) {
        return within(KeyBounds.from(source().boundOf(key)));
    }

    /** The entries with a greater key. */
    public MapRange<K, V> after(K key) {
        return within(KeyBounds.from(source().boundOf(key).next()));
    }

    /** The entries with a smaller key. */
    public MapRange<K, V> before(K key) {
        return within(KeyBounds.before(source().boundOf(key)));
    }

    /** The entries with this key or a smaller one. */
    public MapRange<K, V> upTo(K key) {
        return within(KeyBounds.before(source().boundOf(key).next()));
    }

    /** The same entries in the opposite order. */
    public MapRange<K, V> reversed() {
        return new Part<>(source(), bounds, !isReversed);
    }

    private MapRange<K, V> within(KeyBounds further) {
        return new Part<>(source(), bounds.within(further), isReversed);
    }

    /** A search that finds nothing has read blocks too, so the next one ends a command that has no work left. */
    private Iterator<Map.Entry<SortKey, ByteString>> stored() {
        Source<K, V> source = source();
        RunMap sorted = source.sorted();
        if (sorted.size() > 0) {
            source.work().spend(0);
        }
        return Iterators.transform(sorted.entries(bounds, isReversed), entry -> {
            source.work().spend(stepsToRead(entry.getKey()));
            source.verify(entry);
            return entry;
        });
    }

    static int stepsToRead(SortKey key) {
        return ENTRY_STEPS + key.size() / StoredValue.BYTES_PER_STEP;
    }

    private Iterator<Map.Entry<K, V>> iterator() {
        Source<K, V> source = source();
        return Iterators.transform(stored(), entry -> Map.entry(source.readKey(entry), source.readValue(entry)));
    }

    /** The entries in the order of this range, as a lazy stream. */
    public Stream<Map.Entry<K, V>> entries() {
        return Streams.stream(iterator());
    }

    /** The keys in the order of this range, as a lazy stream. */
    public Stream<K> keys() {
        return Streams.stream(Iterators.transform(stored(), source()::readKey));
    }

    /** The values in the order of this range, as a lazy stream. */
    public Stream<V> values() {
        return Streams.stream(Iterators.transform(stored(), source()::readValue));
    }

    /** The first entry; empty if the range has none. */
    public Optional<Map.Entry<K, V>> first() {
        return Optional.ofNullable(Iterators.getNext(iterator(), null));
    }

    /** The last entry; empty if the range has none. */
    public Optional<Map.Entry<K, V>> last() {
        return reversed().first();
    }

    public boolean isEmpty() {
        return Iterators.getNext(stored(), null) == null;
    }

    /** The number of entries. It reads all their keys. */
    public int size() {
        return Iterators.size(stored());
    }

    /** Removes these entries. One command can remove about 8,000. */
    public void clear() {
        stored().forEachRemaining(source()::remove);
    }

    /** The stored entries of a map or an index, which a range presents as K and V. */
    interface Source<K, V> {
        RunMap sorted();

        WorkMeter work();

        SortKey boundOf(K key);

        KeyBounds prefixOf(List<?> firstFields);

        /** Throws if an entry must not be presented. */
        default void verify(Map.Entry<SortKey, ByteString> stored) {}

        /** Presents a key. */
        K readKey(Map.Entry<SortKey, ByteString> stored);

        /** Presents a value, and counts the work of decoding it. */
        V readValue(Map.Entry<SortKey, ByteString> stored);

        void remove(Map.Entry<SortKey, ByteString> stored);
    }

    static final class Part<K, V> extends MapRange<K, V> {
        private final Source<K, V> source;

        Part(Source<K, V> source, KeyBounds bounds, boolean isReversed) {
            super(bounds, isReversed);
            this.source = source;
        }

        @Override
        Source<K, V> source() {
            return source;
        }
    }
}
