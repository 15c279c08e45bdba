package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.StateComparison.Bytes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.SplitReported;
import org.kingcobra.sim.internal.event.SimEvent.StateHashed;
import org.kingcobra.sim.internal.event.Violations;

/** Checks {@code agreement}: at equal sequences, correct replicas have equal chain heads and equal states. */
final class AgreementCheck implements Check {
    private static final InvariantId ID = AGREEMENT;

    private final History history;
    private final Violations findings;
    private final TreeMap<Long, StateHashed> states = new TreeMap<>();

    AgreementCheck(History history, Violations findings) {
        this.history = history;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Executed executed -> onExecuted(executed);
            case StateHashed hashed -> onStateHashed(hashed);
            case Restored(long atMicros, int replicaId, long sequence, var chainHead) ->
                compare(atMicros, replicaId, sequence, chainHead);
            case RunEnded ended -> onRunEnded(ended);
            default -> {}
        }
    }

    private void onExecuted(Executed event) {
        Optional<Executed> first = history.add(event);
        first.filter(one -> !one.chainHead().equals(event.chainHead()))
                .ifPresent(one -> findings.add(ID, event, Divergence.between(one, event)));
    }

    private void onStateHashed(StateHashed event) {
        StateHashed first = states.putIfAbsent(event.sequence(), event);
        if (first != null && !first.state().equals(event.state())) {
            findings.add(
                    ID,
                    event,
                    "replica " + event.replicaId() + " and replica " + first.replicaId()
                            + " have different states"
                            + (findings.has(ID) ? "" : ", although no reply until then differed"));
        }
    }

    private void onRunEnded(RunEnded event) {
        for (ReplicaState standing : event.replicas()) {
            if (standing.executor().isPresent()) {
                GroupState state = standing.executor().get().state();
                compare(event.atMicros(), standing.replicaId(), state.sequence(), state.chainHead());
            }
        }
        compareStates(event);
    }

    /** Compares whole states, which may differ where no reply and no checkpoint shows it. */
    private void compareStates(RunEnded event) {
        TreeMap<Long, ReplicaState> first = new TreeMap<>();
        for (ReplicaState standing : event.replicas()) {
            standing.executor().ifPresent(executor -> {
                ReplicaState other = first.putIfAbsent(executor.state().sequence(), standing);
                if (other != null) {
                    compare(event.atMicros(), standing, executor, other);
                }
            });
        }
    }

    private void compare(long atMicros, ReplicaState standing, BatchExecutor executor, ReplicaState first) {
        BatchExecutor other = first.executor().orElseThrow();
        MapDifference<String, Digest> roots =
                Maps.difference(other.state().stateRoots(), executor.state().stateRoots());
        StateImage state = executor.snapshot();
        StateImage others = other.snapshot();
        if (!roots.areEqual() || !state.equals(others)) {
            add(
                    atMicros,
                    standing.replicaId(),
                    executor.state().sequence(),
                    "replica " + standing.replicaId() + " and replica " + first.replicaId()
                            + " end with different states"
                            + (roots.areEqual()
                                    ? ", although their digests are equal"
                                    : " of "
                                            + String.join(
                                                    ", ",
                                                    roots.entriesDiffering().keySet()))
                            + StateComparison.between(others, state)
                                    .map(difference -> "; " + difference)
                                    .orElse(""));
        }
    }

    private void compare(long atMicros, int replicaId, long sequence, Digest head) {
        boolean isOther =
                sequence > 0 && history.chainHead(sequence).filter(head::equals).isEmpty();
        if (isOther) {
            add(
                    atMicros,
                    replicaId,
                    sequence,
                    "replica " + replicaId + " has the state of a history that no correct replica executed");
        }
    }

    private void add(long atMicros, int replicaId, long sequence, String what) {
        findings.add(new Violation(ID, atMicros, replicaId, sequence, what));
    }

    /**
     * Describes the first command for which two replicas had different results.
     *
     * @param one the execution that was there first
     */
    record Divergence(Executed one, Executed other) {
        static String between(Executed one, Executed other) {
            return new Divergence(one, other).describe();
        }

        private String describe() {
            if (!one.envelopes().equals(other.envelopes())) {
                return "replica " + other.replicaId() + " executed a batch of "
                        + other.envelopes().size() + " envelopes, replica " + one.replicaId() + " another one of "
                        + one.envelopes().size();
            }
            List<BatchOutcome.Answer> ones = one.execution().leaves();
            List<BatchOutcome.Answer> others = other.execution().leaves();
            int command = 0;
            for (int i = 0; i < Math.min(ones.size(), others.size()); i++) {
                Leaf first = ExecutorOutput.leaf(ones.get(i));
                Leaf second = ExecutorOutput.leaf(others.get(i));
                if (!first.equals(second)) {
                    return inLeaf(first, second, command);
                }
                command += first.getReply().getResultsCount();
            }
            return ones.size() == others.size()
                    ? "replica " + other.replicaId() + " executed the same batch as replica " + one.replicaId()
                            + ", after another history"
                    : "replica " + other.replicaId() + " answered " + others.size()
                            + " times to the same batch, replica " + one.replicaId() + " " + ones.size() + " times";
        }

        private String inLeaf(Leaf first, Leaf second, int commandsBefore) {
            EnvelopeReply ones = first.getReply();
            EnvelopeReply others = second.getReply();
            for (int i = 0; i < Math.min(ones.getResultsCount(), others.getResultsCount()); i++) {
                OperationResult result = ones.getResults(i);
                OperationResult another = others.getResults(i);
                if (!result.equals(another)) {
                    return "command " + (commandsBefore + i) + " of equal batches, operation "
                            + (ones.getFirstOperation() + i) + " of client " + abbreviated(ones.getClient())
                            + ", is the first to differ: replica " + one.replicaId() + " returned "
                            + text(result, another)
                            + ", replica "
                            + other.replicaId() + " returned " + text(another, result)
                            + "; the service is not deterministic or its snapshot is not all of it, and neither replica is to blame";
                }
            }
            ByteString leaf = first.toByteString();
            ByteString otherLeaf = second.toByteString();
            return "replica " + one.replicaId() + " sent its subscribers or client " + Bytes.shown(leaf, otherLeaf)
                    + ", replica " + other.replicaId() + " " + Bytes.shown(otherLeaf, leaf) + ", after equal batches";
        }

        /** The part of a result that differs from another result. */
        static String text(OperationResult result, OperationResult another) {
            return (result.getEffective() ? "" : "refused ")
                    + (result.getStatus() == 0 ? "" : "status " + result.getStatus() + " ")
                    + Bytes.shown(result.getResult(), another.getResult());
        }

        static String abbreviated(ByteString client) {
            return HexFormat.of()
                    .formatHex(client.substring(0, Math.min(client.size(), 4)).toByteArray());
        }
    }

    /**
     * The other half of {@code agreement}: no correct replica diverges from a quorum. If a nondeterministic service
     * makes one diverge, it must get the quorum's state before the run ends ({@code liveness}). No replica
     * reports a split in a run without divergence ({@code no-false-accusation}).
     */
    static final class Repair implements Check {
        private final RunContext context;
        private final Violations findings;
        private final TreeMap<Integer, Long> divergedAt = new TreeMap<>();
        private final List<SplitReported> splits = new ArrayList<>();

        Repair(RunContext context, Violations findings) {
            this.context = context;
            this.findings = findings;
        }

        @Override
        public void on(SimEvent event) {
            switch (event) {
                case Diverged diverged -> onDiverged(diverged);
                case SplitReported split -> splits.add(split);
                case Restored restored -> onRestored(restored);
                case CheckpointStable stable -> onCheckpointStable(stable);
                // The replica restarts from its disk, and notices again if that state is wrong.
                case Crashed crashed -> divergedAt.remove(crashed.replicaId());
                case RunEnded ended -> onRunEnded(ended);
                default -> {}
            }
        }

        private void onDiverged(Diverged event) {
            divergedAt.put(event.replicaId(), event.sequence());
            findings.add(
                    AGREEMENT, event, "replica " + event.replicaId() + " has diverged from a quorum, and has noticed");
        }

        private void onRestored(Restored event) {
            divergedAt.computeIfPresent(
                    event.replicaId(), (replicaId, sequence) -> event.sequence() >= sequence ? null : sequence);
        }

        /** A replica whose own state matches a later checkpoint has converged again by itself. */
        private void onCheckpointStable(CheckpointStable event) {
            divergedAt.computeIfPresent(
                    event.replicaId(), (_, diverged) -> event.sequence() > diverged ? null : diverged);
        }

        private void onRunEnded(RunEnded event) {
            if (!findings.has(AGREEMENT)) {
                splits.forEach(split -> findings.add(
                        NO_FALSE_ACCUSATION,
                        split,
                        "replica " + split.replicaId() + " reports a split, but no replica has diverged"));
            }
            divergedAt.forEach((replicaId, sequence) -> {
                if (context.isCorrect(replicaId)) {
                    findings.add(new Violation(
                            LIVENESS,
                            event.atMicros(),
                            replicaId,
                            sequence,
                            "replica " + replicaId + " has diverged and was never given the state of the others"));
                }
            });
        }
    }
}
