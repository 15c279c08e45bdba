package org.kingcobra.sim.service;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apiguardian.api.API;
import org.kingcobra.sim.workload.Workload;

/** Measures where the test of a typed service spends its time. No run depends on the measurements. */
@API(status = API.Status.INTERNAL)
public final class TestCost {
    private final LongSupplier nanoTime;
    private final long startNanos;
    /** By the method of {@link ServiceSim} that has declared the checks. */
    private final Map<String, Long> checkNanos = new TreeMap<>();

    private long requests;
    private long participantRequests;

    TestCost(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
    }

    /** Starts to measure a workload from {@link ServiceSim#workload}. */
    public static TestCost measure(Workload workload, LongSupplier nanoTime) {
        TestCost cost = new TestCost(nanoTime);
        ServiceWorkload.testOf(workload).reportTo(cost);
        return cost;
    }

    void time(String kind, Runnable checks) {
        long beforeNanos = nanoTime.getAsLong();
        try {
            checks.run();
        } finally {
            checkNanos.merge(kind, nanoTime.getAsLong() - beforeNanos, Long::sum);
        }
    }

    void count(SequenceRun run) {
        requests += run.requestCount();
        participantRequests += run.actResults().size();
    }

    /** One line about the test so far. */
    public String summary() {
        long allChecksNanos =
                checkNanos.values().stream().mapToLong(Long::longValue).sum();
        String kinds = checkNanos.entrySet().stream()
                .map(kind -> kind.getKey() + " " + seconds(kind.getValue()))
                .collect(Collectors.joining(", ", " (", ")"));
        return "your checks took " + seconds(allChecksNanos) + " of " + seconds(nanoTime.getAsLong() - startNanos)
                + (checkNanos.isEmpty() ? "" : kinds) + "; the sequences had " + requests + " requests"
                + (participantRequests == 0 ? "" : ", including " + participantRequests + " of simulated participants");
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
