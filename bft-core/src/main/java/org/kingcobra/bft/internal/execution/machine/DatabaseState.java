package org.kingcobra.bft.internal.execution.machine;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.DatabaseStateMachine.Snapshot;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.machine.MachineFailure.Call;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PendingPages;
import org.kingcobra.bft.internal.storage.state.ReplicatedCollection;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a database machine, as pages in the replica's page store.
 *
 * <p><b>Problem.</b> The state may exceed the heap, and a checkpoint follows every few megabytes of log. Reading the whole
 * database each time would limit the group to a trickle of writes.
 *
 * <p><b>Steps.</b> This class remembers the pages of each part. A checkpoint opens a snapshot of the machine, has the changed
 * parts written by a {@link PartWriter}, stores each page as it arrives, and keeps the pages of all other parts.
 *
 * <p><b>Unreported changes.</b> The next start would lose a change that the machine has not reported. So a checkpoint also writes
 * other parts, keeps their present bytes, and names those that differ. It checks all parts after a command that has reported none
 * and when {@link #checkAll} asks for that, and otherwise a {@linkplain PartChanges#checkSample sample}.
 *
 * <p><b>Invariants.</b> A part's pages depend on its bytes alone, so it does not matter when or how often it was written.
 * Snapshots are completed in the order in which they were opened. The parts of a failed one stay changed.
 *
 * <p><b>Threads.</b> It is not thread-safe.
 */
public final class DatabaseState implements ReplicatedCollection {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseState.class);

    private static final int NAMED_PARTS_MAX = 10;

    private final DatabaseMachine owner;
    private final Journal journal;
    private final ArrayDeque<Writing> unfinished = new ArrayDeque<>();
    private SortedMap<Integer, List<Page>> parts = new TreeMap<>();

    /** The bytes of each of the parts. */
    private final Map<Integer, Long> sizes = new HashMap<>();

    /** The changes since the last snapshot was opened. */
    private PartChanges changes = new PartChanges();

    private boolean hasCommandReported;

    /** Whether a command of this instance has taken effect without a report. */
    private boolean hadSilentCommand;

    private boolean hasWarned;

    DatabaseState(DatabaseMachine owner, Journal journal) {
        this.owner = owner;
        this.journal = journal;
    }

    void changed(int part) {
        hasCommandReported = true;
        changes.report(part);
    }

    void changedAll() {
        changes.reportAll();
    }

    /** A command that takes effect without a report may have changed any part. */
    Reply runCommand(Supplier<Reply> command) {
        changes.report(0);
        hasCommandReported = false;
        Reply reply = command.get();
        if (reply.effective() && !hasCommandReported) {
            hadSilentCommand = true;
            checkAll();
        }
        return reply;
    }

    /** Has the next snapshot check all parts for unreported changes. */
    public void checkAll() {
        changes.checkAll();
    }

    /** Has the next snapshot, which is that of this batch, check some parts for unreported changes. */
    public void checkSample(long sequence) {
        changes.checkSample(sequence);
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
        changes = new PartChanges();
        unfinished.add(writing);
        if (!writing.mayRunLater()) {
            writing.complete();
        }
        return writing;
    }

    private Snapshot openSnapshot() {
        DatabaseStateMachine opened = owner.machine();
        return Call.SNAPSHOT.run(() -> requireNonNull(opened.snapshot(), "expected a snapshot"));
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

    /**
     * Replaces the machine and its folder by new ones with the same state. The files of a database keep the bytes of deleted
     * rows, and only this removes them for certain.
     *
     * @param pages the present {@link #pages}, after {@link #checkAll}
     */
    public void rebuild(List<Page> pages) {
        try {
            restore(pages);
        } catch (MalformedStateException e) {
            throw new MachineFailure(Call.RESTORE, e);
        }
    }

    /** Returns the parts that the machine has reported so far, such as those that its constructor has filled. */
    SortedSet<Integer> loadInto(DatabaseStateMachine empty) {
        parts.forEach((part, own) -> Call.RESTORE.run(() -> {
            empty.restore(part, PartDirectory.bytesOf(own));
            return true;
        }));
        SortedSet<Integer> reported = changes.reported();
        changes = new PartChanges();
        return reported;
    }

    /** Later checkpoints skip the unchanged parts, so they would never reveal a part that was restored wrongly. */
    private void requireSameBytes(SortedSet<Integer> all) throws MalformedStateException {
        all.add(0);
        all.addAll(parts.keySet());
        ListMultimap<Integer, Digest> written = ArrayListMultimap.create(parts.size(), 1);
        Snapshot snapshot = openSnapshot();
        sizes.clear();
        PartWriter writer = new PartWriter(snapshot, all, journal.pageBytes(), (page, part) -> {
            written.put(part, page.digest());
            sizes.merge(part, (long) page.bytes().size(), Long::sum);
        });
        writer.finish();
        MachineHost.release("a snapshot", snapshot::close);
        Optional<Throwable> failure = writer.failure();
        if (failure.isPresent()) {
            throw Call.RESTORE.failure(failure.get());
        }
        for (int part : all) {
            if (!written.get(part).equals(digestsOf(part))) {
                throw new MalformedStateException("after restoring its snapshot, the state machine writes other bytes"
                        + " for part " + part + ". It must restore all that it writes, and write it in a fixed order");
            }
        }
    }

    private List<Digest> digestsOf(int part) {
        return Lists.transform(parts.getOrDefault(part, List.of()), Page::digest);
    }

    private void reportUnreported(List<Integer> changed) {
        if (!changed.isEmpty()) {
            String others =
                    changed.size() > NAMED_PARTS_MAX ? " and " + (changed.size() - NAMED_PARTS_MAX) + " more" : "";
            owner.report(new IllegalStateException("part "
                    + changed.stream()
                            .limit(NAMED_PARTS_MAX)
                            .map(String::valueOf)
                            .collect(Collectors.joining(", part "))
                    + others + " has changed without a call of Context.changed. This snapshot has the change, but a"
                    + " restart can lose others: report each part that a command changes"));
        }
    }

    /** No check reaches a part of which the library has never heard. A machine that keeps all in part 0 has none. */
    private void warnOfUnknownParts() {
        if (hadSilentCommand && !hasWarned && !parts.keySet().equals(Set.of(0))) {
            hasWarned = true;
            LOG.warn(
                    "a command of the service {} has taken effect without a call of Context.changed. If it has filled an"
                            + " empty part, the next start loses that. List the parts in Snapshot.allParts, or report"
                            + " part 0 for a command that changes no other",
                    owner.name());
        }
    }

    /** Ends all use of the machine's snapshots, whose checkpoints are then never completed. */
    void abandonSnapshots() {
        while (!unfinished.isEmpty()) {
            unfinished.element().abandon();
        }
    }

    /** One snapshot, from its opening until its pages are known. */
    private final class Writing implements PendingPages {
        private final Snapshot snapshot;
        private final PartChanges wanted;
        private final Set<Integer> declared = new TreeSet<>();
        private final Map<Integer, Long> writtenSizes = new HashMap<>();
        private final ListMultimap<Integer, Page> written = ArrayListMultimap.create(0, 1);

        /** The previous pages of the part that is being written. An equal page is not stored again. */
        private final Map<Digest, Page> reusable = new HashMap<>();

        private @Nullable PartWriter writer;
        private SortedSet<Integer> chosen = new TreeSet<>();
        private List<Page> result = List.of();
        private @Nullable Throwable failure;
        private boolean lacksList;
        private boolean hasEnded;

        Writing(Snapshot snapshot, PartChanges wanted) {
            this.snapshot = snapshot;
            this.wanted = wanted;
        }

        /** Asks the snapshot for its parts and its kind. If that fails, so does this writing. */
        @SuppressWarnings("IllegalCatch") // State machines of users may throw anything.
        boolean mayRunLater() {
            try {
                if (wanted.needsAllNumbers()) {
                    snapshot.allParts().forEach(declared::add);
                    lacksList = declared.isEmpty();
                }
                return snapshot.isFixed();
            } catch (RuntimeException | Error thrown) {
                failure = thrown;
                return false;
            }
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
                if (wanted.needsAllNumbers()) {
                    declared.addAll(parts.keySet());
                }
                chosen = wanted.choose(
                        declared,
                        sizes.values().stream().mapToLong(Long::longValue).sum());
                parts.forEach((part, pages) -> {
                    if (pages.stream().anyMatch(Page::isLost)) {
                        chosen.add(part);
                    }
                });
                writer = new PartWriter(snapshot, chosen, journal.pageBytes(), this::store);
            }
            return writer;
        }

        private void store(Page page, int part) {
            if (!written.containsKey(part)) {
                reusable.clear();
                parts.getOrDefault(part, List.of()).forEach(old -> reusable.put(old.digest(), old));
            }
            writtenSizes.merge(part, (long) page.bytes().size(), Long::sum);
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
            failure = failure == null ? thrown.orElse(null) : failure;
            if (failure != null) {
                (unfinished.isEmpty() ? changes : unfinished.element().wanted).add(wanted);
            } else {
                reportUnreported(chosen.stream()
                        .filter(part -> !wanted.isReported(part)
                                && !Lists.transform(written.get(part), Page::digest)
                                        .equals(digestsOf(part)))
                        .toList());
                for (int part : chosen) {
                    parts.compute(part, (_, _) -> written.containsKey(part) ? List.copyOf(written.get(part)) : null);
                    sizes.compute(part, (_, _) -> writtenSizes.get(part));
                }
                result = PartDirectory.encode(parts, journal.pageBytes());
                if (lacksList) {
                    warnOfUnknownParts();
                }
            }
            written.clear();
            reusable.clear();
        }

        @Override
        public List<Page> await() {
            complete();
            if (failure != null) {
                throw Call.SNAPSHOT.failure(failure);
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
