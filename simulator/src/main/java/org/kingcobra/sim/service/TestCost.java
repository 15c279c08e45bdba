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
    /** By the method of {@link ServiceSim} that has declared the checks. */
    private final Map<String, Long> checkNanos = new TreeMap<>();

    private LongSupplier nanoTime = () -> 0;
    private long startNanos;
    private long requests;
    private long participantRequests;

    TestCost() {}

    /** Starts to measure a workload from {@link ServiceSim#workload}. */
    public static TestCost measure(Workload workload, LongSupplier nanoTime) {
        TestCost cost = ServiceWorkload.testOf(workload).cost();
        cost.nanoTime = nanoTime;
        cost.startNanos = nanoTime.getAsLong();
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
