package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.ReferenceExecutor;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.Violations;

/** Gives a simulated group's batches to the {@link ServiceOracle}, and compares the correct replicas and the clients' reads with it. */
final class OracleCheck implements Check {
    /** The oracle after a batch. */
    private record Outcome(BatchOutcome execution, SortedMap<String, Digest> roots, StateImage state) {}

    private final ServiceOracle oracle;
    private final Violations findings;
    /** By virtual time, the newest batch of which a client has had an answer. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    /** Null before the first batch. */
    private @Nullable StateImage firstState;

    private @Nullable ReferenceExecutor<Outcome> reference;

    OracleCheck(ServiceOracle oracle, Violations findings) {
        this.oracle = oracle;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (oracle.hasFailed()) {
            return;
        }
        switch (event) {
            case SimEvent.Executed executed -> onExecuted(executed);
            case SimEvent.Answered answered -> {
                long sequence =
                        oracle.sequenceOf(answered.operation(answered.replies().size() - 1));
                acknowledged.put(
                        event.atMicros(),
                        Math.max(sequence, acknowledged.lastEntry().getValue()));
            }
            case SimEvent.Read read when firstState != null && reference().isUpToDate() -> onRead(read);
            case SimEvent.RunEnded ended
            when firstState != null && ended.unanswered().isEmpty() -> oracle.finishAlone();
            default -> {}
        }
        if (oracle.hasFailed()) {
            Violation found = oracle.violation().orElseThrow();
            List<String> details = new ArrayList<>(found.details());
            details.addAll(oracle.transcript().stepsUpTo(found.sequence()));
            findings.add(new Violation(
                    found.invariant(), event.atMicros(), found.node(), found.sequence(), found.what(), details));
        }
    }

    private void onExecuted(SimEvent.Executed event) {
        if (firstState == null) {
            oracle.start(event.executor().state().rules());
            firstState = oracle.executor().snapshot();
            reference = new ReferenceExecutor<>(oracle.executor());
        }
        Outcome expected = reference()
                .follow(new DecidedBatch(event.sequence(), event.envelopes()), this::judge)
                .orElse(null);
        if (expected != null) {
            Optional<String> answer = oracle.transcript().firstDifference(expected.execution(), event.execution());
            if (answer.isPresent() || !event.executor().state().stateRoots().equals(expected.roots())) {
                oracle.diverged(
                        answer,
                        oracleAfter(event.sequence()).state(),
                        event.executor().state(),
                        event.replicaId());
            }
        }
    }

    private ReferenceExecutor<Outcome> reference() {
        return requireNonNull(reference, "expected a batch first");
    }

    private Optional<Outcome> judge(DecidedBatch batch) {
        BatchExecutor alone = oracle.executor();
        return oracle.apply(batch)
                .filter(_ -> !oracle.hasFailed())
                .map(execution -> new Outcome(execution, alone.state().stateRoots(), alone.snapshot()));
    }

    private BatchExecutor oracleAfter(long sequence) {
        if (sequence == oracle.executor().state().sequence()) {
            return oracle.executor();
        }
        return oracle.restore(
                sequence == 0
                        ? requireNonNull(firstState)
                        : requireNonNull(reference().outcomes().get(sequence)).state());
    }

    /** A read must have the oracle's answer after some batch, from the last one that was acknowledged when it began. */
    private void onRead(SimEvent.Read event) {
        RequestedOperation query = event.operation();
        long oldest = acknowledged.lowerEntry(event.askedMicros()).getValue();
        if (oracle.sequenceOfOrderedRead(event.reader(), query, event.reply()) >= oldest) {
            return;
        }
        Reply newest = null;
        for (long sequence = oracle.executor().state().sequence(); sequence >= oldest; sequence--) {
            BatchExecutor then = oracleAfter(sequence);
            Reply reply = oracle.read(then, event.reader(), query);
            if (reply.equals(event.reply())) {
                oracle.checkRead(then, event.reader(), query, reply);
                return;
            }
            newest = newest == null ? reply : newest;
        }
        String what = oracle.wrongRead(event.reader(), query, event.reply(), requireNonNull(newest));
        oracle.fail(new Violation(
                CORRECT_REPLIES,
                0,
                event.node(),
                oracle.executor().state().sequence(),
                what,
                List.of(ServiceOracle.ADVICE)));
    }
}
