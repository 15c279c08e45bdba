package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalLong;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.state.WorkMeter;

/**
 * Runs the due work of all services in the order of its due times, for one clock reading.
 *
 * <p>Agreed time jumps after an outage. If each service then caught up by itself, an escrow could expire before an earlier timer
 * of another service has released it. So this class repeats one step: find the service with the earliest
 * {@link Service#nextDueMicros}, and call its {@link Service#onTime} with that time. Of equal times, the service with the lower tag
 * comes first.
 *
 * <p>The choice depends on the services' state alone. So the order is the same however the work is divided among readings, and a
 * backlog needs no state of its own. A reading begins no further call after {@link #STEPS_MAX} steps.
 *
 * <p>A service whose call fails or changes nothing is left out until the next reading, so that it holds up no other.
 */
final class DueWorkRunner {
    /** The budget of one clock reading, for all services together. */
    private static final long STEPS_MAX = EnvelopeWork.CLIENT_STEPS_MAX;

    /** The cost of asking one service for its next due time. */
    private static final long LOOKUP_STEPS = 32;

    /** Calls {@link Service#onTime} atomically. */
    interface Caller {
        /** Returns false if the call has failed, and is undone. */
        boolean onTime(int position, long timeMicros);
    }

    private record Next(int position, long dueMicros) {}

    private final BatchExecutor.Environment env;
    private final long sequence;
    private final Caller caller;
    private final BatchExecutor.OperationListener listener;

    private final BitSet failed = new BitSet();
    /** The services that have failed, or have changed nothing although their work was due. */
    private final BitSet leftOut = new BitSet();

    DueWorkRunner(
            BatchExecutor.Environment env, long sequence, BatchExecutor.OperationListener listener, Caller caller) {
        this.env = env;
        this.sequence = sequence;
        this.listener = listener;
        this.caller = caller;
    }

    /** Runs due work until the budget ends. Then reports to every service the time up to which all work is done. */
    void runUntil(long nowMicros) {
        Optional<Next> next = earliest(nowMicros);
        for (long steps = 0; next.isPresent() && steps < STEPS_MAX; next = earliest(nowMicros)) {
            steps += run(next.get()) + LOOKUP_STEPS * env.services().count();
        }
        long doneMicros = next.map(waiting -> waiting.dueMicros - 1).orElse(nowMicros);
        for (int position = 0; position < env.services().count() && doneMicros > 0; position++) {
            if (!failed.get(position)) {
                var unusedSuccess = caller.onTime(position, doneMicros);
            }
        }
    }

    /** Returns the steps that the call has taken. */
    private long run(Next next) {
        WorkMeter work = env.journal().work();
        long stepsBefore = work.stepsLeft();
        int mark = env.journal().mark();
        failed.set(next.position, !caller.onTime(next.position, next.dueMicros));
        leftOut.set(next.position, failed.get(next.position) || env.journal().mark() == mark);
        listener.ranDueWork(env.services().name(next.position), next.dueMicros);
        return stepsBefore - work.stepsLeft();
    }

    private Optional<Next> earliest(long nowMicros) {
        Optional<Next> earliest = Optional.empty();
        for (int position = 0; position < env.services().count(); position++) {
            OptionalLong due = leftOut.get(position) ? OptionalLong.empty() : nextDueMicros(env, position, sequence);
            leftOut.set(position, due.isEmpty());
            long dueMicros = Math.max(0, due.orElse(Long.MAX_VALUE));
            if (dueMicros < earliest.map(Next::dueMicros).orElse(Long.MAX_VALUE) && dueMicros <= nowMicros) {
                earliest = Optional.of(new Next(position, dueMicros));
            }
        }
        return earliest;
    }

    /** Asks one service, and changes nothing. The result is empty if the service throws. */
    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    static OptionalLong nextDueMicros(BatchExecutor.Environment env, int position, long sequence) {
        String name = env.services().name(position);
        int mark = env.journal().mark();
        env.journal().work().start(EnvelopeWork.CLIENT_STEPS_MAX);
        try {
            return OptionalLong.of(env.requests()
                    .observed(
                            () -> "nextDueMicros of the service " + name,
                            env.services().at(position)::nextDueMicros));
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            env.failures().add(new ServiceFailure(name, "nextDueMicros at batch " + sequence, thrown));
            return OptionalLong.empty();
        } finally {
            env.journal().undoTo(mark);
            env.journal().work().start(Long.MAX_VALUE);
        }
    }
}
