package org.kingcobra.bft.internal.execution.machine;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.machine.MachineFailure.Call;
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
        } catch (Throwable thrown) {
            deleteFolder();
            throw Call.OPEN.failure(thrown);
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
        return state.runCommand(() -> answer(() -> opened.apply(command)));
    }

    /** A {@link RefusedException} is a query's way to refuse, and no failure. */
    @Override
    public Reply read(ByteString query) {
        DatabaseStateMachine opened = machine();
        return answer(() -> {
            try {
                return opened.read(query);
            } catch (RefusedException refusal) {
                return refusal.reply();
            }
        });
    }

    private static Reply answer(Supplier<Reply> call) {
        return Call.REQUEST.run(() -> requireNonNull(call.get(), "expected a reply"));
    }

    @Override
    boolean holdsResources(DatabaseStateMachine opened) {
        return true;
    }

    @Override
    void save() {
        state.checkAll();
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
