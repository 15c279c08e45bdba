package org.kingcobra.sim.internal.core;

import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;
import static org.kingcobra.sim.check.InvariantId.VOTERS_ARE_CONSISTENT;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.random.RandomStream;

/**
 * Watches envelopes become spent. No operation is executed twice ({@code exactly-once}). A voter judges an envelope by
 * the state one window before its batch, however far it has executed since ({@code voters-are-consistent}).
 */
final class SpentEnvelopes {
    private static final int WATCHED_MAX = 12;

    /** An envelope that was not spent when the watch began, and the first batch after which it was. */
    private static final class Watched {
        final Envelope envelope;
        long spentAfter = Long.MAX_VALUE;

        Watched(Envelope envelope) {
            this.envelope = envelope;
        }
    }

    private final CoreGroup group;
    private final BiConsumer<InvariantId, String> violate;
    private final Set<OperationId> executed = new TreeSet<>();
    private final ArrayDeque<Watched> watched = new ArrayDeque<>();

    /** @param violate takes an invariant and the description of its violation */
    SpentEnvelopes(CoreGroup group, BiConsumer<InvariantId, String> violate) {
        this.group = group;
        this.violate = violate;
    }

    void executed(OperationId operation, Reply reply) {
        if (!reply.is(CoreStatus.CHANGE_PENDING) && !executed.add(operation)) {
            violate.accept(
                    EXACTLY_ONCE,
                    "operation " + operation.number() + " of " + operation.client() + " is executed again");
        }
    }

    void watch(Envelope envelope, GroupState state) {
        if (!state.isSpent(envelope)) {
            watched.add(new Watched(envelope));
        }
        if (watched.size() > WATCHED_MAX) {
            watched.remove();
        }
    }

    /** Asks for the verdicts on the next batch, and on one that follows within the window. */
    void check(BatchExecutor executor, RandomStream random) {
        long sequence = executor.state().sequence();
        BatchValidation validation = new BatchValidation(group.envelopes, () -> executor.state());
        for (Watched each : watched) {
            Envelope envelope = each.envelope;
            String name = "operation " + envelope.firstOperation() + " of " + envelope.client();
            if (executor.state().isSpent(envelope)) {
                each.spentAfter = Math.min(each.spentAfter, sequence);
            } else if (each.spentAfter < sequence || isExecuted(envelope)) {
                violate.accept(EXACTLY_ONCE, name + " was executed or had expired, and can be ordered again");
            }
            long judged = sequence + 1 + random.below(group.rules.window());
            boolean isValid = each.spentAfter > judged - group.rules.window()
                    && envelope.end() - 1 <= Limits.operationMax(judged)
                    && (executor.state().configuration().replicaIdOf(envelope.client()) < 0 || fitsReplica(envelope));
            Validation.Verdict verdict =
                    validation.judge(Batch.of(List.of(envelope.bytes()), List.of(envelope.digest())), judged);
            if (isValid != (verdict == Validation.Verdict.VALID)) {
                violate.accept(
                        VOTERS_ARE_CONSISTENT, "a batch with " + name + " is " + verdict + " at sequence " + judged);
            }
        }
    }

    private boolean isExecuted(Envelope envelope) {
        return IntStream.range(0, envelope.operations().size())
                .mapToObj(envelope::operationId)
                .allMatch(executed::contains);
    }

    private static boolean fitsReplica(Envelope envelope) {
        List<RequestedOperation> operations = envelope.operations();
        return envelope.sender().id() == 0
                && envelope.bytes().size() <= Limits.REPLICA_ENVELOPE_BYTES_MAX
                && operations.size() <= Limits.REPLICA_ENVELOPE_OPERATIONS_MAX
                && operations.stream().allMatch(CoreModel::isOfReplicas)
                && operations.stream()
                                .filter(each -> CoreModel.parse(each.payload()).hasClockReading())
                                .count()
                        <= 1;
    }
}
