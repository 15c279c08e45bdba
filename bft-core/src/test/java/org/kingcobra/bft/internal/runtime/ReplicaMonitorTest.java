package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.SplitDetector;
import org.kingcobra.bft.internal.storage.transfer.DownloadProgress;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaMetrics.Conduct;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.ReplicaMetrics.Level;
import org.slf4j.Logger;

class ReplicaMonitorTest {
    private static final long SILENT = -1;
    private static final List<Integer> VOTERS = List.of(0, 1, 2, 7);

    private long nowMicros;
    private long diskAccesses;
    private final List<String> lines = new ArrayList<>();
    private final ReplicaMonitor monitor =
            new ReplicaMonitor(0, () -> nowMicros, Reflection.newProxy(Logger.class, (proxy, method, arguments) -> {
                lines.add(method.getName() + " " + arguments[1]);
                return null;
            }));

    /** Health and faults tolerated, after the voters have reported these sequences for some seconds. */
    private String after(int seconds, long... executed) {
        for (int second = 0; second < seconds; second++) {
            nowMicros += 1_000_000;
            IntStream.range(1, 4)
                    .filter(i -> executed[i] != SILENT)
                    .forEach(i -> monitor.heard(VOTERS.get(i), executed[i]));
            monitor.sample(VOTERS, executed[0], Health.READY);
        }
        return monitor.health() + " " + monitor.level(Level.FAULTS_TOLERATED);
    }

    @Test
    void anUnreachableVoterUsesUpASpareFaultButShowsNoOutage() {
        monitor.unreachable(List.of(99));
        assertEquals("READY 1", after(1, 5, 5, 5, 5));
        monitor.unreachable(VOTERS.subList(1, 3));
        assertEquals("READY 0", after(1, 5, 5, 5, 5));
    }

    @Test
    void eachChangeOfHealthIsOneLogLine() {
        after(2, 5, SILENT, SILENT, SILENT);
        after(3, 5, 5, 5, 5);
        after(20, 5, 5, SILENT, SILENT);
        after(3, 5, 5, 5, 5);
        for (int second = 0; second < 100; second++) { // Only the watchdog's thread runs.
            nowMicros += 1_000_000;
            monitor.watch(0);
        }
        monitor.healthLog().failed("its disk failed");
        monitor.watch(0);
        monitor.healthLog().stopped("it was closed");
        monitor.starting();

        assertLinesMatch(
                List.of(
                        "info .* starting to no_quorum .*",
                        "info replica 0 changes its health from no_quorum to ready after batch 5",
                        "warn .* ready to no_quorum .*kingcobra status.*",
                        "info .* no_quorum to ready .*",
                        "warn .* ready to busy .*",
                        "error .* busy to stuck .*",
                        "error .* stuck to stopped: its disk failed",
                        "info .* stopped to starting"),
                lines);
    }

    @Test
    void aReplicaThatTrailsUnderLoadIsReadyUntilItStandsStill() {
        assertEquals("LAGGING 0", after(1, 0, 100, 100, 100));
        for (int at = 200; at <= 2_000; at += 100) {
            assertEquals("READY 1", after(1, at - 50, at, at, at));
        }
        assertEquals("LAGGING 0", after(6, 1_950, 3_000, 3_000, 3_000));
        assertEquals(1_050, monitor.level(Level.LAG_BATCHES));
    }

    @Test
    void aGaugeNamesAConvictedReplicaUntilTheLift() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        monitor.follow(recordOfAConviction(Optional.empty()));
        new ReplicaMeters(monitor).bindTo(registry);
        String name = "kingcobra.conviction.timestamp.seconds";
        assertEquals(
                60,
                registry.get(name)
                        .tags("peer", "7", "party", "acme", "role", "voter")
                        .gauge()
                        .value());
        assertEquals(600, registry.get("kingcobra.absent.seconds").gauge().value());
        monitor.follow(recordOfAConviction(Optional.of(new Conviction.Lift(3, Instant.EPOCH, "fixed"))));
        assertEquals(0, registry.find(name).gauges().size());
    }

    private static FaultRecord recordOfAConviction(Optional<Conviction.Lift> lift) {
        ClientId key = ClientId.AUTHORITY;
        return new FaultRecord(
                List.of(new FaultRecord.Entry(
                        7,
                        key,
                        "acme",
                        FaultRecord.Role.VOTER,
                        lift.isEmpty(),
                        lift.isEmpty(),
                        new FaultRecord.Availability(1, 3))),
                List.of(new Conviction(
                        1,
                        7,
                        key,
                        "acme",
                        ReplicaFault.Kind.VOTED_TWICE,
                        1,
                        key,
                        2,
                        Instant.ofEpochSecond(60),
                        lift,
                        Optional.empty())),
                1);
    }

    @Test
    void aHungSyncNamesTheDiskEvenIfItBlocksTheLoop() {
        Runnable synced = monitor.timingSync(micros -> assertEquals(6_000_000, micros));
        assertEquals("SLOW_DISK 0", after(6, 1, 9, 9, 9));
        assertEquals(6, monitor.level(Level.DISK_PENDING_SYNC_SECONDS));
        synced.run();
        assertEquals("READY 1", after(1, 9, 9, 9, 9));

        monitor.timingHistory(() -> {
            nowMicros += 100_000_000;
            assertEquals(Health.SLOW_DISK, monitor.health());
            assertEquals(100, monitor.level(Level.DISK_PENDING_SYNC_SECONDS));
            return true;
        });
    }

    @Test
    void aLagDoesNotHideThatAReplicaDoesNotVote() {
        assertEquals("LAGGING -1", after(6, 72, 72, 102, 102));
        monitor.sample(VOTERS, 72, Health.NOT_VOTING);
        assertEquals(Health.NOT_VOTING, monitor.health());
    }

    @Test
    void oneFaultyPeerCannotMakeAReplicaUnready() {
        assertEquals("READY 1", after(10, 5, 5, 5, Long.MAX_VALUE));
    }

    @Test
    void silentAndLaggingPeersUseUpTheToleranceButNeverEndLiveness() {
        assertEquals("READY 0", after(6, 5, 5, 5, 1));
        assertEquals("READY 1", after(1, 5, 5, 5, 5));
        assertEquals("READY 0", after(6, 5, 5, 5, SILENT));
        assertEquals("NO_QUORUM -1", after(100, 5, 5, SILENT, SILENT));
        assertTrue(monitor.health().isLive());
    }

    @Test
    void aProofCountsUntilTheReplicaHasAnotherKey() {
        monitor.configured(Map.of(7, Identities.wellKnown("old").id()));
        monitor.note(2, Conduct.SUSPICION);
        monitor.note(7, Conduct.PROOF);
        assertEquals("READY 0", after(1, 5, 5, 5, 5));
        monitor.configured(Map.of(7, Identities.wellKnown("new").id()));
        assertEquals("READY 1", after(1, 5, 5, 5, 5));
    }

    @Test
    void aLoopThatStopsTurningLosesReadinessAndThenLiveness() {
        after(1, 5, 5, 5, 5);
        nowMicros += 6_000_000;
        assertEquals(Health.BUSY, monitor.health());
        nowMicros += 60_000_000;
        assertFalse(monitor.health().isLive());
    }

    /** The health after a turn of the loop has lasted some more seconds, in each of which this work is done. */
    private Health afterBlocked(int seconds, Runnable work) {
        for (int second = 0; second < seconds; second++) {
            nowMicros += 1_000_000;
            work.run();
            monitor.watch(diskAccesses);
        }
        return monitor.health();
    }

    @Test
    void aLongTurnStaysLiveWhileItExecutesBatchesOrUsesItsFiles() {
        after(1, 5, 5, 5, 5);

        assertEquals(Health.BUSY, afterBlocked(1_000, () -> monitor.executing(new DecidedBatch(6, List.of()))));
        assertEquals(Health.BUSY, afterBlocked(1_000, () -> diskAccesses++));
        assertEquals(Health.STUCK, afterBlocked(61, () -> {}));
    }

    @Test
    void anInstallIsStuckOnlyAfterTenMinutesWithoutProgress() {
        after(1, 5, 900, 900, 900);
        monitor.installing(new DownloadProgress(800, 7, 7));

        assertEquals(Health.LAGGING, afterBlocked(599, () -> {}));
        assertEquals(-3, monitor.level(Level.FAULTS_TOLERATED));
        assertEquals(Health.LAGGING, afterBlocked(3_600, () -> diskAccesses++));
        assertEquals(Health.STUCK, afterBlocked(601, () -> {}));
        monitor.restored(800);
        assertEquals(Health.BUSY, afterBlocked(59, () -> {}));
        assertEquals(Health.STUCK, afterBlocked(2, () -> {}));
    }

    @Test
    void aTransferLogsEachStageAndItsProgressEveryTenSeconds() {
        monitor.fetching(true, Optional.of(new DownloadProgress(800, 0, 0)));
        monitor.fetching(true, Optional.of(new DownloadProgress(800, 5 << 20, 2L << 30)));
        after(10, 5, 900, 900, 900);
        monitor.watch(0);
        assertEquals(5 << 20, monitor.level(Level.TRANSFER_FETCHED_BYTES));
        assertEquals(2L << 30, monitor.level(Level.TRANSFER_TOTAL_BYTES));
        monitor.installing(new DownloadProgress(800, 2L << 30, 2L << 30));
        afterBlocked(19, () -> {});
        monitor.restored(800);
        monitor.fetching(false, Optional.empty());
        after(10, 850, 990, 990, 990);
        monitor.executed(851, Digest.ZERO);
        monitor.watch(0);
        assertEquals(0, monitor.level(Level.TRANSFER_TOTAL_BYTES));
        after(20, 990, 990, 990, 990);
        monitor.watch(0);

        assertEquals(
                List.of(
                        "info replica 0 begins to download its peers' snapshot after batch 800",
                        "info replica 0 is downloading a snapshot, 5 of about 2,048 MiB",
                        "info replica 0 has fetched 2048 MiB, and installs the snapshot",
                        "info replica 0 is installing a snapshot, after fetching 2,048 MiB",
                        "info replica 0 continues from its peers' state after batch 800, and replays the later batches",
                        "info replica 0 is replaying its peers' log, at batch 851 of 990",
                        "info replica 0 has caught up with its peers at batch 990, after 40 s"),
                lines.stream().filter(line -> !line.contains("its health")).toList());
        assertEquals(Optional.empty(), monitor.catchUpProgress());
    }

    @Test
    void aLoopThatHangsInABatchDoesNotKeepItsHealthyGauges() {
        assertEquals("READY 1", after(1, 5, 5, 5, 5));
        monitor.executing(new DecidedBatch(6, List.of(ByteString.EMPTY)));
        assertEquals(0, monitor.level(Level.PENDING_ENVELOPES));
        nowMicros += 6_000_000;
        assertEquals(-3, monitor.level(Level.FAULTS_TOLERATED));
        assertEquals(1, monitor.level(Level.PENDING_ENVELOPES));

        monitor.executed(6, Digest.ZERO);
        assertEquals("READY 1", after(1, 6, 6, 6, 6));
        monitor.stopped();
        assertEquals(-3, monitor.level(Level.FAULTS_TOLERATED));
        assertEquals(0, monitor.level(Level.PENDING_ENVELOPES));
    }

    @Test
    void aStandbyKnowsTheQuorumAndIsNoVoter() {
        monitor.sample(List.of(1, 2, 3, 4, 5, 6, 7), 0, Health.READY);
        assertEquals(5, monitor.level(Level.QUORUM));
        assertEquals(0, monitor.level(Level.IS_VOTER));
        monitor.sample(VOTERS, 0, Health.READY);
        assertEquals(1, monitor.level(Level.IS_VOTER));
    }

    private static Message.Checkpoint checkpoint(int voter, long state) {
        return new Message.Checkpoint(new Vote(
                SignedKind.CHECKPOINT,
                new Slot(0, 0, 256),
                Digest.hasher().add(state).digest(),
                voter,
                ByteString.EMPTY));
    }

    @Test
    void aClaimAboutBatchZeroCannotKeepARestartedReplicaFromBeingReady() {
        monitor.tellSplits(detector -> detector.onHead(
                2, new SplitDetector.ChainHead(0, Digest.hasher().add(2).digest())));
        assertFalse(monitor.mayBeSplit(VOTERS));
    }

    @Test
    void aDifferingVoterMayMeanASplitUntilAQuorumAgrees() {
        Digest own = Digest.hasher().add(1).digest();
        monitor.executed(5, own);
        monitor.tellSplits(detector -> detector.onHead(1, new SplitDetector.ChainHead(5, own)));
        assertFalse(monitor.mayBeSplit(VOTERS));
        monitor.tellSplits(detector -> detector.onHead(
                2, new SplitDetector.ChainHead(5, Digest.hasher().add(2).digest())));
        assertTrue(monitor.mayBeSplit(VOTERS));
        monitor.tellSplits(detector -> detector.onHead(7, new SplitDetector.ChainHead(5, own)));
        assertFalse(monitor.mayBeSplit(VOTERS));
    }

    @Test
    void aReplicaIsSplitWhileOtherStatesKeepItsCheckpointFromAQuorum() {
        monitor.sent(checkpoint(0, 20));
        monitor.received(1, checkpoint(1, 10));
        assertEquals("READY 1", after(1, 300, 300, 300, 300));
        assertEquals("SPLIT 0", after(6, 300, 300, 300, SILENT));
        assertEquals("READY 1", after(1, 300, 300, 300, 300));

        monitor.received(2, checkpoint(2, 10));
        assertEquals("SPLIT 1", after(1, 300, 300, 300, 300));

        monitor.stable(256);
        assertEquals("READY 1", after(1, 300, 300, 300, 300));
    }
}
