package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.Split;
import org.kingcobra.console.Assessment.Topic;

class ReplicaFindingsTest {
    private static final Digest ONE = Digest.of(new byte[] {1});
    private static final Digest OTHER = Digest.of(new byte[] {2});

    private final List<GroupStatus.MemberStatus> replicas = new ArrayList<>();
    private List<Integer> distrusted = List.of();
    private List<Integer> unreachable = List.of();
    private long missingBatches;
    private BreakerStatus breakers = BreakerStatus.NONE;
    private Optional<CatchUpProgress> catchUp = Optional.empty();

    private void add(int count, Health health, Digest historyId, Digest head, Integer... foreignPeers) {
        for (int i = 0; i < count; i++) {
            add(
                    Optional.of(health),
                    Optional.of(new GroupStatus.SelfReport(
                            7,
                            head,
                            0,
                            3,
                            Instant.EPOCH,
                            Optional.of(historyId),
                            List.of(foreignPeers),
                            distrusted,
                            unreachable,
                            0,
                            missingBatches,
                            0,
                            List.of(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            Map.of(),
                            Split.Trace.NONE,
                            catchUp,
                            breakers,
                            2)));
        }
    }

    private void add(Optional<Health> health, Optional<GroupStatus.SelfReport> report) {
        replicas.add(new GroupStatus.MemberStatus(
                replicas.size(), Identities.generate().id(), "", "host:1", true, false, health, report, ""));
    }

    private Assessment assess(Finding... ofServices) {
        ServiceHealth health = ServiceHealth.of(WaitingWork.NONE, List.of(ofServices));
        ConsoleSnapshot snapshot =
                ConsoleSnapshot.ofHealth(ONE, Optional.of(Instant.EPOCH), Optional.empty(), health, List.of());
        return new Assessment(snapshot.withStatus(new GroupStatus(replicas), Optional.empty()), Optional.empty());
    }

    private List<String> lines(Finding... ofServices) {
        return assess(ofServices).topics().stream().flatMap(Topic::lines).toList();
    }

    private void assertFinds(String... parts) {
        assertTrue(assess().hasOutage());
        ConsolePageTest.assertHas(lines().getFirst(), parts);
    }

    @Test
    void aSoundGroupHasNoFinding() {
        add(4, Health.READY, ONE, ONE);
        assertEquals(List.of(), lines());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "READY")
    void eachReplicaThatIsNotReadyIsAnOutage(Health health) {
        add(3, Health.READY, ONE, ONE);
        add(1, health, ONE, ONE);
        assertFinds("replica 3");
    }

    @Test
    void anOpenBreakerIsNamedWithItsRemedyOnlyIfMoreThanFVotersReportIt() {
        Breaker open = new Breaker(5, "loans", "Plan", Optional.empty());
        Breaker invented = new Breaker(6, "loans", "Invented", Optional.empty());
        Breaker declined = new Breaker(0, "loans", "Forecast\u001b", Optional.empty());
        breakers = new BreakerStatus(List.of(open), Optional.empty(), List.of());
        add(3, Health.READY, ONE, ONE);
        breakers = new BreakerStatus(List.of(invented, invented), Optional.empty(), List.of(declined));
        add(1, Health.READY, ONE, ONE);

        assertFalse(assess().hasOutage());
        assertLinesMatch(
                List.of(
                        ".*Plan of the service loans, for all clients.*govern set breakersLiftedUpToBatch=5.*",
                        "replica 3: a fast read has hung in the handler Forecast\\p{Print}*"),
                lines());
    }

    @Test
    void differentHeadsAtOneBatchAreAFindingEvenIfAllSayReady() {
        add(2, Health.READY, ONE, ONE);
        add(2, Health.READY, ONE, OTHER);

        assertFinds("differ from batch 7", "[0, 1] against [2, 3]");
    }

    @Test
    void theProgressOfACatchUpReplacesTheRemedyUnlessTheReplicaIsStuck() {
        add(2, Health.READY, ONE, ONE);
        catchUp = Optional.of(new CatchUpProgress(CatchUpProgress.Stage.DOWNLOAD, 512L << 20, 4L << 30));
        add(1, Health.STUCK, ONE, ONE);
        add(1, Health.NOT_VOTING, ONE, ONE);

        assertLinesMatch(
                List.of(
                        "replicas 2, 3: not ready, .*",
                        "replica 2: its event loop has stalled .*",
                        "replica 3: downloading a snapshot, 512 of about 4,096 MiB. Wait, .*"),
                lines());
    }

    @Test
    void aSlowDiskAndAHoleInAHistoryAreNamed() {
        add(3, Health.READY, ONE, ONE);
        missingBatches = 40;
        add(1, Health.SLOW_DISK, ONE, ONE);

        assertFinds("replica 3", "slow or hangs");
        assertTrue(lines().get(1).startsWith("replica 3: batches missing from its history: 40"));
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

        assertFinds("replica 0: no answer", "--timeout-ms");
    }

    @Test
    void noLineOfDetectionsMixesKindsOfEvidence() {
        distrusted = List.of(1, 99);
        add(1, Health.READY, ONE, ONE);
        distrusted = List.of();
        add(3, Health.READY, ONE, ONE);
        Finding[] keys = Stream.of(EvidenceClass.PROOF, EvidenceClass.STATISTICAL)
                .map(evidence -> new Finding(
                        Finding.Kind.SUSPENDED_KEY,
                        "ab",
                        "eve",
                        Finding.Owner.NAMED,
                        Optional.of(evidence),
                        "fraud",
                        Optional.empty()))
                .toArray(Finding[]::new);
        assertEquals(
                List.of(
                        "Testimony: replicas [0] have seen replica 1 misbehave since their start",
                        "Proof: 1 key is suspended (eve for fraud)",
                        "Statistics: 1 key is suspended (eve for fraud)"),
                Lists.transform(lines(keys), line -> line.substring(0, line.indexOf('.'))));
    }

    @Test
    void aBrokenAddressIsAFindingOnlyIfMoreThanFVotersReportIt() {
        add(3, Health.READY, ONE, ONE);
        unreachable = List.of(0);
        add(1, Health.READY, ONE, ONE);
        assertFalse(assess().hasOutage());

        add(1, Health.READY, ONE, ONE);
        assertFinds("replica 0: it runs, but replicas 3, 4 cannot reach it", "govern move 0");
    }

    @Test
    void aFullDiskIsNamedWithItsRemedy() {
        add(3, Health.READY, ONE, ONE);
        add(1, Health.DISK_FULL, ONE, ONE);

        assertFinds("replica 3", "Free some space");
    }
}
