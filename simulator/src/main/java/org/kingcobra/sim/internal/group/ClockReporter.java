package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.order.TimeFreshness;
import org.kingcobra.bft.internal.replica.ClockSchedule;
import org.kingcobra.bft.internal.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.SimEvent.ClockSent;
import org.kingcobra.sim.check.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Sends a replica's clock readings to the group, with the replica as the client. The {@link ClockSchedule}
 * says when. It waits for no reply, because the next reading replaces a lost one.
 */
final class ClockReporter {
    private final SimGroup group;
    private final int replicaId;
    private final SimClock clock;
    private final ClockSchedule schedule;

    private long lastOperation;
    private long lastReading = Long.MIN_VALUE;
    private boolean hasWorked;
    private long periods;

    ClockReporter(SimGroup group, int replicaId) {
        this.group = group;
        this.replicaId = replicaId;
        this.clock = group.clock(replicaId);
        this.schedule = new ClockSchedule(periodMicros(), 0);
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

    /** Shows a starting replica its clock. Returns whether agreed time is so old that it must {@link #report} at once. */
    boolean start(ReplicaNode node) {
        long epochMicros = sample(node);
        return isOn() && schedule.isDue(periods * periodMicros(), epochMicros, StateTime.of(node.executor()), false);
    }

    /** A Byzantine replica ignores the age of agreed time. */
    private long sample(ReplicaNode node) {
        long epochMicros = group.session().epochMicros(clock.nowMicros());
        long judgedMicros = group.isByzantine(replicaId) ? Long.MIN_VALUE : epochMicros;
        node.clockRead(new TimeFreshness.Sample(judgedMicros, clock.nowMicros(), periodMicros()));
        return epochMicros;
    }

    /** A period has passed. */
    void tick(ReplicaNode node) {
        periods++;
        report(node);
    }

    /** Sends a reading, if one is due. */
    void report(ReplicaNode node) {
        long epochMicros = sample(node);
        boolean isDue = schedule.isDue(periods * periodMicros(), epochMicros, StateTime.of(node.executor()), hasWorked);
        if (isDue && (node.takesPart() || node.isStandingBy()) && clock.nowMicros() > lastReading) {
            schedule.reported(periods * periodMicros(), epochMicros);
            hasWorked = false;
            lastReading = clock.nowMicros();
            send(node, epochMicros);
        }
    }

    private void send(ReplicaNode node, long reading) {
        lastOperation = Math.max(
                lastOperation + 1, node.executor().firstFreeOperation(identity().id()));
        ByteString command = CoreCommands.clockReading(reading);
        ByteString envelope = new EnvelopeSigner(group.identities().groupId(), identity())
                .sign(lastOperation, lastOperation, List.of(new RequestedOperation(CoreCommands.TAG, command)));
        group.publish(new ClockSent(group.nowMicros(), replicaId, reading));
        group.broadcast(replicaId, new SimMessage.Request(envelope));
        group.publish(new RequestArrived(group.nowMicros(), replicaId, envelope));
        node.submit(envelope, clock.nowMicros());
    }
}
