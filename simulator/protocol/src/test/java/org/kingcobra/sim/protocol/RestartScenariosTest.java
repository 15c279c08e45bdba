package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/** Replicas, and whole groups, that restart from their disks. */
class RestartScenariosTest {
    private static final int SEEDS = 4;
    private static final long LATER_MICROS = 2_000_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Attack("E3")
    @Tag("nightly")
    void withoutAnyThirdTheOthersStartAndItComesWheneverItWants(int f) {
        int replicas = 3 * f + 1;
        for (int first = 0; first < replicas; first++) {
            TestCluster cluster = TestCluster.of(first, replicas);
            for (int replicaId = first; replicaId < first + f; replicaId++) {
                cluster.startsAt(replicaId % replicas, LATER_MICROS);
            }
            cluster.run();
            assertTrue(cluster.nowMicros() < LATER_MICROS, "they waited for absent replicas: " + cluster);
            cluster.settleAt(LATER_MICROS).holds();
        }
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void aGroupOfTenStartsWithoutAnyThird() {
        withoutAnyThirdTheOthersStartAndItComesWheneverItWants(3);
    }

    @ParameterizedTest
    @EnumSource(
            value = DiskOutcome.class,
            mode = Mode.EXCLUDE,
            names = {"FULL"})
    @Attack("E8")
    @Tag("scaled")
    @Tag("full")
    void oneReplicaAfterTheOtherComesBackWithWhatItsDiskKept(DiskOutcome found) {
        for (int replicaId = 0; replicaId < ShareOfTries.of(4); replicaId++) {
            TestCluster cluster =
                    TestCluster.of(replicaId, 4).crash(replicaId, 10_000).restart(replicaId, 100_000, found);
            cluster.survives();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Attack("E8")
    @Tag("nightly")
    void aThirdThatLostItsDisksRejoinsAndVotesForNothingTwice(int f) {
        for (long at = 1_000; at < 40_000; at += 6_000) {
            TestCluster cluster = TestCluster.of(at, 3 * f + 1);
            for (int replicaId = 0; replicaId < f; replicaId++) {
                cluster.crash(replicaId, at + 500L * replicaId)
                        .restart(replicaId, at + 20_000, DiskOutcome.LOST_DIRECTORY);
            }
            cluster.survives();
            assertTrue(cluster.hasRejoined(0), () -> "not yet a member: " + cluster);
        }
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void aThirdOfAGroupOfTenRejoinsWithoutItsDisks() {
        aThirdThatLostItsDisksRejoinsAndVotesForNothingTwice(3);
    }

    @Test
    @Attack({"E8", "E9"})
    @Tag("scaled")
    void aReplicaThatLostItsDiskTakesNoFalseStateAndSuspectsNoHonestPeer() {
        long behaviors = 0;
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            // Of seven replicas one is Byzantine, and one is amnesiac.
            TestCluster cluster = TestCluster.of(seed, 7).behaviors(seed, Behavior.FALSE_STATE);
            cluster.crash(6, 30_000)
                    .restart(6, 60_000, DiskOutcome.LOST_DIRECTORY)
                    .survives();
            assertTrue(cluster.hasRejoined(6), () -> "not yet a member: " + cluster);
            behaviors += cluster.behaviors(Behavior.FALSE_STATE);
        }
        assertTrue(behaviors > 0, "no faulty replica was asked for a state");
    }

    @Test
    @Attack("L14")
    @Tag("scaled")
    @Tag("nightly")
    void theMembershipChangesAgainAndAgainUnderLoad() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(4, 4, 500)).runUntil(10_000);
            for (int replicaId = 0; replicaId < 4; replicaId++) {
                long at = cluster.nowMicros();
                cluster.crash(replicaId, at + 1_000).restart(replicaId, at + 5_000, DiskOutcome.LOST_DIRECTORY);
                cluster.settleFor(6_000).runUntilRejoined(replicaId, LATER_MICROS);
            }
            assertTrue(cluster.executedOperations(0) < 2_000, "nobody asked any more");
            cluster.runOn().settle().holds();
            assertTrue(cluster.membership(0) >= 4, () -> "membership " + cluster.membership(0));
        }
    }

    @Test
    @Attack("L14")
    @Tag("scaled")
    @Tag("full")
    void theMembershipChangesWhileItsLeaderCrashes() {
        for (long delay = 0; delay < 60_000; delay += 60_000 / TestCluster.seeds(30)) {
            // Of seven replicas one is amnesiac, and one crashes permanently while the first rejoins.
            TestCluster cluster =
                    TestCluster.of(delay, 7).crash(6, 5_000).restart(6, 10_000, DiskOutcome.LOST_DIRECTORY);
            cluster.crash(0, 10_000 + delay).survives();
            assertTrue(cluster.hasRejoined(6), () -> "not yet a member: " + cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("nightly")
    void aWholeGroupThatIsKilledLosesNoAcknowledgedOperation(int f) {
        int replicas = 3 * f + 1;
        for (long at = 1_000; at < 30_000; at += 1_700L * f) {
            TestCluster cluster = TestCluster.of(at, replicas);
            for (int replicaId = 0; replicaId < replicas; replicaId++) {
                DiskOutcome found = replicaId % 2 == 0 ? DiskOutcome.SYNCED_PREFIX : DiskOutcome.TORN;
                cluster.crash(replicaId, at).restart(replicaId, at + 50_000 + 7_000L * replicaId, found);
            }
            cluster.survives();
        }
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void aGroupOfTenThatIsKilledLosesNothing() {
        aWholeGroupThatIsKilledLosesNoAcknowledgedOperation(3);
    }

    @Test
    void acknowledgedOperationsSurviveAKillOfTheIdleGroup() {
        TestCluster cluster = TestCluster.of(1, 4).survives();
        long executed = cluster.executed(0);
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            cluster.crash(replicaId, cluster.nowMicros() + 1)
                    .restart(replicaId, cluster.nowMicros() + 1_000, DiskOutcome.SYNCED_PREFIX);
        }
        cluster.settleFor(1_000_000).holds();
        assertTrue(cluster.executed(3) >= executed, () -> "less than before: " + cluster);
    }

    @Test
    @Attack("L20")
    @Tag("scaled")
    void damageToTheStateOfOneReplicaIsNoticedAndRepairedAndNobodyIsConvicted() {
        for (int replicaId = 0; replicaId < ShareOfTries.of(4); replicaId++) {
            TestCluster cluster =
                    TestCluster.of(replicaId, 4).damage(replicaId, 5_000).survives();
            int other = (replicaId + 1) % 4;
            assertTrue(cluster.states().differences(replicaId, other) > 0, "the damage was none");
            assertTrue(cluster.restored(replicaId) > 0, () -> "it was not repaired: " + cluster);
            assertTrue(cluster.states().areEqual(replicaId, other), () -> "it was repaired badly: " + cluster);
            assertEquals(Set.of(), cluster.accused());
        }
    }

    @Test
    @Attack("L17")
    @Tag("nightly")
    void aReplicaThatStandsStillForMinutesUnderLoadCatchesUp() {
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            long minutes = 300_000_000L;
            TestCluster cluster =
                    new TestCluster(replicaId, new TestCluster.Size(4, 4, 250)).pause(replicaId, 10_000, minutes);
            cluster.run();
            assertTrue(cluster.nowMicros() < minutes, () -> "they waited for it: " + cluster);
            cluster.settleAt(minutes).holds();
        }
    }

    @Test
    @Attack("L5")
    @Tag("scaled")
    void localClocksThatRunWrongByHalfMoveNoLeaderThatIsOfUse() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4);
            for (int replicaId = 0; replicaId < 4; replicaId++) {
                cluster.skew(replicaId, 0, replicaId % 2 == 0 ? 500_000 : -500_000, 3_600_000_000L * replicaId);
            }
            cluster.survives();
            for (int replicaId = 0; replicaId < 4; replicaId++) {
                assertFalse(cluster.hasStopped(replicaId), cluster.toString());
            }
        }
    }

    @Test
    @Attack("L5")
    @Tag("full")
    void aClockThatJumpsAnHourUnderLoadMovesNoOthersLeader() {
        for (int follower = 1; follower < 4; follower++) {
            TestCluster cluster = TestCluster.of(follower, 4)
                    .skew(follower, 10_000, 0, 3_600_000_000L)
                    .survives();
            assertFalse(cluster.hasStopped(0), cluster.toString());
        }
        TestCluster.of(0, 4).skew(0, 10_000, 0, 3_600_000_000L).survives(); // the leader gives way
    }

    @Test
    @Attack("L5")
    @Tag("scaled")
    void aLeaderThatCrashesIsReplacedDespiteSkewedClocks() {
        for (int seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            TestCluster cluster = TestCluster.of(seed, 4).crash(0, 10_000);
            cluster.skew(1, 0, 900_000, 0).skew(2, 5_000, -900_000, 7_000_000).skew(3, 15_000, 0, 86_400_000_000L);
            cluster.survives();
        }
    }

    /**
     * Replica 4 logs a record while it installs a fetched state. The write fails, so its log deletes unused pages.
     */
    @Test
    @Tag("full")
    void aReplicaThatFreesDiskSpaceKeepsTheStateThatItIsInstalling() {
        String replay = "v2:8:-4404870472867863958:counter:4.6.64.1048576.4.500000.250000.2500000+1000.0.1+term1000000"
                + ":4.16.16.2500000:7500000:within.spare4:links,0-ever,500,1000,50000,0,10000+byz,1,0-ever,HOARDER"
                + "+oneway,1892469-2074555,0.1.3,1.2.3+crash,4,3197721+restart,4,3892802,SYNCED_PREFIX"
                + "+disk,4,3892802-3893946,HUNG+disk,4,3893975-4080398,FAILING";

        assertEquals(List.of(), Simulation.run(Scenario.parse(replay)).violations());
    }

    /** Replica 1 has nine heavy batches left to execute when its turn comes. */
    @Test
    void aLaggingReplicaMayLoseItsTurnAsLeader() {
        String replay =
                "v2:4:8418872228176633279:heavy:8.16.2.1048576.4.1000000.500000.5000000+100.0.0+term2000000d65536"
                        + ":5.20.4.62500+instances3:14000000:within:links,0-ever,200,300,0,0,0"
                        + "+client,1,5922339-6410669,VANISHING+client,2,4605200-4605242,PARTIAL";

        assertEquals(List.of(), Simulation.run(Scenario.parse(replay)).violations());
    }

    /** Replica 1 wakes up in a membership whose leader has left the group since. It sees that link close. */
    @Test
    @Tag("full")
    void aReplicaThatSleptThroughTheRemovalOfItsLeaderHasAReasonToLeaveIt() {
        String replay =
                "v2:8:305685955466809604:counter:2.4.2.1048576.4.1000000.500000.5000000+1000.16384.1+ping20833:2"
                        + ".50.16.1500000:9000000:within.spare4:links,0-ever,100,300,0,0,1000+part,6063978-9298676"
                        + ",0.2.3.4.8.9/1.5.6.7+part,9298676-11817273,0.1.2.3.7/4.5.6+skew,5,6068038-6082363,-47776,339795"
                        + "+clog,4410151-4410290,0,1+clog,7069418-7069590,0,2+disk,2,7880188-7882014,FAILING+client,1,4130"
                        + "583-4446988,ABSURD_NUMBERS+disk,6,7176950-8157430,SLOW+pause,0,2254944-2309744+pause,1,4429460-"
                        + "6372485";

        assertEquals(List.of(), Simulation.run(Scenario.parse(replay)).violations());
    }
}
