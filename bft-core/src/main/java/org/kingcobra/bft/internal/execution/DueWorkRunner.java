package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.typed.QueueHead;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.storage.state.WorkMeter;

/**
 * Runs the due work of one clock reading.
 *
 * <p>With one queue for all, a backlog in any service would delay the deadlines of every other. So each service owns a queue,
 * which also holds the timers that other services keep for it. A queue runs in the order of its due times, and of equal times
 * the work of the service with the lower tag comes first. That order is the same however the work is divided among readings.
 *
 * <p>The owners with due work share {@link #STEPS_MAX} equally. An owner begins work while it has some of its share left, so each
 * makes progress in every reading. The part that they leave goes to the owner that has spent least. Each run costs at least so many
 * steps that the budget ends at the {@link DueWorkPace}.
 *
 * <p>A service whose call fails or changes nothing is left out until the next reading, so that it holds up no other.
 */
final class DueWorkRunner {
    /** The budget of one clock reading, for all owners together. */
    private static final long STEPS_MAX = EnvelopeWork.CLIENT_STEPS_MAX;

    /** The cost of asking one service for its next work. */
    private static final long LOOKUP_STEPS = 32;

    /** Calls a service atomically, which sees the given time. */
    interface Caller {
        /** Returns false if the call has failed, and is undone. */
        boolean call(int position, long timeMicros, CommandContext.TimeCallback callback);
    }

    private record Next(String owner, int position, long dueMicros) {}

    private final BatchExecutor.Environment env;
    private final long sequence;
    private final Caller caller;
    private final BatchExecutor.OperationListener listener;

    /** The steps of each owner that has had due work in this reading. */
    private final Map<String, Long> spent = new TreeMap<>();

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

    /** Runs due work until the budget ends. Then reports to every service the time up to which its work is done. */
    void runUntil(long nowMicros) {
        long runStepsMin = Math.ceilDiv(
                STEPS_MAX, env.state().pace.runsMax(env.state().configurations.at(sequence)));
        int runs = 0;
        List<Next> due = dueAt(nowMicros);
        env.meter().dueWork().begin();
        for (Optional<Next> next = choose(due); next.isPresent(); next = choose(due)) {
            long steps = run(next.get()) + LOOKUP_STEPS * env.services().count();
            spent.merge(next.get().owner, Math.max(steps, runStepsMin), Long::sum);
            runs++;
            due = dueAt(nowMicros);
        }
        env.meter().dueWork().end(runs);
        long[] doneMicros = new long[env.services().count()];
        Arrays.fill(doneMicros, nowMicros);
        due.reversed().forEach(waiting -> doneMicros[waiting.position] = waiting.dueMicros - 1);
        for (int position = 0; position < doneMicros.length; position++) {
            if (!failed.get(position) && doneMicros[position] > 0) {
                var unusedSuccess = caller.call(position, doneMicros[position], Service::onTime);
            }
        }
    }

    private Optional<Next> choose(List<Next> due) {
        due.forEach(next -> spent.putIfAbsent(next.owner, 0L));
        long total = spent.values().stream().mapToLong(Long::longValue).sum();
        return due.stream()
                .filter(next -> spentBy(next) < STEPS_MAX / spent.size())
                .findFirst()
                .or(() -> due.stream()
                        .filter(next -> total < STEPS_MAX)
                        .reduce((first, later) -> spentBy(later) < spentBy(first) ? later : first));
    }

    private long spentBy(Next next) {
        return spent.getOrDefault(next.owner, 0L);
    }

    /** Returns the steps that the call has taken. */
    private long run(Next next) {
        WorkMeter work = env.journal().work();
        long stepsBefore = work.stepsLeft();
        int mark = env.journal().mark();
        boolean isDone = caller.call(next.position, next.dueMicros, (service, due, context) -> {
            if (service instanceof Dispatcher typed) {
                typed.runNext(next.owner, due, context);
            } else {
                service.onTime(due, context);
            }
        });
        failed.set(next.position, !isDone);
        leftOut.set(next.position, !isDone || env.journal().mark() == mark);
        listener.ranDueWork(next.owner, env.services().name(next.position), next.dueMicros);
        return stepsBefore - work.stepsLeft();
    }

    /** The heads that are due, by their due times and then by the tags of their services. */
    private List<Next> dueAt(long nowMicros) {
        List<Next> due = new ArrayList<>();
        for (int position = 0; position < env.services().count(); position++) {
            Optional<List<QueueHead>> heads =
                    leftOut.get(position) ? Optional.empty() : headsOf(env, position, sequence);
            leftOut.set(position, heads.isEmpty());
            for (QueueHead head : heads.orElse(List.of())) {
                if (head.dueMicros() <= nowMicros) {
                    due.add(new Next(head.owner(), position, Math.max(0, head.dueMicros())));
                }
            }
        }
        due.sort(Comparator.comparingLong(Next::dueMicros));
        return due;
    }

    /** Asks one service, and changes nothing. The result is empty if the service throws. */
    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    static Optional<List<QueueHead>> headsOf(BatchExecutor.Environment env, int position, long sequence) {
        String name = env.services().name(position);
        int mark = env.journal().mark();
        env.journal().work().start(EnvelopeWork.CLIENT_STEPS_MAX);
        try {
            Service service = env.services().at(position);
            List<QueueHead> heads = service instanceof Dispatcher typed
                    ? typed.queueHeads()
                    : List.of(new QueueHead(
                            name,
                            env.requests()
                                    .observed(() -> "nextDueMicros of the service " + name, service::nextDueMicros),
                            "onTime",
                            0));
            return Optional.of(heads.stream()
                    .filter(head -> head.dueMicros() < Long.MAX_VALUE)
                    .toList());
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            env.failures().add(new ServiceFailure(name, "nextDueMicros at batch " + sequence, thrown));
            return Optional.empty();
        } finally {
            env.journal().undoTo(mark);
            env.journal().work().start(Long.MAX_VALUE);
        }
    }
}
