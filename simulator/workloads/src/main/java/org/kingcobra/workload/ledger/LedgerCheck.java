package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.expect;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.check.ReferenceExecutor;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.workload.consortium.InvariantViolationException;

/**
 * Checks {@code money-is-conserved} and {@code no-double-spend} in a replicated group.
 *
 * <p>The model must see the coins after each operation, but a replica shows its state only after a batch. So one more
 * executor repeats the group's batches for the model. Each correct replica must have that executor's replies and state.
 */
final class LedgerCheck implements Check {
    private final Setting setting;
    private final List<Mount> mounts;
    private final LedgerModel model;
    private final Violations findings;
    private @Nullable ReferenceExecutor<List<Object>> reference;
    private boolean hasFailed;

    LedgerCheck(Setting setting, List<Mount> mounts, LedgerModel model, Violations findings) {
        this.setting = setting;
        this.mounts = mounts;
        this.model = model;
        this.findings = findings;
    }

    @Override
    @SuppressWarnings("IllegalCatch") // A bug in the ledger may throw anything.
    public void on(SimEvent event) {
        try {
            if (!hasFailed && event instanceof Executed executed) {
                onExecuted(executed);
            } else if (!hasFailed && event instanceof RunEnded ended && reference != null) {
                model.audit.run(new LedgerView(reference.executor().state()));
                ended.replicas().stream()
                        .filter(ReplicaState::hasAllPages)
                        .flatMap(replica -> replica.executor().stream())
                        .forEach(executor -> expect(
                                "a replica's audit",
                                List.of(),
                                executor.state().service(LedgerService.class).audit()));
            }
        } catch (RuntimeException e) {
            hasFailed = true;
            findings.add(InvariantViolationException.violationOf(
                    e,
                    event.atMicros(),
                    reference == null ? 0 : reference.executor().state().sequence(),
                    model.story()));
        }
    }

    private void onExecuted(Executed event) {
        if (reference == null) {
            reference = new ReferenceExecutor<>(setting.newExecutor(
                    new EnvelopeCheck(setting.genesis().groupId(), setting.signatures()),
                    mounts,
                    ExecutorOptions.preset(event.executor().state().rules())));
        }
        BatchExecutor alone = reference.executor();
        reference
                .follow(
                        new DecidedBatch(event.sequence(), event.envelopes()),
                        batch -> Optional.of(judge(alone, batch)))
                .ifPresent(expected -> InvariantViolationException.unless(
                        expected.equals(
                                outcome(event.execution(), event.executor().state())),
                        InvariantId.AGREEMENT,
                        "after batch %s, replica %s differs from the ledger that the model has checked",
                        event.sequence(),
                        event.replicaId()));
    }

    private List<Object> judge(BatchExecutor alone, DecidedBatch batch) {
        BatchOutcome execution = alone.apply(batch, model.following(new LedgerView(alone.state())));
        return outcome(execution, alone.state());
    }

    private static List<Object> outcome(BatchOutcome execution, GroupState state) {
        return List.of(execution.leaves(), state.stateRoots());
    }
}
