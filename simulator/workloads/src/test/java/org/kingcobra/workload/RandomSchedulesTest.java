package org.kingcobra.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.ClientMisbehaved;
import org.kingcobra.sim.internal.event.SimEvent.CrashInjected;
import org.kingcobra.sim.internal.event.SimEvent.Restarted;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;
import org.kingcobra.testing.ShareOfTries;

class RandomSchedulesTest {
    private static final Set<Mark> BY_AUTHORITY = EnumSet.of(
            Mark.GREW_AND_SHRANK,
            Mark.CONVICTED_REPLICA_REPLACED,
            Mark.KEY_ROTATED,
            Mark.ROTATION_CANCELED,
            Mark.ADDRESS_CORRECTED);
    private static final Set<Mark> BY_UPGRADE = EnumSet.of(
            Mark.VERSION_SWITCHED, Mark.VERSION_ORDERED, Mark.RELEASE_ROLLED_BACK, Mark.STOPPED_WITHOUT_VERSION);
    private static final Set<Mark> BY_RELEASE = EnumSet.range(Mark.RELEASE_SWITCHED, Mark.CRASHED_IN_MIGRATION);
    private static final int RARE_WITHIN = 5_000;

    /**
     * The first seed draws batches of one envelope. The second draws clocks that pass days between two readings. In the
     * third, such clocks are read at different times, and each reading makes the commands in flight miss their deadline.
     */
    @ParameterizedTest
    @CsvSource({"-1720966435334075438, 5", "-3259211009955499865, 4", "9088628248709221340, 4"})
    @Tag("nightly")
    void theClocksOfADistantGroupFitItsCapacityAndItsChannels(long seed, int replicas) {
        Scenario scenario =
                Simulation.generate(seed, replicas, Workloads.named("market"), Geography.of("random", seed, replicas));
        assertEquals(List.of(), Simulation.run(scenario).violations(), scenario::toString);
    }

    @Test
    @Tag("full")
    void equalScenariosGiveEqualReportsAndOthersDoNot() {
        compareReports(4);
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void twentyEqualScenariosGiveEqualReports() {
        compareReports(20);
    }

    private void compareReports(int seeds) {
        for (long seed = 0; seed < seeds; seed++) {
            Scenario scenario = Simulation.generate(seed, 4);
            SimReport first = Simulation.run(scenario);
            SimReport second = Simulation.run(Scenario.parse(scenario.toString()));
            assertEquals(first.trace(), second.trace());
            assertEquals(first.events(), second.events());
            assertNotEquals(
                    first.trace(),
                    Simulation.run(scenario.withSeed(seed + 1_000)).trace());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5, 6, 7, 10})
    @Tag("full")
    void aGroupOfAnySizeSurvivesRandomSchedules(int replicas) {
        survive(replicas, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5, 6, 7, 10})
    @Tag("nightly")
    @Tag("long")
    void aGroupOfAnySizeSurvivesFifteenSchedules(int replicas) {
        survive(replicas, 15);
    }

    private void survive(int replicas, int seeds) {
        for (long seed = 0; seed < seeds; seed++) {
            SimReport report = Simulation.run(Simulation.generate(seed, replicas));
            assertEquals(List.of(), report.violations(), () -> report.scenario().toString());
        }
    }

    @Test
    @Tag("full")
    @Tag("scaled")
    void randomSchedulesViolateNothing() {
        LongStream.range(1_000, 1_000 + ShareOfTries.of(25)).forEach(seed -> {
            Scenario scenario = Simulation.generate(seed, 4);
            assertEquals(List.of(), Simulation.run(scenario).violations(), scenario::toString);
        });
    }

    // the guarantees of the default generator at n = 4 with 100 operations
    @Test
    @Tag("nightly")
    @Tag("long")
    void theGeneratorReachesItsCoverageGoalsInSevenHundredSchedules() {
        reachEverything(700);
    }

    private void reachEverything(int schedules) {
        Marks reached = new Marks();
        Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
        Set<Behavior> behaviors = EnumSet.noneOf(Behavior.class);
        List<Integer> faults = new ArrayList<>();
        int byzantine = 0;
        int pipelined = 0;
        for (long seed = 0; seed < schedules; seed++) {
            Scenario scenario = Simulation.generate(seed, 4);
            SimReport report = Simulation.run(scenario);
            assertEquals(List.of(), report.violations(), scenario::toString);
            report.marks().counts().keySet().forEach(reached::reach);
            kinds.addAll(report.faults().keySet());
            behaviors.addAll(report.behaviors().keySet());
            faults.add((int)
                    report.faults().values().stream().mapToLong(Long::longValue).sum());
            byzantine += hasByzantineReplica(scenario.plan()) ? 1 : 0;
            pipelined += scenario.settings().window() > 1 ? 1 : 0;
        }
        assertEquals(EnumSet.allOf(FaultKind.class), kinds);
        assertEquals(EnumSet.allOf(Behavior.class), behaviors);
        Marks reconfigured = reconfigure(schedules);
        Marks upgraded = upgrade(schedules);
        reached.reach(Mark.STANDBY_TOOK_OVER, takeOvers(schedules));
        accidents(schedules, reached);
        reached.addAll(switchReleases(schedules));
        for (Mark mark : Mark.values()) {
            Marks special = BY_AUTHORITY.contains(mark) ? reconfigured : upgraded;
            boolean isSpecial = BY_AUTHORITY.contains(mark) || BY_UPGRADE.contains(mark);
            assertTrue((isSpecial ? special : reached).count(mark) > 0, () -> "never reached: " + mark);
        }
        Collections.sort(faults);
        assertTrue(faults.get(schedules / 2) >= 10, "median faults " + faults.get(schedules / 2));
        assertTrue(byzantine >= schedules * 3 / 10, "with f Byzantine replicas: " + byzantine);
        assertTrue(pipelined >= schedules / 2, "with W > 1: " + pipelined);
        assertAtLeast(reached, schedules, Mark.LEADER_CHANGED, 30);
        assertAtLeast(reached, schedules, Mark.LEADER_REPLACED, 30);
        assertAtLeast(reached, schedules, Mark.TERM_COMPLETED, 30);
        assertAtLeast(reached, schedules, Mark.STATE_TRANSFERRED, 10);
        assertAtLeast(reached, schedules, Mark.RESTARTED_FROM_DISK, 10);
        assertAtLeast(reached, schedules, Mark.CRASHED_IN_LEADER_CHANGE, 2);
        assertAtLeast(reached, schedules, Mark.CRASHED_NEAR_CHECKPOINT, 2);
    }

    /** Groups grow from four to eight and shrink again. At least eight run, and more until every mark is reached. */
    private static Marks reconfigure(int schedules) {
        Marks reached = new Marks();
        for (long seed = 0;
                seed < 8 || (seed < schedules && BY_AUTHORITY.stream().anyMatch(mark -> reached.count(mark) == 0));
                seed++) {
            String replay =
                    Simulation.reconfiguring(Simulation.generate(seed, 8), 4).toString();
            SimReport report = Simulation.run(Scenario.parse(replay));
            assertEquals(List.of(), report.violations(), replay);
            report.marks().counts().keySet().forEach(reached::reach);
        }
        return reached;
    }

    /** Only accidents with more than f folders give a group several histories. They run until both marks of that are reached. */
    private static void accidents(int schedules, Marks reached) {
        for (long seed = 0;
                seed < schedules
                        && !(reached.has(Mark.FIRST_BOOT_WITHDRAWN) && reached.has(Mark.STOPPED_ON_HISTORY_MISMATCH));
                seed++) {
            SimReport report = Simulation.run(Simulation.generate(seed, 4, "accidents"));
            assertEquals(List.of(), report.violations(), report.scenario()::toString);
            reached.addAll(report.marks());
        }
    }

    /** Groups of four with a standby. At least eight schedules run, and more until a standby has taken over. */
    private static long takeOvers(int schedules) {
        long takeOvers = 0;
        for (long seed = 0; seed < 8 || (seed < schedules && takeOvers == 0); seed++) {
            Scenario generated = Simulation.generate(seed, 5, "counter");
            SimReport report =
                    Simulation.run(generated.with(generated.deployment().withStandbys(1)));
            assertEquals(List.of(), report.violations(), report.scenario()::toString);
            takeOvers += report.marks().count(Mark.STANDBY_TOOK_OVER);
        }
        return takeOvers;
    }

    /** Replicas run mixed versions of their services. At least 20 schedules run, and more until every mark is reached. */
    private static Marks upgrade(int schedules) {
        Marks reached = new Marks();
        for (long seed = 0;
                seed < 20 || (seed < schedules && BY_UPGRADE.stream().anyMatch(mark -> reached.count(mark) == 0));
                seed++) {
            SimReport report = Simulation.run(Simulation.generate(seed, 4, "upgrade"));
            assertEquals(List.of(), report.violations(), report.scenario()::toString);
            report.marks().counts().keySet().forEach(reached::reach);
        }
        return reached;
    }

    @Test
    @Tag("full")
    void aGroupSwitchesReleasesDespiteFaultsAndEveryMistakeOfItsOperator() {
        Marks reached = switchReleases(100);
        BY_RELEASE.forEach(mark -> assertTrue(reached.has(mark), () -> "never reached: " + mark));
    }

    /** Only schedules with f Byzantine replicas run, and each must switch. At least eight run, and more until every mark is reached. */
    private static Marks switchReleases(int schedules) {
        Marks reached = new Marks();
        int ran = 0;
        for (long seed = 0; seed < schedules && (ran < 8 || !BY_RELEASE.stream().allMatch(reached::has)); seed++) {
            Scenario scenario = Simulation.generate(seed, 4, "release");
            if (hasByzantineReplica(scenario.plan())) {
                SimReport report = Simulation.run(scenario);
                assertEquals(List.of(), report.violations(), scenario::toString);
                assertTrue(
                        report.marks().has(Mark.RELEASE_SWITCHED)
                                || report.marks().has(Mark.RELEASE_SWITCHED_FROM_FIRST),
                        scenario::toString);
                report.marks().counts().keySet().forEach(reached::reach);
                ran++;
            }
        }
        return reached;
    }

    private static Set<Object> formsOfFaults() {
        Set<Object> forms = new HashSet<>(EnumSet.allOf(CrashPoint.class));
        forms.addAll(EnumSet.allOf(DiskOutcome.class));
        forms.addAll(EnumSet.allOf(ClientFaultKind.class));
        return forms;
    }

    @Test
    @Tag("full")
    void theGeneratorPlansEveryFormOfAFault() {
        Set<Object> missing = formsOfFaults();
        for (long seed = 0; seed < RARE_WITHIN && !missing.isEmpty(); seed++) {
            for (Fault fault : Simulation.generate(seed, 4).plan().faults()) {
                switch (fault) {
                    case Fault.Crash crash -> missing.remove(crash.when());
                    case Fault.Restart restart -> missing.remove(restart.found());
                    case Fault.ClientFault client -> missing.remove(client.what());
                    default -> {}
                }
            }
        }
        assertEquals(Set.of(), missing);
    }

    /** Some are rare: only schedules are run whose plan names one that has not taken effect yet. */
    @Test
    @Tag("nightly")
    @Tag("long")
    void everyFormOfAFaultTakesEffectInSomeSchedule() {
        Set<Object> missing = formsOfFaults();
        Observer watcher = new Observer() {
            @Override
            public void on(SimEvent event) {
                switch (event) {
                    case CrashInjected injected -> missing.remove(injected.point());
                    case Restarted restarted -> missing.remove(restarted.disk());
                    case ClientMisbehaved misbehaved -> missing.remove(misbehaved.kind());
                    default -> {}
                }
            }
        };
        for (long seed = 0; seed < RARE_WITHIN && !missing.isEmpty(); seed++) {
            Scenario scenario = Simulation.generate(seed, 4);
            String planned = scenario.toString();
            if (missing.stream().anyMatch(form -> planned.contains("," + form))) {
                Simulation.run(scenario, Workloads.named(scenario.workload()), watcher);
            }
        }
        assertEquals(Set.of(), missing);
    }

    private static boolean hasByzantineReplica(FaultPlan plan) {
        return plan.faults().stream()
                .map(Fault::kind)
                .anyMatch(kind -> kind == FaultKind.BYZANTINE || kind == FaultKind.TWINS);
    }

    private static void assertAtLeast(Marks reached, int schedules, Mark mark, int percent) {
        assertTrue(reached.count(mark) >= schedules * percent / 100, mark + ": " + reached.count(mark));
    }

    @Test
    void atMostFReplicasAreFaultyUnlessTheScenarioAllowsMore() {
        String within = "v2:4:77:counter:4.8.16.1048576.1024.200000.50000.500000:2.10.5.20000:2000000:within:"
                + "byz,0,0-ever,SILENT+byz,1,0-ever,SILENT+crash,2,1500+restart,2,9000,LOST_DIRECTORY";
        SimReport kept = Simulation.run(Scenario.parse(within));
        assertEquals(1, kept.faults().get(FaultKind.BYZANTINE));
        assertEquals(List.of(), kept.violations());
        SimReport beyond = Simulation.run(Scenario.parse(within.replace("within", "beyond")));
        assertEquals(2, beyond.faults().get(FaultKind.BYZANTINE));
        assertEquals(LIVENESS, beyond.violations().get(0).invariant(), "three of four are gone");
    }

    /** Tests the checks: with one faulty replica too many, a violation appears within a few schedules. */
    @Test
    @Tag("full")
    void colludersDivideTheOthersOnlyWhereTheyAreMoreThanF() {
        collude(4, 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 7})
    @Tag("nightly")
    @Tag("long")
    void colludersDoTheSameInTwentySchedules(int replicas) {
        collude(replicas, 20);
    }

    private void collude(int replicas, int collusions) {
        int f = new GroupSize(replicas).f();
        int divided = 0;
        for (long seed = 0; seed < collusions; seed++) {
            SimReport within = Simulation.run(collusion(replicas, f).withSeed(seed));
            assertEquals(List.of(), within.violations(), () -> within.scenario().toString());
            assertTrue(within.marks().count(Mark.LEADER_CHANGED) > 0, "leaders who tell two batches are left");
            SimReport beyond = Simulation.run(collusion(replicas, f + 1).withSeed(seed));
            boolean isDivided = beyond.violations().stream().anyMatch(violation -> violation.invariant() == AGREEMENT);
            divided += isDivided ? 1 : 0;
        }
        Scenario divides = collusion(replicas, f + 1);
        assertEquals(
                Simulation.run(divides).violations(), Simulation.run(divides).violations(), "the same words each time");
        assertTrue(divided >= collusions / 2, "agreement broken in " + divided + " of " + collusions);
    }

    /** The first leaders collude; links are calm. */
    private static Scenario collusion(int replicas, int colluders) {
        List<Fault> faults = new ArrayList<>();
        for (int replicaId = 0; replicaId < colluders; replicaId++) {
            faults.add(new Fault.Byzantine(replicaId, TimeSpan.ever(), Behavior.COLLUSION));
        }
        String calm = "v2:" + replicas + ":0:counter:4.8.16.1048576.1024.200000.50000.500000:4.25.5.20000:2000000:";
        return Scenario.parse(calm + (colluders > new GroupSize(replicas).f() ? "beyond" : "within") + ":none")
                .with(new FaultPlan(faults));
    }

    @Test
    void aFaultPlannedAfterTheEndOfFaultsIsSkipped() {
        SimReport report = Simulation.run(Scenario.parse(
                "v2:4:7:counter:4.8.16.1048576.1024.200000.50000.500000:2.50.5.100000:100000:within:crash,2,150000"));
        assertEquals(0, report.faults().size());
        assertTrue(report.virtualMicros() > 150_000);
    }

    /** Client 1 signs a write under the number that its ordered read gets later. */
    @Test
    void aClientThatReusesItsNumbersIsPromisedNothingOfAnOrderedRead() {
        assertEquals(
                List.of(),
                Simulation.run(Scenario.parse(
                                "v2:4:-9059172827634875292:register:2.2.2.3000.16.500000.250000.2500000+5000.16384.0:4.25.4.5909"
                                        + "09:6500000:within:links,0-ever,100,300,10000,100000,0+twins,0,0-ever+oneway,1691792-1707412,0.1"
                                        + ",0.2+clog,1692033-4437631,0,1+clog,1692033-4438598,0,2+clog,1692033-4437325,0,3+oneway,2844585-"
                                        + "2850361,0,0.1.2.3+oneway,1692657-1718714,0.2,2+clog,4683578-4749155,0,1+clog,4683578-4764687,0,"
                                        + "2+clog,4683578-4749329,0,3+links,1709269-1714676,0,30000,100000,100000,100000+oneway,3344911-80"
                                        + "57529,2.3,2+client,2,3845835-4226060,GAPS+client,3,4337833-4367105,FLOODING+client,1,2709433-39"
                                        + "41591,FLOODING+links,2693116-2735403,1000,100,0,500000,0+clog,613852-673648,1,0+clog,613852-709"
                                        + "362,1,2+clog,613852-634434,1,3"))
                        .violations());
    }

    @Test
    @Tag("full")
    void theLogIsKeptUntilTheLastSliceOfASnapshotIsSynced() {
        Scenario scenario = Scenario.parse(
                "v2:4:2581990973015536787:market:4.4.8.400.16.250000.125000.1250000+5000.16384.1:1.100.4.73"
                        + "170:3000000:within.clock300000:links,0-ever,100,300,10000,0,0+byz,0,0-ever,RECANTING+crash"
                        + ",3,2308325+restart,3,2482684,SYNCED_PREFIX+part,2309349-2309780,0.1/2.3+crash,0,2309149,AC"
                        + "CEPTS+restart,0,2905564,KILLED+crash,1,2904161,ACCEPTS+restart,1,3303409,SYNCED_PREFIX+cra"
                        + "sh,2,3299874,ACCEPTS+restart,2,3580957,KILLED+links,2623269-2650571,0,3000,0,100000,10000+"
                        + "crash,3,2809836+restart,3,2826318,KILLED+crash,0,2809836,ACCEPTS+restart,0,2860369,SYNCED_"
                        + "PREFIX");

        assertEquals(List.of(), Simulation.run(scenario).violations());
    }

    /** A run that still waited for that client would never check whether the replicas converge. */
    @Test
    @Tag("full")
    void aRunEndsWhenAClientCrashesWithItsLastOperationUnsent() {
        Scenario scenario = Simulation.generate(13, 4, "market");
        long afterHealMicros = Simulation.run(scenario).virtualMicros() - scenario.healAtMicros();
        assertTrue(afterHealMicros < 256 * scenario.settings().leaderTimeoutMicros(), "it ran until its deadline");
    }
}
