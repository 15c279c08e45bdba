package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    private final Map<Long, List<ByteString>> batches = new TreeMap<>();
    private final Map<Long, List<Object>> outcomes = new TreeMap<>();
    private @Nullable BatchExecutor reference;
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
                model.audit.run(new LedgerView(reference.state()));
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
                    reference == null ? 0 : reference.state().sequence(),
                    model.story()));
        }
    }

    private void onExecuted(Executed event) {
        if (reference == null) {
            EnvelopeCheck envelopes = new EnvelopeCheck(setting.genesis().groupId(), setting.signatures());
            reference = new BatchExecutor(
                    setting.genesis(),
                    envelopes,
                    mounts,
                    ExecutorOptions.preset(event.executor().state().rules())
                            .verifyingWith(setting.signatures())
                            .build());
        }
        batches.putIfAbsent(event.sequence(), event.envelopes());
        for (long next = reference.state().sequence() + 1; batches.containsKey(next); next++) {
            BatchOutcome execution = reference.apply(
                    new DecidedBatch(next, requireNonNull(batches.get(next))),
                    model.following(new LedgerView(reference.state())));
            outcomes.put(next, outcome(execution, reference.state()));
        }
        List<Object> expected = outcomes.get(event.sequence());
        InvariantViolationException.unless(
                expected == null
                        || expected.equals(
                                outcome(event.execution(), event.executor().state())),
                InvariantId.AGREEMENT,
                "after batch %s, replica %s differs from the ledger that the model has checked",
                event.sequence(),
                event.replicaId());
    }

    private static List<Object> outcome(BatchOutcome execution, GroupState state) {
        return List.of(execution.leaves(), state.stateRoots());
    }
}
