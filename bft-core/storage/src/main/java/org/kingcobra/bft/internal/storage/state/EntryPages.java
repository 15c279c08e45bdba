package org.kingcobra.bft.internal.storage.state;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.Page.PageList;
import org.kingcobra.bft.internal.storage.wire.MapChunk;
import org.kingcobra.bft.internal.storage.wire.MapEntry;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The pages of a collection with keys. A page holds the entries whose key digests share a prefix, the shortest one that
 * makes the page small enough. So the pages depend on the contents alone, a change affects one page, and no choice of
 * keys makes a page large. It is a building block for a {@link ReplicatedCollection}.
 *
 * @param <K> the key, whose order is consistent with equals
 * @param <V> the value. It is immutable, unless {@link Entries#canChange} says otherwise
 */
public final class EntryPages<K extends Comparable<K>, V> {
    /**
     * These pages are this many times smaller than others, because a changed entry has its whole page encoded again.
     */
    private static final int SHARE = 8;
    /**
     * The number of changes that are always remembered. It is small, so that simulations reach
     * {@link #dropTransientKeys}.
     */
    private static final int CHANGES_MIN = 4;

    /** A page up to this size keeps its bytes, which take less memory than the page's own objects. */
    private static final int KEPT_BYTES_MAX = 128;

    /** One entry of a page. The key may be empty if the value determines it. */
    public record EncodedEntry(ByteString key, ByteString value) {}

    /** The collection's contents, as the pages read them. */
    public interface Entries<K, V> {
        /** The bytes of a key. */
        ByteString encodeKey(K key);

        /** The current value under a key; null if there is none. */
        @Nullable
        V get(K key);

        /** The bytes under which a page holds an entry. */
        EncodedEntry encode(K key, V value);

        /**
         * Whether values are mutable. If so, {@link #placed} names each value's page, and the value must call
         * {@link Page#changing} before it changes.
         */
        default boolean canChange() {
            return false;
        }

        /** Reports that a value belongs to this page from now on. */
        default void placed(V value, Page page) {}
    }

    /** An entry with its encoded size. Among the changes, a null value stands for a removal. */
    private record Item<K extends Comparable<K>, V>(
            long hash, K key, @Nullable V value, int bytes) implements Comparable<Item<K, V>> {
        @Override
        public int compareTo(Item<K, V> other) {
            int byHash = Long.compareUnsigned(hash, other.hash);
            return byHash != 0 ? byHash : key.compareTo(other.key);
        }
    }

    /** The entries whose hashes share their first {@code depth} bits with {@code lowest}. */
    private record Leaf<K extends Comparable<K>, V>(
            long lowest, int depth, List<Item<K, V>> items, long bytes, Page page) {
        boolean covers(long hash) {
            return Long.numberOfLeadingZeros(hash ^ lowest) >= depth;
        }
    }

    private final Entries<K, V> entries;
    private final int pageBytes;
    /** The leaves by their lowest hash. Every hash belongs to exactly one. */
    private final TreeMap<Long, Leaf<K, V>> leaves = new TreeMap<>(Long::compareUnsigned);

    private final TreeSet<K> changed = new TreeSet<>();
    /**
     * The pages of the last update. They keep their bytes, because they often change again and would be encoded twice.
     */
    private final List<Page> fresh = new ArrayList<>();

    /** The last result of {@link #all}; null after a change. */
    private @Nullable PageList all;

    private int changesMax = CHANGES_MIN;

    /**
     * Creates empty pages.
     *
     * @param pageBytes the page size of the other collections, from {@link Journal#pageBytes()}
     */
    public EntryPages(Entries<K, V> entries, int pageBytes) {
        this.entries = entries;
        this.pageBytes = pageBytes / SHARE;
        clear();
    }

    /** Drops all pages. The caller then reports every key as {@link #changed}. */
    public void clear() {
        leaves.clear();
        changed.clear();
        fresh.clear();
        put(0, 0, List.of(), 0);
    }

    /** Replaces the contents by these entries. This is fastest if they come in the order of their pages. */
    void restore(List<Map.Entry<K, V>> contents) {
        clear();
        List<Item<K, V>> items = new ArrayList<>(contents.size());
        contents.forEach(entry -> items.add(item(entry.getKey(), entry.getValue())));
        Collections.sort(items);
        change(leafOf(0), items);
    }

    /** Reports that the entry under this key was added, changed or removed. */
    public void changed(K key) {
        changed.add(key);
        if (changed.size() > changesMax) {
            dropTransientKeys();
        }
    }

    /**
     * Drops keys that were added and removed again. Otherwise the set would grow without bound while nobody asks for
     * pages.
     */
    private void dropTransientKeys() {
        changed.removeIf(key -> entries.get(key) == null && !isInAPage(key));
        changesMax = Math.max(CHANGES_MIN, 2 * changed.size());
    }

    private boolean isInAPage(K key) {
        long hash = hash(key);
        return leafOf(hash).items().stream()
                .anyMatch(item -> item.hash() == hash && item.key().equals(key));
    }

    /** All pages as they are now. Later changes of the collection do not affect them. */
    public List<Page> all() {
        update();
        if (all == null) {
            List<Page> pages = new ArrayList<>(leaves.size());
            for (Leaf<K, V> leaf : leaves.values()) {
                if (!leaf.items().isEmpty()) {
                    leaf.page().hold();
                    pages.add(leaf.page());
                }
            }
            all = new PageList(pages.toArray(new Page[0]));
        }
        return all;
    }

    /**
     * Puts the changed entries into their pages. Only these entries are encoded: a page of immutable values is encoded
     * when its digest or its bytes are asked for. If a codec throws half-way, all changes are processed again the next
     * time.
     */
    public void update() {
        if (changed.isEmpty()) {
            return;
        }
        fresh.forEach(Page::forgetCopy);
        fresh.clear();
        List<Item<K, V>> changes = new ArrayList<>(changed.size());
        for (K key : changed) {
            changes.add(item(key, entries.get(key)));
        }
        Collections.sort(changes);
        List<Long> touched = new ArrayList<>();
        int from = 0;
        while (from < changes.size()) {
            Leaf<K, V> leaf = leafOf(changes.get(from).hash());
            int end = from + 1;
            while (end < changes.size() && leaf.covers(changes.get(end).hash())) {
                end++;
            }
            change(leaf, changes.subList(from, end));
            touched.add(leaf.lowest());
            from = end;
        }
        touched.forEach(lowest -> merge(leafOf(lowest)));
        changed.clear();
    }

    private Item<K, V> item(K key, @Nullable V value) {
        return new Item<>(
                hash(key), key, value, value == null ? 0 : message(key, value).getSerializedSize());
    }

    private MapEntry message(K key, V value) {
        EncodedEntry entry = entries.encode(key, value);
        return MapEntry.newBuilder().setKey(entry.key()).setValue(entry.value()).build();
    }

    private long hash(K key) {
        return Digest.of(entries.encodeKey(key)).prefix();
    }

    private Leaf<K, V> leafOf(long hash) {
        return leaves.floorEntry(hash).getValue();
    }

    /** Merges ascending changes into a leaf. The entries between them are copied in bulk. */
    private void change(Leaf<K, V> leaf, List<Item<K, V>> changes) {
        List<Item<K, V>> old = leaf.items();
        List<Item<K, V>> items = new ArrayList<>(old.size() + changes.size());
        long bytes = leaf.bytes();
        int next = 0;
        for (Item<K, V> change : changes) {
            int found = Collections.binarySearch(old, change);
            int position = found >= 0 ? found : -found - 1;
            items.addAll(old.subList(next, position));
            next = found >= 0 ? position + 1 : position;
            bytes += change.bytes() - (found >= 0 ? old.get(found).bytes() : 0);
            if (change.value() != null) {
                items.add(change);
            }
        }
        items.addAll(old.subList(next, old.size()));
        replaced(leaf);
        put(leaf.lowest(), leaf.depth(), items, bytes);
    }

    /** Adds one leaf, or splits the entries in two if they exceed a page. */
    private void put(long lowest, int depth, List<Item<K, V>> items, long bytes) {
        if (!isOnePage(bytes, items.size(), depth)) {
            long middle = lowest | 1L << (Long.SIZE - 1 - depth);
            int half = 0;
            long lowerBytes = 0;
            while (half < items.size() && Long.compareUnsigned(items.get(half).hash(), middle) < 0) {
                lowerBytes += items.get(half++).bytes();
            }
            put(lowest, depth + 1, items.subList(0, half), lowerBytes);
            put(middle, depth + 1, items.subList(half, items.size()), bytes - lowerBytes);
            return;
        }
        List<Item<K, V>> kept = List.copyOf(items);
        Page.Source source = () -> encode(kept);
        boolean keepsBytes = entries.canChange() || bytes <= KEPT_BYTES_MAX;
        Page page = keepsBytes ? Page.from(source, source.bytes()) : Page.from(source);
        if (entries.canChange()) {
            fresh.add(page);
        }
        install(new Leaf<>(lowest, depth, kept, bytes, page));
    }

    /** Detaches a leaf's page. Its values move to another page, and will no longer report their changes to this one. */
    private void replaced(Leaf<K, V> leaf) {
        if (entries.canChange()) {
            leaf.page().changing();
        }
    }

    private boolean isOnePage(long bytes, int count, int depth) {
        return bytes <= pageBytes || count == 1 || depth == Long.SIZE;
    }

    private void install(Leaf<K, V> leaf) {
        all = null;
        leaves.put(leaf.lowest(), leaf);
        if (entries.canChange()) {
            leaf.items().forEach(item -> entries.placed(requireNonNull(item.value()), leaf.page()));
        }
    }

    /** Merges a leaf with its sibling for as long as both fit into one page. */
    private void merge(Leaf<K, V> changedLeaf) {
        Leaf<K, V> leaf = changedLeaf;
        while (leaf.depth() > 0) {
            long bit = 1L << (Long.SIZE - leaf.depth());
            Leaf<K, V> lower = leaves.get(leaf.lowest() & ~bit);
            Leaf<K, V> upper = leaves.get(leaf.lowest() | bit);
            if (lower == null || upper == null || lower.depth() != upper.depth()) {
                return;
            }
            long bytes = lower.bytes() + upper.bytes();
            if (!isOnePage(bytes, lower.items().size() + upper.items().size(), leaf.depth() - 1)) {
                return;
            }
            List<Item<K, V>> items = new ArrayList<>(lower.items());
            items.addAll(upper.items());
            replaced(lower);
            replaced(upper);
            leaves.remove(upper.lowest());
            leaf = new Leaf<>(lower.lowest(), lower.depth() - 1, items, bytes, Page.from(() -> encode(items)));
            install(leaf);
        }
    }

    private ByteString encode(List<Item<K, V>> items) {
        MapChunk.Builder chunk = MapChunk.newBuilder();
        for (Item<K, V> item : items) {
            chunk.addEntries(message(item.key(), requireNonNull(item.value())));
        }
        return chunk.build().toByteString();
    }

    /**
     * The entries that a page holds.
     *
     * @throws MalformedStateException if the page does not decode
     */
    public static List<EncodedEntry> decode(Page page) throws MalformedStateException {
        try {
            return MapChunk.parseFrom(page.bytes()).getEntriesList().stream()
                    .map(entry -> new EncodedEntry(entry.getKey(), entry.getValue()))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedStateException("expected a page of entries", e);
        }
    }
}
