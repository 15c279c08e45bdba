package org.kingcobra.bft.internal.storage.state;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The replicated state of one service: named collections that share the replica's journal.
 *
 * <p>A service declares its collections in its mount's factory. Each declaration throws
 * {@link IllegalArgumentException} for a name that is taken, and {@link IllegalStateException} after the factory has
 * returned.
 */
public final class StateSpace {
    /** The most collections of one space. It is far more than any service has, and few enough to hash cheaply. */
    private static final int COLLECTIONS_MAX = 1_024;

    private final int tag;
    private final String name;
    private final Journal journal;
    private final TreeMap<String, ReplicatedCollection> collections = new TreeMap<>();
    /** Collections that the group has not recorded, with their contents as they were declared. */
    private final TreeMap<String, Initial> unrecorded = new TreeMap<>();

    private boolean isJournaled = true;
    private boolean isSealed;
    private int version;

    /** The input and the result of the last {@link #root}, because a batch leaves most services unchanged. */
    private List<Map.Entry<String, Digest>> lastRoots = List.of();

    private Digest lastRoot = Digest.hasher().digest();

    private record Initial(int pages, Digest root) {}

    /** An empty space. The executor creates one for each mount. */
    public StateSpace(String name, Journal journal) {
        this(0, name, journal);
    }

    /** The space of a mounted service. */
    public StateSpace(int tag, String name, Journal journal) {
        this.tag = tag;
        this.name = name;
        this.journal = journal;
    }

    /**
     * The active version of this service, from 1. It changes between two batches, at the same sequence on every
     * replica. Commands, reads, events and {@code onTime} all see it.
     *
     * @throws IllegalStateException in the mount's factory, which runs before the version is known
     */
    public int version() {
        checkState(
                version > 0,
                "%s has no active version yet: call this in a command or a read, not in the factory",
                name);
        return version;
    }

    /** Declares a sorted map of immutable values. */
    public <K extends Comparable<K>, V> ReplicatedMap<K, V> map(String collection, Codec<K> keys, Codec<V> values) {
        return add(collection, new ReplicatedMap<>(collection, journal, keys, values));
    }

    /** Declares one immutable value. */
    public <V> ReplicatedCell<V> cell(String collection, Codec<V> values, V initial) {
        return add(collection, new ReplicatedCell<>(collection, journal, values, initial));
    }

    /**
     * Declares a collection that the service implements itself. Its changes can be undone only if it implements
     * {@link Journal.Undoable}.
     *
     * @throws IllegalArgumentException if the name is taken, or the space has 1,024 collections
     * @throws IllegalStateException after the mount's factory has returned
     */
    public <C extends ReplicatedCollection> C add(String collection, C contents) {
        checkState(
                !isSealed,
                "expected %s to declare the collection %s in its mount's factory, not in a command",
                name,
                collection);
        checkArgument(!collections.containsKey(collection), "%s already has a collection %s", name, collection);
        checkArgument(collections.size() < COLLECTIONS_MAX, "%s has too many collections", name);
        collections.put(collection, contents);
        isJournaled &= contents instanceof Journal.Undoable;
        return contents;
    }

    /**
     * Declares state that lives outside the space. It is read and digested as a whole, and its changes cannot be
     * undone.
     */
    public void whole(String collection, Supplier<ByteString> read, Consumer<ByteString> write) {
        add(collection, new WholeState(read, write, journal.pageBytes()));
    }

    /** The meter on which a service counts a command's work beside its changes. */
    public WorkMeter work() {
        return journal.work();
    }

    /** Whether the journal can undo all changes in this space. */
    public boolean isJournaled() {
        return isJournaled;
    }

    /** The journal, for collections that a service implements itself. */
    public Journal journal() {
        return journal;
    }

    /** The name of the service's mount. */
    public int tag() {
        return tag;
    }

    public String name() {
        return name;
    }

    /** For the executor: ends the declarations, and returns the names of all collections in ascending order. */
    public List<String> seal() {
        isSealed = true;
        return List.copyOf(collections.keySet());
    }

    /**
     * For the executor: activates a version. A collection that is not recorded is part of the state only while it
     * differs from its initial contents. So code that has gained a collection has the same state as code that lacks it.
     *
     * @param recorded the collections that every replica has. Once a command has run, later calls name at least the
     *     same
     */
    public void enter(int newVersion, Collection<String> recorded) {
        version = newVersion;
        collections.forEach((collection, contents) -> {
            if (!recorded.contains(collection)) {
                unrecorded.computeIfAbsent(
                        collection, _ -> new Initial(contents.pages().size(), contents.root()));
            }
        });
        recorded.forEach(unrecorded::remove);
    }

    private Map<String, ReplicatedCollection> inState() {
        return unrecorded.isEmpty()
                ? collections
                : Maps.filterEntries(collections, entry -> !isUnused(entry.getKey(), entry.getValue()));
    }

    /** The pages are counted first, so that a large collection is not digested for this. */
    private boolean isUnused(String collection, ReplicatedCollection contents) {
        Initial initial = unrecorded.get(collection);
        return initial != null
                && contents.pages().size() == initial.pages()
                && contents.root().equals(initial.root());
    }

    /** One digest over the roots of all collections, by name. Changed pages are digested first. */
    public Digest root() {
        List<Map.Entry<String, Digest>> roots = new ArrayList<>();
        inState().forEach((collection, contents) -> roots.add(Map.entry(collection, contents.root())));
        if (!roots.equals(lastRoots)) {
            Digest.Hasher hasher = Digest.hasher();
            roots.forEach(each -> addRoot(hasher, ByteString.copyFromUtf8(each.getKey()), each.getValue()));
            lastRoot = hasher.digest();
            lastRoots = roots;
        }
        return lastRoot;
    }

    /** Feeds the next collection into the root of its space. */
    static void addRoot(Digest.Hasher space, ByteString collection, Digest root) {
        space.addSized(collection).add(root);
    }

    /** For the executor: the collections of a class, in the order of their names. */
    public <C> List<C> collections(Class<C> type) {
        return collections.values().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** Whether the service has a {@link #version}. */
    public boolean isActive() {
        return version > 0;
    }

    /** For the executor: see {@link ReplicatedCollection#updatePages}. */
    public void updatePages() {
        collections.values().forEach(ReplicatedCollection::updatePages);
    }

    /** For the executor: adds the current contents of all collections to a frozen state. */
    public void addTo(FrozenState state) {
        state.beginSpace(name);
        inState().forEach(state::add);
    }

    /**
     * For the executor: replaces all contents by those that {@link #addTo} wrote. After a failure the space is
     * unusable.
     *
     * @param pages this space's pages come first, and are consumed
     * @throws MalformedStateException if the layout names other collections, or a collection does not decode
     */
    public void restore(StateImage.SpaceLayout layout, Iterator<Page> pages) throws MalformedStateException {
        List<String> found = layout.collections().stream()
                .map(StateImage.CollectionLayout::name)
                .toList();
        List<String> expected = collections.keySet().stream()
                .filter(collection -> found.contains(collection)
                        || !unrecorded.containsKey(collection)
                        || !isUnused(collection, Objects.requireNonNull(collections.get(collection))))
                .toList();
        if (!layout.name().equals(name) || !found.equals(expected)) {
            throw new MalformedStateException("expected the collections " + collections.keySet() + " of " + name
                    + ", got " + found + " of " + layout.name());
        }
        for (StateImage.CollectionLayout collection : layout.collections()) {
            List<Page> own = new ArrayList<>();
            while (own.size() < Integer.toUnsignedLong(collection.pages())) {
                if (!pages.hasNext()) {
                    throw new MalformedStateException(
                            name + ": expected " + collection.pages() + " pages of " + collection.name());
                }
                own.add(pages.next());
            }
            restore(collection.name(), own);
        }
    }

    @SuppressWarnings("IllegalCatch") // Codecs and state machines of users may throw anything.
    private void restore(String collection, List<Page> pages) throws MalformedStateException {
        try {
            ReplicatedCollection contents = Objects.requireNonNull(collections.get(collection));
            contents.restore(
                    contents.readsOnDemand()
                            ? pages
                            : pages.stream().map(Page::inMemory).toList());
        } catch (MalformedStateException | LostPageException e) {
            throw e;
        } catch (Throwable e) {
            Invariants.stopUnlessCommon(e);
            throw new MalformedStateException(name + ": collection " + collection + " does not decode: " + e, e);
        }
    }

    /** State outside the space, which is read and written as a whole. It is read once for each checkpoint. */
    record WholeState(Supplier<ByteString> read, Consumer<ByteString> write, int pageBytes)
            implements ReplicatedCollection {
        @Override
        public List<Page> pages() {
            return ContentChunker.cut(read.get(), pageBytes).stream()
                    .map(Page::of)
                    .toList();
        }

        @Override
        public void restore(List<Page> pages) {
            write.accept(ByteString.copyFrom(pages.stream().map(Page::bytes).toList()));
        }
    }
}
