package org.kingcobra.bft.state;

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
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants;

/** The replicated state of one service: named collections that share the replica's journal. */
public final class StateSpace {
    private final String name;
    private final Journal journal;
    private final TreeMap<String, ReplicatedCollection> collections = new TreeMap<>();
    /** Collections that the group has not recorded, with their contents as they were declared. */
    private final TreeMap<String, Initial> unrecorded = new TreeMap<>();

    private boolean isJournaled = true;
    private boolean isSealed;
    private int version;

    private record Initial(int pages, Digest root) {}

    public StateSpace(String name, Journal journal) {
        this.name = name;
        this.journal = journal;
    }

    /**
     * The version of this service that is in force, from 1. It changes between two batches, at the same sequence on every
     * replica. Commands, reads, events and {@code onTime} all see it.
     *
     * @throws IllegalStateException in the mount's factory, which runs before the version is known
     */
    public int version() {
        checkState(version > 0, "%s has no version in force yet: ask in a command or a read, not in the factory", name);
        return version;
    }

    /** A sorted map of immutable values. */
    public <K extends Comparable<K>, V> ReplicatedMap<K, V> map(String collection, Codec<K> keys, Codec<V> values) {
        return add(collection, new ReplicatedMap<>(journal, keys, values));
    }

    /** One immutable value. */
    public <V> ReplicatedCell<V> cell(String collection, Codec<V> values, V initial) {
        return add(collection, new ReplicatedCell<>(journal, values, initial));
    }

    /** Numbers by dense index. */
    public LongColumn longs(String collection) {
        return add(collection, new LongColumn(journal));
    }

    /** Small numbers by dense index. */
    public IntColumn ints(String collection) {
        return add(collection, new IntColumn(journal));
    }

    /** A collection of the service's own making. */
    public <C extends ReplicatedCollection> C add(String collection, C contents) {
        checkState(
                !isSealed,
                "expected %s to declare the collection %s in its mount's factory, not in a command",
                name,
                collection);
        checkArgument(!collections.containsKey(collection), "%s already has a collection %s", name, collection);
        checkArgument(collections.size() < SpaceRoots.COLLECTIONS_MAX, "%s has too many collections", name);
        collections.put(collection, contents);
        isJournaled &= contents instanceof Journal.Undoable;
        return contents;
    }

    /** A state that is kept elsewhere and is one page: digested whole, not journaled. */
    public void whole(String collection, Supplier<ByteString> read, Consumer<ByteString> write) {
        add(collection, new WholeState(read, write, journal.pageBytes()));
    }

    /** Where a service counts what a command costs beside its changes. */
    public WorkMeter work() {
        return journal.work();
    }

    /** Whether the journal can take back all that a command changes here. */
    public boolean isJournaled() {
        return isJournaled;
    }

    /** For collections of a service's own making. */
    public Journal journal() {
        return journal;
    }

    public String name() {
        return name;
    }

    /** For the host: ends the declarations, and returns the names of all collections in ascending order. */
    public List<String> seal() {
        isSealed = true;
        return List.copyOf(collections.keySet());
    }

    /**
     * For the host: puts a version in force. A collection that is not recorded is part of the state only while it differs
     * from what was declared. So code that has gained a collection has the same state as code that lacks it.
     *
     * @param recorded the collections that every replica has. Once a command has run, later calls name at least the same
     */
    public void enter(int newVersion, Collection<String> recorded) {
        version = newVersion;
        collections.forEach((collection, contents) -> {
            if (!recorded.contains(collection)) {
                unrecorded.computeIfAbsent(
                        collection, unused -> new Initial(contents.pages().size(), contents.root()));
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

    /** The root of each collection, by name; brings what changed up to date. */
    public SpaceRoots roots() {
        return new SpaceRoots(rootByName());
    }

    /** One digest over the roots of all collections, by name. */
    public Digest root() {
        return SpaceRoots.rootOf(rootByName());
    }

    private Map<String, Digest> rootByName() {
        return Maps.transformValues(inState(), ReplicatedCollection::root);
    }

    /** For the host: see {@link ReplicatedCollection#updatePages}. */
    public void updatePages() {
        collections.values().forEach(ReplicatedCollection::updatePages);
    }

    /** Adds the contents of all collections as they are now. */
    public void addTo(FrozenState state) {
        state.beginSpace(name);
        inState().forEach(state::add);
    }

    /**
     * Replaces all contents by what {@link #addTo} gave; on failure the space is unusable and must be thrown away.
     *
     * @param pages those of this space come first, and are taken out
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

    @SuppressWarnings("IllegalCatch") // the boundary to codecs and state machines that others write
    private void restore(String collection, List<Page> pages) throws MalformedStateException {
        try {
            Objects.requireNonNull(collections.get(collection)).restore(pages);
        } catch (MalformedStateException e) {
            throw e;
        } catch (Throwable e) {
            Invariants.stopUnlessCommon(e);
            throw new MalformedStateException(name + ": collection " + collection + " does not decode: " + e, e);
        }
    }

    /** A state of the user's own that gives and takes its bytes as a whole, once a checkpoint. */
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
