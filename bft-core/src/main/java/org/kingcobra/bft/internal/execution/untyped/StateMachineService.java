package org.kingcobra.bft.internal.execution.untyped;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.util.ServiceAdapter;
import org.kingcobra.bft.model.Limits;

/** Adapts a state machine to a service. Its whole state is one collection. */
final class StateMachineService implements Service, ServiceAdapter {
    private final StateMachine machine;
    private final StateSpace space;
    private int version;

    StateMachineService(StateMachine machine, StateSpace space) {
        this.machine = machine;
        this.space = space;
        space.whole("state", () -> machine().snapshot(), snapshot -> machine().restore(snapshot));
    }

    @Override
    public Object implementation() {
        return machine;
    }

    private StateMachine machine() {
        if (version != space.version()) {
            version = space.version();
            machine.setVersion(version);
        }
        return machine;
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        Reply reply = machine().apply(command);
        boolean fits = !reply.effective() || reply.result().size() <= Limits.RESULT_BYTES_MAX;
        // The changes of a state machine remain, even if its result is too large to send.
        return fits ? reply : Reply.ended(CoreStatus.RESULT_TOO_LARGE, ByteString.EMPTY);
    }

    @Override
    public Reply read(ByteString query) {
        return machine().read(query);
    }
}
