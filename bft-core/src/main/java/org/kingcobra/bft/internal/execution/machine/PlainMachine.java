package org.kingcobra.bft.internal.execution.machine;

import com.google.protobuf.ByteString;
import java.util.function.Supplier;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** Hosts a {@link StateMachine}. Its whole state is one collection. */
final class PlainMachine extends HostedMachine<StateMachine> {
    private final Supplier<? extends StateMachine> factory;
    private ByteString saved = ByteString.EMPTY;

    PlainMachine(Supplier<? extends StateMachine> factory, StateSpace space) {
        super(space);
        this.factory = factory;
        space.whole(
                "state",
                () -> isParked() ? saved : machine().snapshot(),
                snapshot -> machine().restore(snapshot));
    }

    @Override
    StateMachine create() {
        return factory.get();
    }

    @Override
    void setVersion(StateMachine opened, int active) {
        opened.setVersion(active);
    }

    @Override
    Reply execute(StateMachine opened, Ordered command) {
        return opened.apply(command);
    }

    @Override
    public Reply read(ByteString query) {
        return machine().read(query);
    }

    @Override
    boolean holdsResources(StateMachine opened) {
        return opened instanceof AutoCloseable;
    }

    @Override
    void release(StateMachine opened) {
        MachineHost.release("the state machine", (AutoCloseable) opened);
    }

    @Override
    void save() {
        saved = machine().snapshot();
    }

    @Override
    void load(StateMachine opened) {
        opened.restore(saved);
        saved = ByteString.EMPTY;
    }
}
