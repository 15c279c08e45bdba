package org.kingcobra.bft.internal.execution.determinism;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.determinism.DeterminismCheck;
import org.kingcobra.bft.internal.execution.machine.DatabaseState;
import org.kingcobra.bft.internal.execution.machine.HostedMachine;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Digest;

/**
 * Finds the values that a host hands to a database machine, in empty instances outside the replica.
 *
 * <p>A constructor can keep such a value in a field, as any state machine can, or write it to its database. So the first snapshot
 * counts as one more argument. A value that only tunes the database, such as the size of a cache, reaches neither.
 */
final class DatabaseArguments {
    /** Groups store this name. */
    private static final String INITIAL_STATE = "the snapshot of a new instance";

    /** Groups store a hash that depends on this size. */
    private static final int PAGE_BYTES = 1 << 16;

    private final Mount mount;
    private final List<Long> initialStates = new ArrayList<>();

    private DatabaseArguments(Mount mount) {
        this.mount = mount;
    }

    /**
     * The hashes of the values, by name.
     *
     * @throws GroupStartException if an instance cannot be opened
     */
    static SortedMap<String, Long> of(Mount mount, Mount.DatabaseFactory factory) {
        DatabaseArguments probe = new DatabaseArguments(mount);
        SortedMap<String, Long> all = new TreeMap<>(
                DeterminismCheck.argumentsOfDatabase(factory.type(), factory.machines(), probe::withInstance));
        if (probe.initialStates.stream().distinct().count() == 1) {
            all.put(INITIAL_STATE, probe.initialStates.getFirst());
        }
        return all;
    }

    private void withInstance(Consumer<Object> action) {
        StateSpace space = new StateSpace(mount.tag(), mount.name(), new Journal(PAGE_BYTES));
        HostedMachine<?> machine = HostedMachine.of(mount, space).orElseThrow();
        space.enter(mount.newestVersion(), space.seal());
        try {
            action.accept(machine.open());
            Digest.Hasher state = Digest.hasher();
            space.collections(DatabaseState.class).getFirst().pages().forEach(page -> state.add(page.digest()));
            initialStates.add(state.digest().prefix());
        } catch (MachineFailure failure) {
            throw new GroupStartException(
                    "the replica does not start, because it cannot try its state machine in a folder of java.io.tmpdir: "
                            + failure.getMessage(),
                    failure);
        } finally {
            machine.close();
        }
    }
}
