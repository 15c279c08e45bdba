package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.GroupStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaMetrics.Health;
import org.kingcobra.bft.Split;
import org.kingcobra.bft.model.Digest;

class StatusAdviceTest {
    private static final Digest ONE = Digest.of(new byte[] {1});
    private static final Digest OTHER = Digest.of(new byte[] {2});

    private final List<GroupStatus.MemberStatus> replicas = new ArrayList<>();

    private void add(int count, Health health, Digest historyId, Digest head, Integer... foreignPeers) {
        for (int i = 0; i < count; i++) {
            add(
                    Optional.of(health),
                    Optional.of(new GroupStatus.SelfReport(
                            7,
                            head,
                            0,
                            3,
                            2,
                            Instant.EPOCH,
                            Optional.of(historyId),
                            List.of(foreignPeers),
                            List.of(),
                            0,
                            0,
                            List.of(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            Map.of(),
                            Split.Trace.NONE)));
        }
    }

    private void add(Optional<Health> health, Optional<GroupStatus.SelfReport> report) {
        replicas.add(new GroupStatus.MemberStatus(
                replicas.size(), Identities.generate().id(), "", "host:1", true, false, health, report, ""));
    }

    private void assertFinds(String... parts) {
        StatusAdvice advice = new StatusAdvice(new GroupStatus(replicas), Optional.empty());
        assertTrue(advice.hasFindings());
        Stream.of(parts).forEach(part -> assertTrue(advice.lines().get(0).contains(part), advice.lines()::toString));
    }

    @Test
    void aSoundGroupIsAskedOnlyToNameItsHistory() {
        add(4, Health.READY, ONE, ONE);

        StatusAdvice advice = new StatusAdvice(new GroupStatus(replicas), Optional.empty());

        assertFalse(advice.hasFindings());
        assertTrue(advice.lines().get(0).contains("history: " + ONE));
        assertEquals(List.of(), new StatusAdvice(new GroupStatus(replicas), Optional.of(ONE)).lines());
    }

    @Test
    void differentHeadsAtOneBatchAreAFindingEvenIfAllSayReady() {
        add(2, Health.READY, ONE, ONE);
        add(2, Health.READY, ONE, OTHER);

        assertFinds("differ from batch 7", "[0, 1] against [2, 3]");
    }

    @Test
    void twoLostFoldersLeadToARecoveryFromAnIntactOne() {
        add(2, Health.NOT_VOTING, ONE, ONE);
        add(2, Health.READY, ONE, ONE);

        assertFinds("cannot continue", "replicas 0, 1", "kingcobra recover", "the folder of replica 2");
    }

    @Test
    void aReplicaThatHasStoppedInAnotherHistoryIsNamed() {
        add(Optional.empty(), Optional.empty());
        add(3, Health.READY, OTHER, ONE, 0);

        assertFinds("more than one history", "replica 0 last seen in another");
    }

    @Test
    void onePeersReportOfAnotherHistoryIsIgnored() {
        add(Optional.empty(), Optional.empty());
        add(1, Health.READY, ONE, ONE, 0);
        add(2, Health.READY, ONE, ONE);

        assertFinds("replica 0: no answer");
    }

    @Test
    void aFullDiskIsNamedWithItsRemedy() {
        add(3, Health.READY, ONE, ONE);
        add(1, Health.DISK_FULL, ONE, ONE);

        assertFinds("replica 3", "Free some space");
    }
}
