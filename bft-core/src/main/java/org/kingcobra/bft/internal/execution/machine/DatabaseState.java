package org.kingcobra.bft.internal.execution.machine;

import com.google.common.base.Throwables;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import java.io.IOError;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.DatabaseStateMachine.Snapshot;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PendingPages;
import org.kingcobra.bft.internal.storage.state.ReplicatedCollection;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The state of a database machine, as pages in the replica's page store.
 *
 * <p><b>Problem.</b> The state may exceed the heap, and a checkpoint follows every few megabytes of log. Reading the whole
 * database each time would limit the group to a trickle of writes.
 *
 * <p><b>Steps.</b> This class remembers the pages of each part. A checkpoint opens a snapshot of the machine, has the changed
 * parts written by a {@link PartWriter}, stores each page as it arrives, and keeps the pages of all other parts.
 *
 * <p><b>Invariants.</b> A part's pages depend on its bytes alone, so it does not matter when or how often it was written.
 * Snapshots are completed in the order in which they were opened. The parts of a failed one stay changed.
 *
 * <p><b>Threads.</b> It is not thread-safe.
 */
public final class DatabaseState implements ReplicatedCollection {
    private final DatabaseMachine owner;
    private final Journal journal;
    private final ArrayDeque<Writing> unfinished = new ArrayDeque<>();
    private SortedMap<Integer, List<Page>> parts = new TreeMap<>();

    /** The changes since the last snapshot was opened. */
    private Changes changes = new Changes();

    private static final class Changes {
        final SortedSet<Integer> parts = new TreeSet<>();
        boolean coversAll;

        void add(Changes others) {
            parts.addAll(others.parts);
            coversAll |= others.coversAll;
        }
    }

    DatabaseState(DatabaseMachine owner, Journal journal) {
        this.owner = owner;
        this.journal = journal;
    }

    void changed(int part) {
        changes.parts.add(part);
    }

    void changedAll() {
        changed(0);
        changes.coversAll = true;
    }

    @Override
    public List<Page> pages() {
        return owner.isParked() ? PartDirectory.encode(parts, journal.pageBytes()) : begin().await();
    }

    @Override
    public Optional<PendingPages> beginPages() {
        return owner.isParked() ? Optional.empty() : Optional.of(begin());
    }

    private Writing begin() {
        Snapshot snapshot = openSnapshot();
        Writing writing = new Writing(snapshot, changes);
        changes = new Changes();
        unfinished.add(writing);
        if (!snapshot.isFixed()) {
            writing.complete();
        }
        return writing;
    }

    private Snapshot openSnapshot() {
        return call(() -> owner.machine().snapshot());
    }

    @Override
    public boolean readsOnDemand() {
        return true;
    }

    /** Passes on the pages that the page store must keep. */
    public void forEachPage(Consumer<Page> action) {
        parts.values().forEach(pages -> pages.forEach(action));
        unfinished.forEach(writing -> writing.forEachPage(action));
    }

    @Override
    public void restore(List<Page> pages) throws MalformedStateException {
        SortedMap<Integer, List<Page>> stored = PartDirectory.decode(pages);
        owner.discard(); // A machine restores only into an empty database.
        parts = stored;
        requireSameBytes(loadInto(owner.machine()));
    }

    /** Returns the parts that the machine has reported so far, such as those that its constructor has filled. */
    SortedSet<Integer> loadInto(DatabaseStateMachine empty) {
        parts.forEach((part, own) -> call(() -> {
            empty.restore(part, PartDirectory.bytesOf(own));
            return true;
        }));
        SortedSet<Integer> reported = changes.parts;
        changes = new Changes();
        return reported;
    }

    /** Later checkpoints skip the unchanged parts, so they would never reveal a part that was restored wrongly. */
    private void requireSameBytes(SortedSet<Integer> all) throws MalformedStateException {
        all.add(0);
        all.addAll(parts.keySet());
        ListMultimap<Integer, Digest> written = ArrayListMultimap.create(parts.size(), 1);
        Snapshot snapshot = openSnapshot();
        PartWriter writer =
                new PartWriter(snapshot, all, journal.pageBytes(), (page, part) -> written.put(part, page.digest()));
        writer.finish();
        MachineHost.release("a snapshot", snapshot::close);
        Optional<Throwable> failure = writer.failure();
        if (failure.isPresent()) {
            throw unchecked(failure.get());
        }
        for (int part : all) {
            if (!written.get(part).equals(Lists.transform(parts.getOrDefault(part, List.of()), Page::digest))) {
                throw new MalformedStateException("after restoring its snapshot, the state machine writes other bytes"
                        + " for part " + part + ". It must restore all that it writes, and write it in a fixed order");
            }
        }
    }

    /** Ends all use of the machine's snapshots, whose checkpoints are then never completed. */
    void abandonSnapshots() {
        while (!unfinished.isEmpty()) {
            unfinished.element().abandon();
        }
    }

    @SuppressWarnings("IllegalCatch") // State machines of users may throw anything.
    private static <T> T call(Callable<T> machine) {
        try {
            return machine.call();
        } catch (Exception | IOError e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(Throwable thrown) {
        if (thrown instanceof IOError error) {
            throw DatabaseMachine.storageFailure(error);
        }
        Throwables.throwIfUnchecked(thrown);
        return new IllegalStateException(thrown);
    }

    /** One snapshot, from its opening until its pages are known. */
    private final class Writing implements PendingPages {
        private final Snapshot snapshot;
        private final Changes wanted;
        private final ListMultimap<Integer, Page> written = ArrayListMultimap.create(0, 1);

        /** The previous pages of the part that is being written. An equal page is not stored again. */
        private final Map<Digest, Page> reusable = new HashMap<>();

        private @Nullable PartWriter writer;
        private List<Page> result = List.of();
        private @Nullable Throwable failure;
        private boolean hasEnded;

        Writing(Snapshot snapshot, Changes wanted) {
            this.snapshot = snapshot;
            this.wanted = wanted;
        }

        @Override
        public boolean advance() {
            if (!hasEnded) {
                unfinished.element().step();
            }
            return hasEnded;
        }

        private void step() {
            if (writer == null) {
                PartWriter started = writer();
                if (owner.host().hasThreads()) {
                    started.startThread("kingcobra-snapshot-" + owner.host().replicaId());
                }
            } else if (writer.step()) {
                end(writer.failure());
            }
        }

        /** Writing a part again also repairs those of its pages that the disk has lost. */
        private PartWriter writer() {
            if (writer == null) {
                parts.forEach((part, pages) -> {
                    for (Page page : pages) {
                        if (wanted.coversAll || page.isLost()) {
                            wanted.parts.add(part);
                        }
                    }
                });
                writer = new PartWriter(snapshot, wanted.parts, journal.pageBytes(), this::store);
            }
            return writer;
        }

        private void store(Page page, int part) {
            if (!written.containsKey(part)) {
                reusable.clear();
                parts.getOrDefault(part, List.of()).forEach(old -> reusable.put(old.digest(), old));
            }
            Page equal = reusable.get(page.digest());
            written.put(
                    part, equal == null || equal.isLost() ? journal.pageStore().put(page) : equal);
        }

        void complete() {
            while (!hasEnded) {
                Writing oldest = unfinished.element();
                oldest.writer().finish();
                oldest.end(oldest.writer().failure());
            }
        }

        void abandon() {
            if (writer != null) {
                writer.cancel();
            }
            end(Optional.of(new IllegalStateException("the state machine was closed during its snapshot")));
        }

        private void end(Optional<Throwable> thrown) {
            hasEnded = true;
            unfinished.remove();
            MachineHost.release("a snapshot", snapshot::close);
            if (thrown.isPresent()) {
                failure = thrown.get();
                (unfinished.isEmpty() ? changes : unfinished.element().wanted).add(wanted);
            } else {
                wanted.parts.forEach(part -> parts.compute(
                        part, (_, _) -> written.containsKey(part) ? List.copyOf(written.get(part)) : null));
                result = PartDirectory.encode(parts, journal.pageBytes());
            }
            written.clear();
            reusable.clear();
        }

        @Override
        public List<Page> await() {
            complete();
            if (failure != null) {
                throw unchecked(failure);
            }
            return result;
        }

        @Override
        public void forEachPage(Consumer<Page> action) {
            written.values().forEach(action);
            result.forEach(action);
        }
    }
}
