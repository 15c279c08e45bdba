package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

/**
 * Groups with standbys, in which only the shipped replicas and clients act on proof. The invariant
 * {@code no-false-conviction} checks each replacement.
 */
@Tag("full")
class ConvictionScenariosTest {
    private static final long HEAL_MICROS = 3_000_000;
    private static final TimeSpan THROUGHOUT = new TimeSpan(0, HEAL_MICROS);

    private static Scenario scenario(int voters, int standbys, long seed, List<Fault> faults) {
        return Scenario.DEFAULT
                .withReplicas(voters + standbys)
                .withSeed(seed)
                .withWorkload("counter")
                .with(TestCluster.SETTINGS)
                .with(new ClientLoad(3, 30, 2, 100_000))
                .healingAt(HEAL_MICROS)
                .with(new FaultPlan(faults))
                .with(Scenario.Deployment.PLAIN.withStandbys(standbys));
    }

    private static SimReport run(Scenario scenario, Observer observer) {
        assertEquals(scenario, Scenario.parse(scenario.toString()));
        SimReport report = Simulation.run(scenario, Workloads.named(scenario.workload()), observer);
        assertEquals(List.of(), report.violations(), scenario::toString);
        return report;
    }

    private static SimReport run(Scenario scenario) {
        return run(scenario, event -> {});
    }

    @ParameterizedTest
    @EnumSource(names = {"EQUIVOCATOR", "RECANTING", "FORGER", "DOUBLE_VOTER", "FALSE_REPLIES", "EVASIVE_REPLIES"})
    @Tag("scaled")
    @Tag("nightly")
    void eachProvableBehaviorEndsInAReplacementWhileClientsWork(Behavior behavior) {
        for (int seed = 0; seed < TestCluster.seeds(2); seed++) {
            Scenario scenario = scenario(4, 1, seed, List.of(new Fault.Byzantine(0, THROUGHOUT, behavior)));
            assertTrue(run(scenario).marks().has(Mark.STANDBY_TOOK_OVER), scenario::toString);
        }
    }

    @Test
    void silenceConvictsNobody() {
        SimReport report = run(scenario(4, 1, 1, List.of(new Fault.Byzantine(0, THROUGHOUT, Behavior.SILENT))));
        assertFalse(report.marks().has(Mark.REPLICA_CONVICTED));
    }

    /** Replica 2 does not hear the restarted standby, and so never dials it. The Byzantine replica does not help either. */
    @Test
    void aStandbyTakesOverOnlyAfterAQuorumHasReachedIt() {
        List<Fault> faults = List.of(
                new Fault.Crash(4, 1, CrashPoint.AT_ONCE),
                new Fault.Restart(4, 100_000, DiskOutcome.SYNCED_PREFIX),
                new Fault.OneWay(THROUGHOUT, List.of(4), List.of(2)),
                new Fault.Byzantine(0, THROUGHOUT, Behavior.FALSE_REPLIES));
        TreeSet<Long> voteMicros = new TreeSet<>();
        run(scenario(4, 1, 1, faults).with(new ClientLoad(1, 60, 1, 100_000)), event -> {
            if (event instanceof Sent sentEvent
                    && sentEvent.from() == 4
                    && sentEvent.message() instanceof SimMessage.Ordering sent
                    && sent.message() instanceof Message.VoteMessage) {
                voteMicros.add(sentEvent.atMicros());
            }
        });
        assertTrue(voteMicros.first() > HEAL_MICROS, () -> "it votes at " + voteMicros.first());
    }

    @Test
    void theSecondStandbyTakesOverWhileTheFirstIsDown() {
        Set<Integer> voters = new TreeSet<>();
        List<Fault> faults = List.of(
                new Fault.Crash(4, 1, CrashPoint.AT_ONCE), new Fault.Byzantine(0, THROUGHOUT, Behavior.FALSE_REPLIES));
        run(scenario(4, 2, 1, faults), event -> {
            if (event instanceof Sent sentEvent
                    && sentEvent.message() instanceof SimMessage.Ordering sent
                    && sent.message() instanceof Message.VoteMessage) {
                voters.add(sentEvent.from());
            }
        });
        assertEquals(Set.of(0, 1, 2, 3, 5), voters);
    }

    /** Neither a REJOIN nor the end of a term brings its turn back. */
    @Test
    void aConvictedReplicaDoesNotLeadAgainHoweverOftenItRejoins() {
        List<Fault> faults =
                new ArrayList<>(List.of(new Fault.Byzantine(0, new TimeSpan(0, 200_000), Behavior.FORGER)));
        for (long at = 1_000_000; at < 9_000_000; at += 1_000_000) {
            faults.add(new Fault.Crash(0, at, CrashPoint.AT_ONCE));
            faults.add(new Fault.Restart(0, at + 1_000, DiskOutcome.LOST_DIRECTORY));
        }
        TreeSet<Long> memberships = new TreeSet<>();
        Set<Integer> leaders = new TreeSet<>();
        run(scenario(4, 0, 1, faults).healingAt(9_000_000).with(new ClientLoad(3, 150, 1, 60_000)), event -> {
            if (event instanceof Sent sentEvent
                    && sentEvent.message() instanceof SimMessage.Ordering sent
                    && sent.message() instanceof Message.Propose proposal) {
                Slot slot = proposal.vote().slot();
                if (slot.membership() > 0) {
                    memberships.add(slot.membership());
                    leaders.add(sentEvent.from());
                }
            }
        });
        assertTrue(memberships.size() > 4, memberships::toString);
        assertEquals(Set.of(1, 2, 3), leaders);
    }
}
