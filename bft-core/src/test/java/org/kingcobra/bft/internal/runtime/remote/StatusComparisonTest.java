package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.util.wire.LinkReport;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ReplicaMetrics.Health;

class StatusComparisonTest {
    private static final Configuration GROUP = Configuration.first(IntStream.range(0, 4)
            .mapToObj(replica -> Identities.wellKnown("replica " + replica).id())
            .toList());

    private static Digest digest(String text) {
        return Digest.of(text.getBytes(StandardCharsets.UTF_8));
    }

    private static LinkReport ready(String history, long sequence, String head) {
        return LinkReport.newBuilder()
                .setHistory(digest(history).bytes())
                .setSequence(sequence)
                .setChainHead(digest(head).bytes())
                .setIsReady(true)
                .setHealth(LinkCodec.encode(Health.READY))
                .build();
    }

    private static List<Health> health(Optional<Digest> historyId, long reached, LinkReport... reports) {
        StatusComparison comparison = new StatusComparison(
                GROUP, Maps.toMap(List.of(0, 1, 2, 3), replica -> reports[replica]), historyId, reached);
        return Stream.of(reports).map(comparison::health).toList();
    }

    @Test
    void aHeadThatMoreThanFContradictIsSplit() {
        LinkReport same = ready("one", 9, "a");
        assertEquals(
                List.of(Health.READY, Health.READY, Health.READY, Health.SPLIT),
                health(Optional.empty(), 9, same, same, same, ready("one", 9, "b")));
    }

    @Test
    void twoAgainstTwoLeavesNobodyReady() {
        LinkReport left = ready("one", 9, "a");
        LinkReport right = ready("one", 9, "b");
        assertEquals(Collections.nCopies(4, Health.SPLIT), health(Optional.empty(), 9, left, left, right, right));
    }

    @Test
    void headsOfDifferentBatchesAreNotCompared() {
        LinkReport same = ready("one", 9, "a");
        assertEquals(
                List.of(Health.READY, Health.READY, Health.READY, Health.LAGGING),
                health(Optional.empty(), 9, same, same, ready("one", 10, "b"), ready("one", 8, "c")));
    }

    @Test
    void theHistoryThatTheGroupFileNamesCountsMoreThanAMajority() {
        LinkReport second = ready("two", 2, "b");
        LinkReport first = ready("one", 9, "a");
        assertEquals(
                List.of(Health.READY, Health.READY, Health.READY, Health.OTHER_HISTORY),
                health(Optional.empty(), 2, second, second, second, first));
        assertEquals(
                List.of(Health.OTHER_HISTORY, Health.OTHER_HISTORY, Health.OTHER_HISTORY, Health.READY),
                health(Optional.of(digest("one")), 2, second, second, second, first));
    }
}
