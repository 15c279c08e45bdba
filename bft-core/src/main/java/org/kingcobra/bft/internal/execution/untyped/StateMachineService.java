package org.kingcobra.bft.internal.execution.untyped;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.machine.HostedMachine;
import org.kingcobra.bft.internal.util.ServiceAdapter;

/** Adapts either form of state machine to a service. */
public record StateMachineService(HostedMachine<?> machine) implements Service, ServiceAdapter {
    @Override
    public Object implementation() {
        return machine.implementation();
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        return machine.apply(command);
    }

    @Override
    public Reply read(ByteString query) {
        return machine.read(query);
    }
}
