package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREED_TIME;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code agreed-time}, its second half: a command sees a time that is at most the age limit before the slowest
 * honest clock, as of the moment when its client signed it. The limit is 25 periods, or 4 of the longest leader timeout
 * so far.
 */
public final class TimeFreshnessCheck implements Check {
    private final RunContext context;
    private final Clocks clocks;
    private final Violations findings;

    /** The slowest honest clock when each envelope was first signed. The order does not matter. */
    private final Map<ByteString, Long> signedMicros = new HashMap<>();

    private long timeoutMicros;
    private long sequence;
    private long agreedMicros;

    /**
     * The clocks of a run.
     *
     * @param periodMicros the period of the readings; 0 if there are none
     * @param originMicros the reading at the start of the run. Readings advance at least as fast as a replica's clock
     * @param leaderTimeoutMicros the current leader timeout of a replica
     * @param wasWithheld whether a reading was withheld so far. Its replica then votes at the old time, so no limit holds
     */
    public record Clocks(
            long periodMicros, long originMicros, IntToLongFunction leaderTimeoutMicros, BooleanSupplier wasWithheld) {}

    public TimeFreshnessCheck(RunContext context, Clocks clocks, Violations findings) {
        this.context = context;
        this.clocks = clocks;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (clocks.periodMicros() == 0) {
            return;
        }
        if (event instanceof SimEvent.AtReplica local) {
            timeoutMicros = Math.max(timeoutMicros, clocks.leaderTimeoutMicros().applyAsLong(local.replicaId()));
        }
        if (event instanceof Signed signed) {
            IntStream.range(0, context.replicas())
                    .filter(context::isHonest)
                    .mapToLong(context.view()::clockMicros)
                    .min()
                    .ifPresent(slowest ->
                            signedMicros.putIfAbsent(signed.envelope().bytes(), clocks.originMicros() + slowest));
        } else if (event instanceof Executed executed && executed.sequence() > sequence) {
            if (executed.sequence() == sequence + 1 && isWithinF(executed)) {
                executed.envelopes().forEach(envelope -> check(executed, envelope));
            }
            sequence = executed.sequence();
            agreedMicros = executed.executor().state().agreedTimeMicros();
        }
    }

    private boolean isWithinF(Executed event) {
        List<Integer> voters = event.executor().state().configuration().voters();
        return voters.stream().filter(voter -> !context.isHonest(voter)).count() <= RunContext.faultyMax(voters);
    }

    private void check(Executed event, ByteString envelope) {
        long ageMicros = signedMicros.getOrDefault(envelope, agreedMicros) - agreedMicros;
        long limitMicros = Math.max(25 * clocks.periodMicros(), 4 * timeoutMicros);
        if (ageMicros > limitMicros && !clocks.wasWithheld().getAsBoolean()) {
            findings.add(
                    AGREED_TIME,
                    event,
                    "a command sees a time that is " + ageMicros + " us before it was signed, and the limit is "
                            + limitMicros + " us");
        }
    }
}
