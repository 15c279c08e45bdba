package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.SimEvent.ClockSent;
import org.kingcobra.sim.check.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Sends a replica's clock readings to the group, with the replica as the client. It sends one each period while there
 * is work, and fewer while there is none. It waits for no reply, because the next reading replaces a lost one.
 */
final class ClockReporter {
    private static final int IDLE_PERIODS = 10;

    private final SimGroup group;
    private final int replicaId;
    private final SimClock clock;

    private long lastOperation;
    private long lastReading = Long.MIN_VALUE;
    private boolean hasWorked;
    private int idlePeriods;

    ClockReporter(SimGroup group, int replicaId) {
        this.group = group;
        this.replicaId = replicaId;
        this.clock = group.clock(replicaId);
    }

    private Identity identity() {
        return group.identities().replica(replicaId);
    }

    boolean isOn() {
        return periodMicros() > 0;
    }

    long periodMicros() {
        return group.deployment().clockMicros();
    }

    /** A client's command was executed. */
    void work() {
        hasWorked = true;
    }

    /** A period has passed. */
    void tick(ReplicaNode node) {
        idlePeriods++;
        boolean isDue = hasWorked || idlePeriods >= IDLE_PERIODS;
        if (isDue && node.takesPart() && clock.nowMicros() > lastReading) {
            idlePeriods = 0;
            hasWorked = false;
            lastReading = clock.nowMicros();
            send(node, group.session().epochMicros(lastReading));
        }
    }

    private void send(ReplicaNode node, long reading) {
        lastOperation = Math.max(
                lastOperation + 1, node.host().firstFreeOperation(identity().id()));
        ByteString command = CoreCommands.clockReading(reading);
        ByteString envelope = new EnvelopeSigner(group.identities().groupId(), identity())
                .sign(lastOperation, lastOperation, List.of(new RequestedOperation(CoreCommands.TAG, command)));
        group.publish(new ClockSent(group.nowMicros(), replicaId, reading));
        group.broadcast(replicaId, new SimMessage.Request(envelope));
        group.publish(new RequestArrived(group.nowMicros(), replicaId, envelope));
        node.submit(envelope, clock.nowMicros());
    }
}
