package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

/** Replicas that crash in the middle of a broadcast, and restart with any disk outcome. */
class RestartTest {
    private static final int SEEDS = 12;
    private static final int REPLICAS = 4;
    private static final long HEAL_MICROS = 3_000_000;
    private static final LinkPolicy LINKS = new LinkPolicy(100, 1_000, 10_000, 10_000, 0);

    /** The outcomes that lose no sent vote. */
    private static final List<DiskOutcome> HARMLESS = Stream.of(DiskOutcome.values())
            .filter(outcome -> !outcome.forgetsVotes())
            .toList();

    private record Trial(RandomStream random, List<DiskOutcome> outcomes, List<Fault> faults) {
        static Trial of(long seed, List<DiskOutcome> outcomes) {
            List<Fault> faults = new ArrayList<>(List.of(new Fault.Links(TimeSpan.ever(), LINKS)));
            return new Trial(RandomStream.named(seed, "restarts"), outcomes, faults);
        }

        long moment() {
            return random.below((int) HEAL_MICROS);
        }

        void restart(int replicaId, long atMicros, CrashPoint when) {
            faults.add(new Fault.Crash(replicaId, atMicros, when));
            long up = atMicros + 1 + random.exponential(random.pick(List.of(500L, 5_000L, 300_000L)));
            faults.add(new Fault.Restart(replicaId, up, random.pick(outcomes)));
        }

        /** The replicas restart one after the other. */
        Trial restarts(int count) {
            for (int i = 0; i < count; i++) {
                boolean isAtOnce = random.below(2) == 0;
                restart(
                        random.below(REPLICAS),
                        moment(),
                        isAtOnce ? CrashPoint.AT_ONCE : random.pick(CrashPoint.class));
            }
            return this;
        }

        /** All replicas lose power at once. */
        Trial restartsOfAll(int count) {
            for (int i = 0; i < count; i++) {
                long at = moment();
                for (int replicaId = 0; replicaId < REPLICAS; replicaId++) {
                    restart(replicaId, at, CrashPoint.AT_ONCE);
                }
            }
            return this;
        }

        Scenario scenario(long seed) {
            int window = random.pick(List.of(1, 2, 4));
            int interval = window + random.below(4);
            OrderSettings settings = OrderSettings.DEFAULT
                    .withWindow(window, interval)
                    .withDeferralBytesMax(0)
                    .withBatchesUpTo(8, 1 << 20)
                    .withPendingEnvelopesMax(256)
                    .withTimersMicros(250_000, 100_000, 1_000_000);
            return Scenario.DEFAULT
                    .withReplicas(REPLICAS)
                    .withSeed(seed)
                    .withWorkload("counter")
                    .with(settings)
                    .with(new ClientLoad(4, 25, 4, 50_000))
                    .healingAt(HEAL_MICROS)
                    .with(new FaultPlan(faults));
        }
    }

    /**
     * A membership holds one incarnation of each replica, and only that one signs. So two votes in a slot are of one
     * incarnation.
     */
    private static void run(Scenario scenario, Set<Integer> byzantine) {
        VoteRecorder votes = new VoteRecorder();
        SimReport report = Simulation.run(scenario, Workloads.named("counter"), votes);
        assertEquals(List.of(), votes.contradictions(replicaId -> !byzantine.contains(replicaId)), scenario::toString);
        assertEquals(List.of(), report.violations(), scenario::toString);
        assertTrue(votes.membership((REPLICAS - 1) / 2) >= 0, "nobody has voted: " + scenario);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("scaled")
    @Tag("nightly")
    void noIncarnationVotesTwiceAfterAnyDiskOutcome(DiskOutcome outcome) {
        for (long seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            Scenario scenario = Trial.of(seed, List.of(outcome, DiskOutcome.SYNCED_PREFIX))
                    .restarts(8)
                    .restartsOfAll(1)
                    .scenario(seed);
            run(scenario, Set.of());
        }
    }

    @Test
    @Tag("scaled")
    void noIncarnationVotesTwiceWhereAByzantineLeaderWantsItTo() {
        for (long seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            Trial trial = Trial.of(seed, HARMLESS);
            int faulty = (int) (seed % REPLICAS);
            trial.faults().add(new Fault.Byzantine(faulty, TimeSpan.ever(), Behavior.EQUIVOCATOR));
            run(trial.restarts(8).restartsOfAll(1).scenario(seed), Set.of(faulty));
        }
    }

    /**
     * Its membership rests on a decision that no disk holds yet. Had it counted as correct, a second disk could have
     * been lost.
     */
    @Test
    void aReplicaThatRejoinedJustBeforeAPowerLossStillCountsAsAmnesiac() {
        String replay = "v2:4:51:counter:1.1.8.1048576.256.250000.100000.1000000:4.25.4.50000:3000000:within:"
                + "links,0-ever,100,1000,10000,10000,0+crash,2,820531,PROPOSES+restart,2,823094,SYNCED_PREFIX"
                + "+crash,2,2433505+restart,2,2434105,SYNCED_PREFIX+crash,2,2226555+restart,2,2226636,LOST_DIRECTORY"
                + "+crash,0,2179567,WRITES+restart,0,2182615,SYNCED_PREFIX+crash,0,1675802"
                + "+restart,0,1675905,SYNCED_PREFIX+crash,1,2632046,WRITES+restart,1,2633023,SYNCED_PREFIX"
                + "+crash,2,1877340+restart,2,1877820,LOST_DIRECTORY+crash,1,2224970+restart,1,2225132,LOST_DIRECTORY"
                + "+crash,0,2058187+restart,0,2264008,LOST_DIRECTORY+crash,1,2058187+restart,1,2494225,LOST_DIRECTORY"
                + "+crash,2,2058187+restart,2,2326080,SYNCED_PREFIX+crash,3,2058187+restart,3,2058653,SYNCED_PREFIX";
        run(Scenario.parse(replay), Set.of());
    }

    @Test
    @Tag("scaled")
    void aGroupThatIsKilledAsAWholeLosesNoAcknowledgedOperation() {
        for (long seed = 0; seed < TestCluster.seeds(SEEDS); seed++) {
            run(Trial.of(seed, HARMLESS).restartsOfAll(3).scenario(seed), Set.of());
        }
    }

    @Test
    void aReplicaThatCrashesWhileItAdmitsALinkLosesThatMessage() {
        String replay = "v2:5:-464411703944104921:counter:2.4.1.1048576.4.250000.125000.1250000+0.16384.0d16384:4.2"
                + "5.16.500000+instances3:1500000:within.spare1:links,0-ever,0,50,0,10000,1000+pause,3,101608"
                + "-1069968+client,3,102090-543040,FLOODING+crash,1,1104494,ASKS_FOR_STATE+restart,1,1108405,"
                + "SYNCED_PREFIX+crash,1,1109341,ASKS_FOR_STATE+restart,1,1114820,SYNCED_PREFIX+oneway,353637"
                + "-723969,0.1.3.4,0.1.2.3.4+part,73742-908736,0.1.3.4.5/2.6.7.8+part,908736-1265227,0.1.2.3."
                + "5.6/4.7.8+part,1265227-1452662,0.1.2.4/3+part,1452662-2144684,2.4.5.6/0.1.2.3.7.8+part,751"
                + "94-2289516,3.4/0.1.2+links,102575-127242,10000,100,0,500000,0";
        run(Scenario.parse(replay), Set.of());
    }
}
