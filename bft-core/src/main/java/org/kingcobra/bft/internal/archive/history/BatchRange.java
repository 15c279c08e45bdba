package org.kingcobra.bft.internal.archive.history;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.HistoryCheckpointProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;

/**
 * Consecutive batches, as one file or one response holds them. Their chain heads are computed and never read, so a trusted head
 * proves all batches before it.
 *
 * @param checkpoint the last one that became stable while they were written
 * @param isDamaged whether unreadable bytes follow the last batch
 */
record BatchRange(ChainPoint start, List<Step> steps, Optional<HistoryCheckpointProto> checkpoint, boolean isDamaged) {
    /**
     * One batch.
     *
     * @param root of its answers and events
     * @param breakers the circuit breakers that open with it
     */
    record Step(
            Batch batch,
            Digest root,
            int leafCount,
            List<Breaker> breakers,
            Optional<Certificate> decision,
            ChainPoint after) {
        static Step of(Batch batch, BatchOutcome execution, Optional<Certificate> decision) {
            return new Step(
                    batch,
                    execution.tree().root(),
                    execution.tree().leafCount(),
                    execution.breakers(),
                    decision,
                    new ChainPoint(execution.sequence(), execution.chainHead()));
        }

        /** The fields that each signer of a receipt signs. */
        Attestation attestation(Digest group, Digest historyId) {
            return Attestation.newBuilder()
                    .setGroup(group.bytes())
                    .setHistory(historyId.equals(group) ? ByteString.EMPTY : historyId.bytes())
                    .setSequence(after.sequence())
                    .setChainHead(after.head().bytes())
                    .setRoot(root.bytes())
                    .setLeafCount(leafCount)
                    .build();
        }

        boolean isSubjectOf(Certificate certificate) {
            return certificate.sequence() == after.sequence()
                    && certificate.digest().equals(batch.digest());
        }

        /** Whether it has a decision that is invalid, or is about another batch. Unknown keys leave that open. */
        boolean hasFalseDecision(Membership any) {
            return decision.filter(signed -> !isSubjectOf(signed)
                            || (any.knows(signed.slot().membership())
                                    && !signed.isValid(
                                            any.numbered(signed.slot().membership()), SignedKind.ACCEPT)))
                    .isPresent();
        }
    }

    static BatchRange unreadable(long after) {
        return new BatchRange(new ChainPoint(after, Digest.ZERO), List.of(), Optional.empty(), true);
    }

    ChainPoint end() {
        return steps.isEmpty() ? start : steps.getLast().after();
    }

    /** Whether the point is the start, or follows one of the batches. */
    boolean passes(ChainPoint point) {
        return point.sequence() >= start.sequence()
                && point.sequence() <= end().sequence()
                && at(point.sequence()).equals(point);
    }

    private ChainPoint at(long sequence) {
        return sequence == start.sequence() ? start : step(sequence).after();
    }

    /** The batches after one sequence and up to another, which this range must pass. It has no checkpoint. */
    BatchRange between(long after, long last) {
        long from = Math.min(Math.max(after, start.sequence()), last);
        return new BatchRange(
                at(from),
                steps.subList((int) (from - start.sequence()), (int) (last - start.sequence())),
                Optional.empty(),
                false);
    }

    /** The batch with this sequence, which this range must hold. */
    Step step(long sequence) {
        return steps.get((int) (sequence - start.sequence() - 1));
    }

    boolean hasDecisions() {
        return steps.stream().anyMatch(step -> step.decision().isPresent());
    }
}
