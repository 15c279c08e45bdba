package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.AGREED_TIME;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.internal.node.replica.ClockSchedule;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.node.replica.ClockVerdict;
import org.kingcobra.bft.internal.node.replica.ClockVerdict.Standing;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.order.TimeFreshness;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.ClockSent;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;

/**
 * Sends a replica's clock readings to the group, with the replica as the client. The {@link ClockSchedule}
 * says when, and the {@link ClockVerdict} says what. It waits for no reply, because the next reading replaces a lost one.
 */
final class ClockReporter {
    private static final long JUMP_MICROS_MAX = TimeUnit.DAYS.toMicros(EngineSettings.CLOCK_JUMP_DAYS_MAX);

    private final SimGroup group;
    private final int replicaId;
    private final SimClock clock;
    private final ClockSchedule schedule;

    private long lastOperation;
    private long lastReading = Long.MIN_VALUE;
    private boolean hasWorked;
    private long periods;
    private long loggedSequence;
    private long confirmedMicros;

    ClockReporter(SimGroup group, int replicaId, SimClock clock) {
        this.group = group;
        this.replicaId = replicaId;
        this.clock = clock;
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
    boolean start(ReplicaNode node, long highestLoggedSequence) {
        loggedSequence = highestLoggedSequence + 1;
        long epochMicros = wallMicros();
        sample(node, epochMicros);
        return isOn()
                && schedule.isDue(
                        periods * periodMicros(),
                        epochMicros,
                        StateTime.of(node.executor().state()),
                        false);
    }

    private long wallMicros() {
        return LongMath.saturatedAdd(group.session().epochMicros(clock.nowMicros()), clock.dateErrorMicros());
    }

    /** Checks {@code agreed-time}: a replica reports a right date as it is, and a wrong one cannot advance agreed time. */
    private ClockVerdict read(StateTime state) {
        long rightMicros = group.session().epochMicros(clock.nowMicros());
        if (state.agreedMicros() > 0
                && rightMicros - Math.max(state.agreedMicros(), confirmedMicros) > JUMP_MICROS_MAX) {
            confirmedMicros = rightMicros; // Where clocks run fast, an outage lasts weeks, and the operator steps in.
        }
        ClockVerdict verdict = ClockVerdict.of(wallMicros(), state, loggedSequence, rightMicros, confirmedMicros);
        boolean isSound = (clock.dateErrorMicros() > 0 || verdict.standing() == Standing.REPLAYING)
                ? verdict.reportedMicros() <= Math.max(rightMicros, state.agreedMicros())
                : verdict.reportedMicros() == rightMicros;
        if (!isSound && !group.faultBudget().isByzantine(replicaId)) {
            String fault = "it reports the time " + verdict.reportedMicros() + " at " + rightMicros
                    + ", while its clock shows " + wallMicros();
            group.log().violate(new Violation(AGREED_TIME, group.nowMicros(), replicaId, state.sequence(), fault));
        }
        if (verdict.standing() == Standing.WITHHELD) {
            group.marks().reach(Mark.CLOCK_WITHHELD);
        }
        return verdict;
    }

    /** A Byzantine replica ignores the age of agreed time. */
    private void sample(ReplicaNode node, long epochMicros) {
        long judgedMicros = group.faultBudget().isByzantine(replicaId) ? Long.MIN_VALUE : epochMicros;
        node.clockRead(new TimeFreshness.Sample(judgedMicros, clock.nowMicros(), periodMicros()));
    }

    /** A period has passed. */
    void tick(ReplicaNode node) {
        periods++;
        report(node);
    }

    /** Sends a reading, if one is due. */
    void report(ReplicaNode node) {
        StateTime state = StateTime.of(node.executor().state());
        ClockVerdict verdict = read(state);
        long epochMicros = verdict.reportedMicros();
        boolean isReplaying = verdict.standing() == Standing.REPLAYING;
        if (!isReplaying) {
            sample(node, epochMicros);
        }
        boolean isDue = isReplaying || schedule.isDue(periods * periodMicros(), epochMicros, state, hasWorked);
        if (isDue && (node.takesPart() || node.isStandingBy()) && clock.nowMicros() > lastReading) {
            schedule.reported(periods * periodMicros(), epochMicros);
            hasWorked = false;
            lastReading = clock.nowMicros();
            send(node, verdict);
        }
    }

    private void send(ReplicaNode node, ClockVerdict verdict) {
        lastOperation = Math.max(
                lastOperation + 1,
                node.executor().state().firstFreeOperation(identity().id()));
        ByteString command = verdict.command(group.session().clockPeriodMicros());
        ByteString envelope = group.identities().sign(replicaId, lastOperation, command);
        group.log().publish(new ClockSent(group.nowMicros(), replicaId, verdict.reportedMicros()));
        group.transport().broadcast(replicaId, new SimMessage.Request(envelope));
        group.log().publish(new RequestArrived(group.nowMicros(), replicaId, envelope));
        node.submit(envelope, clock.nowMicros());
    }
}
