package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Collections2;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.testing.ShareOfTries;

/** Replicas that come late, fall behind or come back, and donors that deceive them. */
class RecoveryScenariosTest {
    private static final int SEEDS = 4;
    private static final long MINUTES_MICROS = 300_000_000L;
    /** It is more than two states of this group and the records after the older one. */
    private static final long DISK_BYTES_MAX = 300_000;

    @Test
    @Attack({"E3", "L3"})
    @Tag("scaled")
    void threeOfFourOrderWithoutTheFourthAndItJoinsLater() {
        for (int replicaId = 0; replicaId < ShareOfTries.of(4); replicaId++) {
            TestCluster cluster = TestCluster.of(replicaId, 4)
                    .cutOff(replicaId, 0, MINUTES_MICROS)
                    .run();
            assertTrue(cluster.nowMicros() < MINUTES_MICROS, "they waited for an absent replica: " + cluster);
            assertEquals(0, cluster.executed(replicaId), () -> "it was not absent: " + cluster);
            cluster.settleAt(MINUTES_MICROS).holds();
        }
    }

    @Test
    @Attack("E7")
    @Tag("scaled")
    @Tag("nightly")
    void replicasThatStartOneAfterTheOtherInAnyOrderFindEachOther() {
        for (List<Integer> order :
                ShareOfTries.of(List.copyOf(Collections2.orderedPermutations(List.of(0, 1, 2, 3))))) {
            TestCluster cluster = TestCluster.of(order.hashCode(), 4);
            for (int place = 1; place < order.size(); place++) {
                cluster.startsAt(order.get(place), 150_000L * place);
            }
            cluster.survives();
        }
    }

    @Test
    @Attack({"E9", "S7", "S8"})
    @Tag("full")
    @Tag("scaled")
    void aFaultyReplicaAmongTheDonorsCostsTimeAndNothingElse() {
        boolean hasGivenAManifest = false;
        boolean hasGivenAChunk = false;
        long decisions = 0;
        for (int seed = 0; seed < 16; seed++) {
            if (seed >= TestCluster.seeds(16) && hasGivenAManifest && hasGivenAChunk && decisions > 0) {
                break;
            }
            int faulty = seed % 2; // Peers are asked in turn, so the first one is asked.
            TestCluster cluster = TestCluster.of(seed, 4)
                    .behaviors(faulty, Behavior.FALSE_STATE)
                    .cutOff(3, 2_000, 2_000_000);
            cluster.run().settleAt(2_000_000).holds();
            assertTrue(cluster.restored(3) > 0, "it was given no state: " + cluster);
            hasGivenAManifest |=
                    cluster.behaviors().isSuspected(3, faulty, "a manifest that is not the one of checkpoint");
            hasGivenAChunk |= cluster.behaviors().isSuspected(3, faulty, "which has the wrong digest");
            decisions += cluster.behaviors().count(faulty, Message.Decided.class::isInstance);
        }
        assertTrue(hasGivenAManifest, "no manifest was false");
        assertTrue(hasGivenAChunk, "no chunk was false");
        assertTrue(decisions > 0, "no decision was sent");
    }

    @Test
    @Attack({"S6", "L15"})
    @Tag("scaled")
    @Tag("nightly")
    void aFalseStatusMisleadsNoNewcomer() {
        long behaviors = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(4, 4, 50))
                    .behaviors(seed % 3, Behavior.STALE, Behavior.REPLAYER, Behavior.FALSE_STATE)
                    .cutOff(3, 2_000, 2_000_000);
            cluster.run().settleAt(2_000_000).holds();
            assertTrue(cluster.restored(3) > 0, "it was given no state: " + cluster);
            behaviors += cluster.behaviors(Behavior.FALSE_STATE);
            assertTrue(cluster.behaviors(Behavior.STALE) > 0, "nobody has misreported where it stands");
        }
        assertTrue(behaviors > 0, "nobody has misreported its checkpoint");
    }

    /** The group decides twice as much in a status period as the log of the lagging replica holds. */
    @Test
    @Tag("nightly")
    void aReplicaCatchesUpWithAGroupThatOutrunsItsLog() {
        List<Long> lags = LongStream.range(0, 6)
                .mapToObj(seed -> {
                    TestCluster cluster =
                            new TestCluster(seed, new TestCluster.Size(4, 4, 500)).cutOff(3, 2_000, 200_000);
                    cluster.inOrder().run();
                    return cluster.executed(0) - cluster.executed(3);
                })
                .toList();
        assertTrue(Collections.max(lags) <= TestCluster.SETTINGS.window(), lags::toString);
    }

    @Test
    @Attack("E8")
    @Tag("scaled")
    @Tag("nightly")
    void aReplicaCatchesUpWhileTheOthersGoOn() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(4, 4, 500)).cutOff(3, 2_000, 200_000);
            cluster.runUntil(1_000_000);
            assertTrue(cluster.restored(3) > 0, () -> "it was not behind: " + cluster);
            long executed = cluster.executed(0);
            assertTrue(
                    executed - cluster.executed(3) <= TestCluster.SETTINGS.window(),
                    "it stayed behind under load: " + cluster);
            cluster.runOn().settle().holds();
            assertTrue(cluster.executed(0) > executed + TestCluster.SETTINGS.window(), "the load had ended early");
        }
    }

    @Test
    @Attack("L17")
    @Tag("full")
    void aReplicaThatWasAwayForMinutesCatchesUp() {
        TestCluster cluster = new TestCluster(1, new TestCluster.Size(4, 4, 250))
                .cutOff(2, 10_000, MINUTES_MICROS)
                .run();
        assertTrue(cluster.executed(2) < cluster.stable(0), () -> "it was not away: " + cluster);
        cluster.settleAt(MINUTES_MICROS).holds();
    }

    @Test
    @Attack({"L16", "L8"})
    @Tag("full")
    @Tag("scaled")
    void aLeaderInAPartitionThatHealsIsFollowedOrReplaced() {
        TreeSet<Long> regencies = new TreeSet<>();
        for (long at = 1_000; at < 20_000; at += 20_000 / TestCluster.seeds(10)) {
            for (long length : new long[] {3_000, 150_000, 250_000, 700_000}) {
                TestCluster cluster =
                        TestCluster.of(at, 4).cutOff(0, at, at + length).survives();
                regencies.add(cluster.regency(1));
            }
        }
        assertTrue(regencies.contains(0L), "nobody followed it");
        assertTrue(regencies.contains(1L), "nobody replaced it");
    }

    @Test
    @Attack("L16")
    @Tag("scaled")
    void aReplicaThatIsCutOffWhileTheLeaderChangesDoesNotStopTheGroup() {
        for (int away = 1; away <= ShareOfTries.of(3); away++) {
            for (long at = 150_000; at < 260_000; at += 110_000 / TestCluster.seeds(11)) {
                TestCluster cluster = TestCluster.of(at, 4)
                        .behaviors(0, Behavior.SILENT_LEADER)
                        .cutOff(away, at, at + 80_000)
                        .survives();
                assertTrue(cluster.regency(away) >= 1, () -> "the leader is the same: " + cluster);
            }
        }
    }

    @Test
    @Attack("L8")
    @Tag("scaled")
    void aReplicaThatHearsTheVotesBeforeTheProposalFetchesTheBatch() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(4, 1, 5)) // no checkpoint is reached
                    .keepsBack(0, 3, Message.Propose.class::isInstance)
                    .survives();
            assertTrue(cluster.hasFetchedABatch(3), "it was given none that it asked for: " + cluster);
        }
    }

    @Test
    @Attack("L18")
    @Tag("scaled")
    void aLeaderThatWithholdsFromALaggardBlocksNobody() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster.of(seed, 4)
                    .behaviors(0, Behavior.WITHHOLDING)
                    .survives()
                    .misbehaved(Behavior.WITHHOLDING);
            TestCluster.of(seed, 4)
                    .rough()
                    .behaviors(0, Behavior.WITHHOLDING, Behavior.SELECTIVE)
                    .survives()
                    .misbehaved(Behavior.WITHHOLDING, Behavior.SELECTIVE);
        }
    }

    @Test
    @Attack("L16")
    void aNewLeaderFetchesALockedBatchFromTheReplicasThatLockedIt() {
        // Replica 1 receives nothing while the others lock, and the leader crashes before it decides.
        // Two of three WRITEs are left.
        // So only STOPDATAs show the lock to replica 1, which leads the next regency.
        TestCluster cluster = TestCluster.of(5, 4).cutOff(1, 0, 100_000);
        CrashTrigger trigger = cluster.crashAt(0, CrashTrigger.Step.ACCEPT, 0);
        cluster.afterCrash(trigger, Optional.empty()).survives();
        assertTrue(trigger.hasFired());
        assertTrue(cluster.regency(1) >= 1);
        assertTrue(cluster.hasFetchedABatch(1), "it was given none that it asked for: " + cluster);
    }

    @Test
    @Attack("E9")
    @Tag("scaled")
    @Tag("full")
    void aStateOfTheRightDigestUnderAnotherSequenceIsNotRestored() {
        long misplaced = 0;
        for (int seed = 0; seed < TestCluster.seeds(8) || (misplaced == 0 && seed < 8); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4)
                    .rough()
                    .behaviors(2, Behavior.FALSE_STATE)
                    .cutOff(3, 2_000, 2_000_000);
            cluster.run().settleAt(2_000_000).holds();
            assertTrue(cluster.restored(3) > 0, "it was given no state: " + cluster);
            misplaced += cluster.behaviors()
                    .countOfStates(
                            2,
                            message -> message instanceof TransferMessage.NewestCheckpoint newest
                                    && newest.certificate()
                                            .filter(cluster.states()::isMisplaced)
                                            .isPresent());
        }
        assertTrue(misplaced > 0, "no state was offered under another sequence");
    }

    @Test
    @Attack("L22")
    @Tag("full")
    void theLogIsCutAtEachCheckpointHoweverLongItRuns() {
        TestCluster cluster = new TestCluster(1, new TestCluster.Size(4, 4, 250)).survives();
        assertTrue(
                cluster.executed(0) - cluster.stable(0) < TestCluster.SETTINGS.checkpointInterval(),
                cluster.toString());
        assertTrue(cluster.diskBytes(0) < DISK_BYTES_MAX, "its files hold " + cluster.diskBytes(0) + " bytes");
    }

    @Test
    @Attack("S6")
    void aStatusThatClaimsTheEndOfTimeChangesNothing() {
        TestCluster cluster = TestCluster.of(1, 4);
        cluster.at(
                5_000,
                () -> cluster.say(
                        3,
                        new Message.Status(0, Long.MAX_VALUE, true, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE)));
        cluster.at(6_000, () -> cluster.say(3, new Message.Status(0, -1, true, -1, -1, -1)));
        cluster.survives();
        assertEquals(3, cluster.behaviors().count(3, RecoveryScenariosTest::isOfTheEndOfTime));
        assertEquals(100, cluster.executedOperations(0));
    }

    private static boolean isOfTheEndOfTime(Message message) {
        return message instanceof Message.Status status && status.executed() == Long.MAX_VALUE;
    }
}
