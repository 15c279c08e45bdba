package org.kingcobra.bft.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

class SplitTest {
    /** Each word is one replica's trace, with a letter for each batch from 1 on. A dot is a batch that it does not report. */
    private static Optional<Split> among(boolean areStates, String... traces) {
        Map<Integer, GroupStatus.SelfReport> reports = new TreeMap<>();
        for (String letters : traces) {
            Map<Long, Long> digests = new TreeMap<>();
            IntStream.range(0, letters.length())
                    .filter(i -> letters.charAt(i) != '.')
                    .forEach(i -> digests.put(i + 1L, (long) letters.charAt(i)));
            reports.put(
                    reports.size(),
                    new GroupStatus.SelfReport(
                            0,
                            Digest.ZERO,
                            0,
                            3,
                            Instant.EPOCH,
                            Optional.empty(),
                            List.of(),
                            List.of(),
                            List.of(),
                            0,
                            0,
                            0,
                            List.of(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            Map.of(),
                            areStates ? new Split.Trace(Map.of(), digests) : new Split.Trace(digests, Map.of()),
                            Optional.empty(),
                            BreakerStatus.NONE,
                            2));
        }
        return Split.among(reports, new GroupSize(4));
    }

    @Test
    void aFaultyReplicaNeitherBlamesTheServiceNorHidesItsBatch() {
        assertEquals(
                Split.Cause.MINORITY,
                among(false, "aaa", "aaa", "aaa", "xxx").orElseThrow().cause());
        assertEquals(
                Split.Cause.UNKNOWN,
                among(false, "aaa", "aaa", "aab").orElseThrow().cause());
        assertEquals(
                Optional.of(
                        new Split(3, true, false, List.of(List.of(1, 2), List.of(0), List.of(3)), Split.Cause.SERVICE)),
                among(false, "aabb", "aaaa", "aaaa", "xxxx"));
    }

    @Test
    void aDifferenceOfStatesShowsAtACheckpoint() {
        assertEquals(Optional.empty(), among(true, "a.b", "a", "a.b", ""));
        assertEquals(
                Optional.of(new Split(3, false, true, List.of(List.of(0, 1), List.of(2, 3)), Split.Cause.SERVICE)),
                among(true, "a.b", "a.b", "a.c", "a.c"));
    }
}
