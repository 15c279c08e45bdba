package org.kingcobra.sim.junit;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ExecutionLimits;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.workload.OperationText;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Workload;

/**
 * I1 for static fields. A static cache shows only if a replica restarts between two uses of one entry, and if its log does not fill the
 * cache again. Drawn faults seldom do that. So this check executes the batches of a finished run twice more: in a process that never
 * restarts, and in one that restarts from a snapshot several times. It does nothing if the test's classes hold only constants.
 */
final class ColdStarts implements Check {
    private static final int RESTARTS = 6;

    private final BooleanSupplier hasStaticState;
    private final Supplier<Workload> newProcess;
    private final Workload workload;
    private final Setting setting;
    private final Violations findings;
    private final NavigableMap<Long, DecidedBatch> batches = new TreeMap<>();
    private @Nullable ExecutionLimits limits;

    ColdStarts(
            BooleanSupplier hasStaticState,
            Supplier<Workload> newProcess,
            Workload workload,
            Setting setting,
            Violations findings) {
        this.hasStaticState = hasStaticState;
        this.newProcess = newProcess;
        this.workload = workload;
        this.setting = setting;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof SimEvent.Executed executed && executed.sequence() == batches.size() + 1L) {
            limits = executed.executor().rules();
            batches.put(executed.sequence(), new DecidedBatch(executed.sequence(), executed.envelopes()));
        } else if (event instanceof SimEvent.RunEnded ended
                && !batches.isEmpty()
                && findings.list().isEmpty()
                && hasStaticState.getAsBoolean()) {
            compare(ended.atMicros());
        }
    }

    private void compare(long atMicros) {
        OperationText text = workload.text().orElseThrow();
        BatchExecutor warm = start();
        BatchExecutor cold = start();
        for (DecidedBatch batch : batches.values()) {
            if (batch.sequence() % (batches.size() / RESTARTS + 1) == 0) {
                cold = restartFrom(warm);
            }
            List<String> details = new ArrayList<>(List.of(
                    "A service must keep its state in maps and cells. A cache also changes the counted work, which decides where a batch ends.",
                    "the batch without a restart:"));
            Execution expected = warm.apply(batch, (id, operation, reply) -> {
                if (operation.service() != CoreCommands.TAG) {
                    details.add("    " + text.operation(operation) + " -> " + text.answer(operation, reply));
                }
            });
            Execution actual = cold.apply(batch);
            boolean isAlike = actual.chainHead().equals(expected.chainHead())
                    && cold.stateRoots().equals(warm.stateRoots());
            if (!isAlike || actual.steps() != expected.steps()) {
                String what = "a replica that has restarted "
                        + (isAlike
                                ? "counts " + actual.steps() + " steps instead of " + expected.steps()
                                : "has other answers or another state");
                findings.add(new Violation("I1", atMicros, Violation.NOWHERE, batch.sequence(), what, details));
                return;
            }
        }
    }

    private BatchExecutor start() {
        List<Mount> mounts = newProcess.get().begin(setting).mounts();
        EnvelopeCheck reader = new EnvelopeCheck(setting.genesis().groupId(), setting.signatures());
        return workload.isUpgraded()
                ? BatchExecutor.upgradable(
                        setting.genesis(), reader, mounts, requireNonNull(limits), setting.signatures())
                : new BatchExecutor(setting.genesis(), reader, mounts, requireNonNull(limits), setting.signatures());
    }

    private BatchExecutor restartFrom(BatchExecutor running) {
        BatchExecutor restarted = start();
        restarted.tiles().keepIn(running.tiles().store());
        try {
            restarted.restore(running.snapshot().copy());
        } catch (MalformedStateException e) {
            throw new IllegalStateException("the services cannot restore their own state: " + e.getMessage(), e);
        }
        return restarted;
    }
}
