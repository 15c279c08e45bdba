package org.kingcobra.bft.internal.node.replica;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.state.FrozenState;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * Keeps this replica's state at each recent checkpoint until a quorum has signed that checkpoint and so made it stable.
 */
final class CheckpointStates {
    /** One step digests a page for each 4 KiB of the chunk size: 16 pages of the default size, in about 1 ms. */
    private static final int CHUNK_BYTES_A_PAGE = 4096;

    /** The period in which the replica collects the pages of a snapshot that is being written. */
    private static final long POLL_MICROS = 1_000;

    /** A state with the digest that this replica signs. */
    record Reached(long sequence, Digest digest, StateImage state, List<Page> index) {}

    /** The states whose digest is not known yet. The first one is being digested. */
    private final TreeMap<Long, FrozenState> frozen = new TreeMap<>();

    private final TreeMap<Long, Reached> reached = new TreeMap<>();
    private final int chunkBytes;
    private long pollMicros;

    CheckpointStates(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    /** The number of states, digested or not. */
    int size() {
        return frozen.size() + reached.size();
    }

    /** Passes on the pages that the disk must keep for these states. */
    void forEachPage(Consumer<Page> action) {
        frozen.values().forEach(state -> state.forEachStoredPage(action));
        reached.values().forEach(known -> known.state().pages().forEach(action));
    }

    /**
     * Freezes the state at a checkpoint, so that it can be digested while execution continues. Returns the number of
     * its pages.
     */
    int freeze(BatchExecutor executor) {
        FrozenState state = executor.checkpoint();
        frozen.put(executor.state().sequence(), state);
        return state.pageCount();
    }

    /** Whether a state is still to be digested. */
    private boolean isBusy() {
        return !frozen.isEmpty();
    }

    /** Whether the next state to be digested waits for a database's snapshot. */
    private boolean awaitsPages() {
        return isBusy() && frozen.firstEntry().getValue().isBeingWritten();
    }

    /** The time for the next {@link #digestSome}. */
    long nextWakeMicros(long nowMicros) {
        if (!isBusy()) {
            return Long.MAX_VALUE;
        }
        return awaitsPages() ? Math.max(nowMicros, pollMicros) : nowMicros;
    }

    /**
     * Digests some pages, and more if further states are waiting. Returns the state if its digest is now complete.
     *
     * @param takesPages whether the disk has space for the pages of a database
     */
    Optional<Reached> digestSome(long nowMicros, BooleanSupplier takesPages) {
        pollMicros = nowMicros + POLL_MICROS;
        if (awaitsPages() && !takesPages.getAsBoolean()) {
            return Optional.empty();
        }
        int pages = Math.max(1, chunkBytes / CHUNK_BYTES_A_PAGE) * frozen.size() * frozen.size();
        return isBusy() && frozen.firstEntry().getValue().digest(pages) ? Optional.of(finish()) : Optional.empty();
    }

    private Reached finish() {
        Map.Entry<Long, FrozenState> first = Objects.requireNonNull(frozen.pollFirstEntry());
        StateImage state = first.getValue().image();
        List<Page> index = Snapshot.index(state.pages(), chunkBytes);
        Digest digest = Snapshot.manifest(state, index).digest();
        Reached now = new Reached(first.getKey(), digest, state, index);
        reached.put(now.sequence(), now);
        return now;
    }

    /**
     * On a stable checkpoint: drop the states up to it. Returns its snapshot, if this replica has the certified state.
     */
    Optional<Snapshot> stable(Certificate checkpoint) {
        Optional<Reached> state = Optional.ofNullable(reached.get(checkpoint.sequence()));
        reached.headMap(checkpoint.sequence(), true).clear();
        return state.filter(known -> known.digest().equals(checkpoint.digest()))
                .map(known -> new Snapshot(checkpoint, known.state(), known.index()));
    }

    /** Drops the states from before the transfer. */
    void restored(Snapshot state) {
        frozen.clear();
        reached.clear();
        Digest digest = state.checkpoint().digest();
        reached.put(state.sequence(), new Reached(state.sequence(), digest, state.state(), state.index()));
    }

    /** The snapshot of a restored executor, if its digest equals the certified one. */
    static Optional<Snapshot> ofRestored(BatchExecutor executor, Certificate checkpoint, int chunkBytes) {
        CheckpointStates only = new CheckpointStates(chunkBytes);
        only.freeze(executor);
        only.finish();
        return only.stable(checkpoint);
    }

    /** Converts a snapshot to the form that the log stores. */
    static RecoveryResult.Snapshot snapshot(Snapshot state) {
        return new RecoveryResult.Snapshot(state.checkpoint(), state.state());
    }

    /** Restores a certified state into a fresh executor, which takes over the page store of the previous one. */
    static BatchExecutor restored(Snapshot state, BatchExecutor fresh, BatchExecutor before) {
        fresh.keepPagesIn(before.pageStore());
        try {
            fresh.restore(state.state());
            return fresh;
        } catch (MalformedStateException e) {
            throw new IncompatibleServicesException(
                    "its services cannot restore the state that a quorum has signed for batch " + state.sequence()
                            + " (" + e.getMessage()
                            + "). Its files are kept: start it with the release that the other replicas run",
                    /* lacksVersion= */ false);
        }
    }
}
