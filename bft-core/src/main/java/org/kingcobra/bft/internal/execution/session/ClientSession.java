package org.kingcobra.bft.internal.execution.session;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;

/**
 * One instance's executed operations and their results, from its floor upwards (rule 16). Results are kept within a
 * limit. The session never forgets that an operation above the floor was executed.
 */
public final class ClientSession {
    private final ClientInstance owner;
    private final String party;
    private final long keyWatermark;
    private final long openedAt;
    private final TreeMap<Long, ExecutedRun> runs = new TreeMap<>();
    private final SessionHistory history = new SessionHistory();
    private long floor;
    private long sequence;
    private long lastActive;
    private long resultBytes;
    private long bytes;
    private @Nullable Page page;

    /**
     * A session in which nothing was executed.
     *
     * @param openedAt the sequence of the first batch after which it is active
     * @param keyWatermark above all numbers of the key's instances that this one has evicted; 0 if there are none
     */
    ClientSession(ClientInstance owner, long floor, long openedAt, long keyWatermark) {
        this(owner, "", floor, openedAt, keyWatermark);
    }

    /** The same for a client of a party. */
    ClientSession(ClientInstance owner, String party, long floor, long openedAt, long keyWatermark) {
        this.party = party;
        this.owner = owner;
        this.keyWatermark = keyWatermark;
        this.floor = floor;
        this.openedAt = openedAt;
    }

    /** Sets the page of the state that holds this session. */
    void placedIn(Page newPage) {
        page = newPage;
    }

    /** Must be called before the session changes. */
    void changing() {
        if (page != null) {
            page.changing();
        }
    }

    long openedAt() {
        return openedAt;
    }

    ClientInstance owner() {
        return owner;
    }

    /** The party whose share of the table it takes; empty for a key that had none when it was opened. */
    String party() {
        return party;
    }

    long keyWatermark() {
        return keyWatermark;
    }

    /** The watermark that must stand in for this session when it is dropped. */
    long watermarkWhenDropped() {
        return Math.max(firstFree(), keyWatermark);
    }

    long floor() {
        return floor;
    }

    /** The lowest operation number that was never executed and lies above all that were. */
    long firstFree() {
        return runs.isEmpty()
                ? floor
                : Math.max(floor, runs.lastEntry().getValue().end());
    }

    /** The time of its last use, as a count of envelopes. */
    long lastActive() {
        return lastActive;
    }

    /** @param batch the sequence of all changes until its next use */
    void usedAt(long count, long batch, int window) {
        lastActive = count;
        changesAt(batch, window);
    }

    /**
     * Attributes all further changes to this batch, and drops the history from more than {@code window} batches ago.
     */
    void changesAt(long batch, int window) {
        sequence = batch;
        history.forgetBefore(batch - window);
    }

    SessionHistory history() {
        return history;
    }

    Collection<ExecutedRun> runs() {
        return runs.values();
    }

    /** The memory that the session takes. It depends on the contents alone. */
    long bytes() {
        return bytes;
    }

    /** The part of that memory that its results take. */
    long resultBytes() {
        return resultBytes;
    }

    /** Raises the floor, and forgets the operations below it. A lower floor is ignored. */
    public void raiseFloor(long newFloor) {
        if (newFloor > floor) {
            history.add(new SessionHistory.Raise(sequence, floor));
            floor = newFloor;
        }
        while (!runs.isEmpty() && runs.firstEntry().getValue().end() <= floor) {
            ExecutedRun gone = runs.pollFirstEntry().getValue();
            history.add(new SessionHistory.Passed(gone.first(), gone.end(), gone.sequence(), sequence));
            bytes -= gone.bytes();
            resultBytes -= gone.resultBytes();
        }
    }

    boolean isAhead(long number) {
        return number - floor >= Limits.WINDOW_OPERATIONS;
    }

    /** The run that holds an operation. The result is meaningless below the floor. */
    Optional<ExecutedRun> find(long number) {
        Map.Entry<Long, ExecutedRun> nearest = runs.floorEntry(number);
        return nearest != null && number < nearest.getValue().end()
                ? Optional.of(nearest.getValue())
                : Optional.empty();
    }

    void remember(ExecutedRun run) {
        check(
                run.count() > 0 && run.first() >= floor && !isAhead(run.end() - 1),
                "operations %s to %s, floor %s",
                run.first(),
                run.end() - 1,
                floor);
        check(find(run.end() - 1).isEmpty() && find(run.first()).isEmpty(), "operation %s executed twice", run.first());
        run.trim();
        run.executedAt(sequence);
        put(run);
    }

    /** Restores the encoded runs, including one that begins below the floor. The caller adds the history. */
    void restore(long activity, List<ExecutedRun> encoded) {
        lastActive = activity;
        encoded.forEach(this::put);
    }

    private void put(ExecutedRun run) {
        runs.put(run.first(), run);
        bytes += run.bytes();
        resultBytes += run.resultBytes();
        if (resultBytes > Limits.RESULT_BYTES_PER_CLIENT) {
            forgetResults(Limits.RESULT_BYTES_PER_CLIENT / 2);
        }
    }

    /** Forgets the results, but not that the operations were executed. */
    void forgetResults() {
        forgetResults(0);
    }

    private void forgetResults(long bytesLeft) {
        for (ExecutedRun run : runs.values()) {
            if (resultBytes <= bytesLeft) {
                return;
            }
            forgetResultsOf(run);
        }
    }

    /** Forgets the results of this batch and all earlier ones. */
    void forgetResultsUpTo(long batch) {
        runs.values().stream().filter(run -> run.sequence() <= batch).forEach(this::forgetResultsOf);
    }

    private void forgetResultsOf(ExecutedRun run) {
        bytes -= run.resultBytes();
        resultBytes -= run.resultBytes();
        run.forgetResults();
    }

    /** Whether all operations in a range were executed or have expired. */
    boolean isSpent(long first, long end) {
        long number = Math.max(first, floor);
        for (Optional<ExecutedRun> run = find(number); run.isPresent() && number < end; run = find(number)) {
            number = run.get().end();
        }
        return number >= end;
    }

    /** Whether, after an earlier batch, all operations in a range were executed or had expired. */
    boolean wasSpentAfter(long batch, long first, long end) {
        long number = Math.max(first, history.floorAfter(batch, floor));
        while (number < end) {
            long next = endOfRunExecutedBy(batch, number);
            if (next <= number) {
                return false;
            }
            number = next;
        }
        return true;
    }

    private long endOfRunExecutedBy(long batch, long number) {
        return find(number)
                .filter(run -> run.sequence() <= batch)
                .map(ExecutedRun::end)
                .or(() -> history.find(number, batch).map(SessionHistory.Passed::end))
                .orElse(number);
    }

    /** Forgets all runs, and raises the floor so that none of their operations can be executed again. */
    void forgetEverything(long batch, int window) {
        changesAt(batch, window);
        if (!runs.isEmpty()) {
            raiseFloor(runs.lastEntry().getValue().end());
        }
    }

    /**
     * A client's session as it was up to W sequences ago: its floor, and the runs that the floor has passed since. A
     * voter for s judges by the state after s-W (rule 2).
     */
    static final class SessionHistory {
        /** The floor rose at this sequence, from this value. */
        record Raise(long sequence, long from) {}

        /** Operations that were executed at a sequence and that the floor passed at a later one. */
        record Passed(long first, long end, long executedAt, long passedAt) {}

        private final ArrayDeque<Raise> raises = new ArrayDeque<>(1); // Most sessions have none.
        private final TreeMap<Long, Passed> passed = new TreeMap<>();
        private long newest;
        private long oldestPassedAt = Long.MAX_VALUE;

        Collection<Raise> raises() {
            return raises;
        }

        Collection<Passed> passed() {
            return passed.values();
        }

        /** The sequence of the newest entry. */
        long newest() {
            return newest;
        }

        boolean isEmpty() {
            return raises.isEmpty() && passed.isEmpty();
        }

        /** Records a raise. Only the first of a sequence counts, because it has the floor from before that batch. */
        void add(Raise raise) {
            newest = Math.max(newest, raise.sequence());
            if (raises.isEmpty() || raises.getLast().sequence() < raise.sequence()) {
                raises.add(raise);
            }
        }

        void add(Passed run) {
            newest = Math.max(newest, run.passedAt());
            oldestPassedAt = Math.min(oldestPassedAt, run.passedAt());
            passed.put(run.first(), run);
        }

        /** Drops the entries up to this sequence, which no validation needs any more. */
        void forgetBefore(long sequence) {
            while (!raises.isEmpty() && raises.getFirst().sequence() <= sequence) {
                raises.removeFirst();
            }
            if (oldestPassedAt <= sequence) {
                oldestPassedAt = sequence + 1;
                passed.values().removeIf(run -> run.passedAt() <= sequence);
            }
        }

        /** The floor after a sequence, given the current one. */
        long floorAfter(long sequence, long now) {
            for (Raise raise : raises) {
                if (raise.sequence() > sequence) {
                    return raise.from();
                }
            }
            return now;
        }

        /** The passed run that holds this operation, if it was executed up to a sequence. */
        Optional<Passed> find(long number, long sequence) {
            return Optional.ofNullable(passed.floorEntry(number))
                    .map(Map.Entry::getValue)
                    .filter(run -> number < run.end() && run.executedAt() <= sequence);
        }
    }
}
