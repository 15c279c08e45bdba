package org.kingcobra.sim.protocol;

import java.util.function.Predicate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;

/** Drops some messages from an otherwise honest replica to one peer. */
record MessageFilter(SimGroup group, int replicaId, int peer, Predicate<Message> what)
        implements SimNetwork.Tap<SimMessage> {
    @Override
    public void receive(int from, SimMessage message) {
        group.network().handTo(from, replicaId, message);
    }

    @Override
    public void send(int to, SimMessage message) {
        boolean isKept = to == peer && message instanceof SimMessage.Ordering ordering && what.test(ordering.message());
        if (!isKept) {
            group.network().transmit(replicaId, to, message);
        }
    }
}
