package org.kingcobra.bench.load.internal;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.TreeSet;
import org.HdrHistogram.Histogram;
import org.kingcobra.bench.load.internal.Tally.Ending;

/**
 * Joins the clients' view of each type of request with that of the replicas.
 *
 * <p>All replicas execute a command, but only some execute a query. So a mean covers all replicas, and a share is that of the
 * busiest replica, which is the first to fall behind.
 *
 * @param rows the costliest first
 * @param latencies in nanoseconds, for each type that the clients have called
 * @param busyShare the share of the step's time that the busiest replica has spent on requests; empty if no replica has reported
 */
public record RequestProfile(List<RequestRow> rows, Map<String, Histogram> latencies, OptionalDouble busyShare) {
    public static final RequestProfile EMPTY = new RequestProfile(List.of(), Map.of(), OptionalDouble.empty());

    /** The totals are two readings of one {@link ExecutionTotals.Source}, between which the given time has passed. */
    public static RequestProfile of(
            Map<String, CallTally.OfType> calls,
            Map<String, Map<String, ExecutionTotals>> before,
            Map<String, Map<String, ExecutionTotals>> after,
            long elapsedNanos) {
        List<Map<String, ExecutionTotals>> replicas = new ArrayList<>();
        after.forEach((replica, totals) -> {
            Map<String, ExecutionTotals> earlier = before.get(replica);
            if (earlier != null) {
                replicas.add(difference(totals, earlier));
            }
        });
        Map<String, ExecutionTotals> busiest = replicas.stream()
                .max(Comparator.comparingLong(RequestProfile::nanosOf))
                .orElse(Map.of());
        TreeSet<String> names = new TreeSet<>(calls.keySet());
        replicas.forEach(replica -> names.addAll(replica.keySet()));
        CallTally.OfType uncalled = new CallTally.OfType(new Tally(), new TreeMap<>());
        List<RequestRow> rows = names.stream()
                .map(name -> row(name, calls.getOrDefault(name, uncalled), replicas, busiest))
                .sorted(Comparator.comparingDouble(row -> -row.executionShare().orElse(0)))
                .toList();
        return new RequestProfile(
                rows,
                Map.copyOf(Maps.transformValues(calls, type -> type.tally().latency())),
                replicas.isEmpty()
                        ? OptionalDouble.empty()
                        : ratio(Math.min(nanosOf(busiest), elapsedNanos), elapsedNanos));
    }

    private static Map<String, ExecutionTotals> difference(
            Map<String, ExecutionTotals> now, Map<String, ExecutionTotals> earlier) {
        Map<String, ExecutionTotals> added = new TreeMap<>();
        now.forEach((name, totals) -> added.put(name, totals.since(earlier.getOrDefault(name, ExecutionTotals.ZERO))));
        added.values().removeIf(totals -> totals.count() == 0);
        return added;
    }

    private static long nanosOf(Map<String, ExecutionTotals> replica) {
        return replica.values().stream().mapToLong(ExecutionTotals::nanos).sum();
    }

    private static RequestRow row(
            String name,
            CallTally.OfType calls,
            List<Map<String, ExecutionTotals>> replicas,
            Map<String, ExecutionTotals> busiest) {
        List<ExecutionTotals> each = replicas.stream()
                .map(replica -> replica.getOrDefault(name, ExecutionTotals.ZERO))
                .toList();
        ExecutionTotals sum = each.stream().reduce(ExecutionTotals.ZERO, ExecutionTotals::plus);
        Tally tally = calls.tally();
        Histogram latency = tally.latency();
        return new RequestRow(
                name,
                tally.count(),
                ImmutableSortedMap.copyOfSorted(calls.refusals()),
                tally.count() - tally.count(Ending.OK) - tally.count(Ending.REFUSED),
                millis(latency, 50),
                millis(latency, 99),
                each.stream().mapToLong(ExecutionTotals::count).max().orElse(0),
                ratio(sum.steps(), sum.metered()),
                ratio(sum.storedBytes(), sum.metered()),
                ratio(sum.nanos(), 1_000 * sum.count()),
                ratio(busiest.getOrDefault(name, ExecutionTotals.ZERO).nanos(), nanosOf(busiest)));
    }

    private static OptionalDouble millis(Histogram nanos, double percentile) {
        return nanos.getTotalCount() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(nanos.getValueAtPercentile(percentile) / 1e6);
    }

    private static OptionalDouble ratio(long part, long whole) {
        return whole == 0 ? OptionalDouble.empty() : OptionalDouble.of((double) part / whole);
    }
}
