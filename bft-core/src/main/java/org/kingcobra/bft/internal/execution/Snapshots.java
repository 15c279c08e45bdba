package org.kingcobra.bft.internal.execution;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.machine.DatabaseState;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.bft.internal.storage.state.FrozenState;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.Invariants;

/** Asks the services of one executor for their state, and decides what becomes of a failure in that. */
final class Snapshots {
    private final BatchExecutor.Environment env;
    private final GroupState state;
    private final Optional<MachineHost> host;

    /** Whether the snapshot of a database has failed even after a restart. Another stop would not help then. */
    private boolean isFailureKnown;

    Snapshots(BatchExecutor.Environment env, GroupState state, Optional<MachineHost> host) {
        this.env = env;
        this.state = state;
        this.host = host;
    }

    /** The state after the last batch. */
    FrozenState freeze() {
        boolean checksAll = checksAllParts();
        env.services().databases().forEach(database -> {
            if (checksAll) {
                database.checkAll();
            } else {
                database.checkSample(state.sequence);
            }
        });
        FrozenState frozen = new FrozenState(state.sequence, state.chainHead)
                .erasedAt(env.state().erasure.erasedAt());
        env.state().space.addTo(frozen);
        env.services().spaces().forEach(space -> space.addTo(frozen));
        return frozen;
    }

    /** Voters request a checkpoint for a clean stop, a backup or a new release. All of these end in a restore from it. */
    boolean checksAllParts() {
        return env.commands().isCheckpointRequested(state.sequence);
    }

    /** See {@link BatchExecutor#checkpoint}. */
    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    FrozenState checkpoint() {
        long sequence = state.sequence;
        try {
            return env.requests()
                    .observed(() -> during(sequence), this::freeze)
                    .emptyOnFailure(thrown -> onFailure(sequence, thrown));
        } catch (Throwable thrown) {
            onFailure(sequence, thrown);
            return new FrozenState(sequence, state.chainHead);
        }
    }

    /** For an erasure: moves each database to a new folder, which gets only the present state. */
    void rebuildDatabases() {
        env.services()
                .databases()
                .forEach(database ->
                        env.requests().observed(() -> "the erasure in a database", () -> rebuild(database)));
    }

    private boolean rebuild(DatabaseState database) {
        List<Page> pages;
        try {
            database.checkAll();
            pages = database.pages();
        } catch (MachineFailure failure) {
            onFailure(state.sequence, failure);
            return false;
        }
        database.rebuild(pages);
        return true;
    }

    private static String during(long sequence) {
        return "the snapshot of batch " + sequence;
    }

    private void onFailure(long sequence, Throwable thrown) {
        if (thrown instanceof MachineFailure failure
                && failure.call() == MachineFailure.Call.SNAPSHOT
                && (isFailureKnown || host.stream().anyMatch(own -> !own.stopsAtFailureIn(sequence)))) {
            isFailureKnown = true;
        } else {
            Invariants.stopUnlessCommon(thrown);
        }
        env.failures().add(new ServiceFailure("a service", during(sequence), thrown));
    }
}
