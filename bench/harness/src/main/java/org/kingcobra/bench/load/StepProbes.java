package org.kingcobra.bench.load;

import java.util.Map;
import java.util.Optional;
import org.kingcobra.bench.load.internal.CallTally;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bench.load.internal.HostLoad;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RequestProfile;
import org.kingcobra.bench.load.internal.StepDiagnosis;

/** Watches the clients, the replicas and the host during one step, so that no figure includes the set-up or an earlier step. */
final class StepProbes implements AutoCloseable {
    private final CallProbe calls;
    private final ExecutionTotals.Source replicas;
    private final Map<String, Map<String, ExecutionTotals>> before;
    private final CallTally tally;
    private final HostSampler host;
    private final long startNanos;

    StepProbes(CallProbe calls, ExecutionTotals.Source replicas) {
        this.calls = calls;
        this.replicas = replicas;
        before = replicas.read();
        host = new HostSampler();
        tally = calls.beginStep();
        replicas.beginStep();
        startNanos = System.nanoTime();
    }

    /** The generator calls this about once a second. */
    void sample() {
        host.sample();
    }

    StepDiagnosis diagnose(RateStep step) {
        long endNanos = System.nanoTime();
        Map<String, CallTally.OfType> called = tally.close(endNanos);
        Optional<HostLoad> load = host.end();
        return new StepDiagnosis(step, RequestProfile.of(called, before, replicas.read(), endNanos - startNanos), load);
    }

    @Override
    public void close() {
        replicas.endStep();
        calls.endStep(tally);
    }
}
