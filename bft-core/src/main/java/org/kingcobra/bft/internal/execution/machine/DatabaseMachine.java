package org.kingcobra.bft.internal.execution.machine;

import com.google.protobuf.ByteString;
import java.io.IOError;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** Hosts a {@link DatabaseStateMachine}, and owns its folder. Its state is one {@link DatabaseState}. */
public final class DatabaseMachine extends HostedMachine<DatabaseStateMachine> {
    private final Mount.DatabaseFactory factory;
    private final DatabaseState state;
    private Optional<Path> folder = Optional.empty();

    private record OwnContext(int replicaId, Path folder, DatabaseState state) implements DatabaseStateMachine.Context {
        @Override
        public void changed(int part) {
            state.changed(part);
        }
    }

    DatabaseMachine(Mount.DatabaseFactory factory, StateSpace space) {
        super(space);
        this.factory = factory;
        state = space.add("parts", new DatabaseState(this, space.journal()));
    }

    /** The class of the machine and its factory. Unlike {@link #implementation}, this opens no database. */
    public Mount.DatabaseFactory factory() {
        return factory;
    }

    @Override
    @SuppressWarnings("IllegalCatch") // Factories of users may throw anything.
    DatabaseStateMachine create() {
        DatabaseStateMachine opened;
        try {
            Path own = host().newFolder();
            folder = Optional.of(own);
            opened = factory.machines().open(new OwnContext(host().replicaId(), own, state));
        } catch (Exception | IOError e) {
            deleteFolder();
            throw new MachineFailure("the state machine cannot be opened", e);
        }
        if (opened.getClass() != factory.type()) {
            release(opened);
            throw new IllegalArgumentException("the factory returns a "
                    + opened.getClass().getName()
                    + ", but the determinism check has seen " + factory.type().getName()
                    + ": pass the exact class to Mount.of");
        }
        return opened;
    }

    @Override
    void setVersion(DatabaseStateMachine opened, int active) {
        state.changedAll(); // The version may select the format of the parts.
        opened.setVersion(active);
    }

    @Override
    Reply execute(DatabaseStateMachine opened, Ordered command) {
        state.changed(0);
        return answer(() -> opened.apply(command));
    }

    @Override
    public Reply read(ByteString query) {
        return answer(() -> machine().read(query));
    }

    private static Reply answer(Supplier<Reply> call) {
        try {
            return call.get();
        } catch (IOError e) {
            throw storageFailure(e);
        }
    }

    static MachineFailure storageFailure(IOError error) {
        return new MachineFailure("the storage of the state machine has failed", error);
    }

    @Override
    boolean holdsResources(DatabaseStateMachine opened) {
        return true;
    }

    @Override
    void save() {
        var _ = state.pages();
    }

    @Override
    void load(DatabaseStateMachine opened) {
        var _ = state.loadInto(opened);
    }

    @Override
    void release(DatabaseStateMachine opened) {
        state.abandonSnapshots();
        MachineHost.release("the state machine", opened::close);
        deleteFolder();
    }

    private void deleteFolder() {
        folder.ifPresent(own -> MachineHost.release("the folder " + own, () -> host().deleteFolder(own)));
        folder = Optional.empty();
    }
}
