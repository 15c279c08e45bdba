package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableSortedMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.ReplicaMetrics;

class StorageUseTest {
    private static final long GIB = 1L << 30;

    private static List<String> lines(
            SortedMap<Integer, SortedMap<String, Usage>> reports, Predicate<Integer> votes, boolean isForecast) {
        StorageUse use = StorageUse.of(reports, votes, isForecast);
        return Stream.concat(use.lines().stream(), use.findings().stream().map(Finding::reason))
                .toList();
    }

    @Test
    void aFaultyReplicaAndItsStandbysNeitherHideAFullServiceNorInventOne() {
        SortedMap<Integer, SortedMap<String, Usage>> reports = new TreeMap<>();
        for (int id = 0; id < 3; id++) {
            reports.put(id, new TreeMap<>(Map.of("orders", new Usage(4 * GIB, 8 * GIB), "idle", new Usage(0, GIB))));
        }
        for (int standby = 4; standby < 9; standby++) {
            reports.put(standby, ImmutableSortedMap.of("ghost", new Usage(GIB, GIB)));
        }
        reports.put(
                3,
                ImmutableSortedMap.of(
                        "orders",
                        new Usage(0, 0),
                        "ghost",
                        new Usage(GIB, GIB),
                        ReplicaMetrics.FILE_SYSTEM,
                        new Usage(9 * GIB, 10 * GIB)));
        assertEquals(
                List.of(
                        "stored: orders 50 % of 8 GiB",
                        "disks: replica 3 90 % of 10 GiB",
                        "replica 3: its disk is 90 % full. Enlarge it.",
                        "orders: 50 % full, and a single client can use only about half of the capacity. See docs/how-to/size-a-group.md."),
                lines(reports, id -> id < 4, /* isForecast= */ false));
    }

    @Test
    void aForecastReplacesTheAdviceExceptOnAServicesOwnCapacity() {
        Usage half = new Usage(4 * GIB, 8 * GIB);
        SortedMap<Integer, SortedMap<String, Usage>> reports = ImmutableSortedMap.of(
                0,
                ImmutableSortedMap.of(
                        ReplicaMetrics.ALL_SERVICES, half, "ledger", half, "small", new Usage(GIB, 2 * GIB)));
        List<String> lines = lines(reports, id -> true, /* isForecast= */ true);
        assertEquals(
                List.of("stored", "small"),
                lines.stream().map(line -> line.substring(0, line.indexOf(':'))).toList());
    }

    @Test
    void aFillingHistoryDiskGetsAdvice() {
        SortedMap<Integer, SortedMap<String, Usage>> byReplica = new TreeMap<>();
        byReplica.put(2, new TreeMap<>(Map.of(ReplicaMetrics.HISTORY_FILE_SYSTEM, new Usage(8L << 30, 10L << 30))));

        assertEquals(
                List.of(
                        "history disks: replica 2 80 % of 10 GiB",
                        "replica 2: its history disk is 80 % full, and the replica stops voting when it is full. Enlarge it, or run 'kingcobra replica --history-max-size SIZE'."),
                lines(byReplica, id -> false, /* isForecast= */ false));
    }
}
