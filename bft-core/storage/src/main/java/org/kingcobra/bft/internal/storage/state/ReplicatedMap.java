package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * A replicated, sorted map of immutable values. {@link StateSpace#map} creates it.
 *
 * @param <K> immutable, its order consistent with equals
 */
public final class ReplicatedMap<K extends Comparable<K>, V> implements ReplicatedCollection, Journal.Undoable {
    private final Journal journal;
    private final int nameHash;
    private final Codec<K> keys;
    private final Codec<V> values;
    private final TreeMap<K, V> entries = new TreeMap<>();
    private final NavigableMap<K, V> view = Collections.unmodifiableNavigableMap(entries);
    private final EntryPages<K, V> pages;

    ReplicatedMap(String name, Journal journal, Codec<K> keys, Codec<V> values) {
        this.journal = journal;
        this.nameHash = name.hashCode();
        this.keys = keys;
        this.values = values;
        this.pages = new EntryPages<>(new Contents(), journal.pageBytes());
    }

    public Optional<V> get(K key) {
        return Optional.ofNullable(entries.get(key));
    }

    public V getOrDefault(K key, V otherwise) {
        V value = entries.get(key);
        return value == null ? otherwise : value;
    }

    public boolean contains(K key) {
        return entries.containsKey(key);
    }

    /**
     * Adds or replaces an entry.
     *
     * @throws IllegalArgumentException if a codec refuses the key or the value
     */
    public void put(K key, V value) {
        keys.check(key);
        values.check(value);
        ByteString encodedKey = keys.encode(key);
        ByteString encodedValue = values.encode(value);
        journal.prepare();
        journal.record(this, key, entries.put(key, value));
        pages.changed(key);
        journal.writes().add(nameHash).add(encodedKey).add(encodedValue);
    }

    /** Removes the entry if there is one. */
    public void remove(K key) {
        journal.prepare();
        V old = entries.remove(key);
        if (old != null) {
            journal.record(this, key, old);
            pages.changed(key);
            journal.writes().add(nameHash).add(keys.encode(key));
        }
    }

    public int size() {
        return entries.size();
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The entries in order of key, as a view that cannot be changed; do not change the map while iterating. */
    public NavigableMap<K, V> view() {
        return view;
    }

    @Override
    @SuppressWarnings("unchecked")
    public void undo(@Nullable Object key, @Nullable Object oldValue) {
        K changedKey = (K) Objects.requireNonNull(key);
        if (oldValue == null) {
            entries.remove(changedKey);
        } else {
            entries.put(changedKey, (V) oldValue);
        }
        pages.changed(changedKey);
    }

    @Override
    public List<Page> pages() {
        return pages.all();
    }

    @Override
    public void updatePages() {
        pages.update();
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        entries.clear();
        List<Map.Entry<K, V>> decoded = new ArrayList<>();
        for (Page page : given) {
            for (EntryPages.EncodedEntry entry : EntryPages.decode(page)) {
                decoded.add(Map.entry(keys.decode(entry.key()), values.decode(entry.value())));
            }
        }
        pages.restore(decoded);
        decoded.sort(Map.Entry.comparingByKey()); // A large tree is filled several times as fast in order.
        for (Map.Entry<K, V> entry : decoded) {
            if (entries.put(entry.getKey(), entry.getValue()) != null) {
                throw new MalformedStateException("expected each key once, got " + entry.getKey() + " twice");
            }
        }
    }

    /** The entries, as the pages read them. */
    private final class Contents implements EntryPages.Entries<K, V> {
        @Override
        public ByteString encodeKey(K key) {
            return keys.encode(key);
        }

        @Override
        public @Nullable V get(K key) {
            return entries.get(key);
        }

        @Override
        public EntryPages.EncodedEntry encode(K key, V value) {
            return new EntryPages.EncodedEntry(keys.encode(key), values.encode(value));
        }
    }
}
