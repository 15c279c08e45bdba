package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;
import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;
import static org.kingcobra.sim.protocol.TestCluster.ROUGH;
import static org.kingcobra.sim.protocol.TestCluster.SETTINGS;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.UsageSampled;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.RunLog;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workloads;
import org.kingcobra.testing.ShareOfTries;

/** The ordering protocol under faults of links and crashes, in virtual time. */
class SimGroupTest {
    private Optional<RunChecks> checks = Optional.empty();

    /** It is more than two snapshots and the records after them, and less than all writes together. */
    private static final long DISK_BYTES = 60_000;

    private static final long HOUR_MICROS = 3_600_000_000L;

    static List<Integer> sizes() {
        return ShareOfTries.of(List.of(4, 1, 5, 6, 7, 10));
    }

    @ParameterizedTest
    @MethodSource("sizes")
    @Tag("scaled")
    void aGroupOfAnySizeAnswersItsClients(int replicas) {
        SimGroup group = group(1, replicas);
        assertTrue(group.run(HOUR_MICROS));
        assertEquals(List.of(), violations(group));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 7})
    @Tag("nightly")
    void lossDuplicationReorderingAndCorruptionDelayButDoNotStop(int replicas) {
        long corrupted = 0;
        for (int seed = 0; seed < 20; seed++) {
            SimGroup group = group(seed, replicas);
            group.network().setPolicy(ROUGH);
            assertTrue(group.run(HOUR_MICROS), "seed " + seed + ": " + group);
            assertEquals(List.of(), violations(group), "seed " + seed);
            assertTrue(group.network().lost() > 0 && group.network().duplicated() > 0, "seed " + seed);
            corrupted += group.network().corrupted();
        }
        assertTrue(corrupted >= 20, corrupted + " messages of all seeds");
    }

    static List<Integer> smallSizes() {
        return ShareOfTries.of(List.of(4, 7));
    }

    @ParameterizedTest
    @MethodSource("smallSizes")
    @Tag("scaled")
    @Tag("nightly")
    void aCrashedLeaderIsReplacedWheneverItCrashes(int replicas) {
        for (int seed = 0; seed < TestCluster.seeds(40); seed++) {
            SimGroup group = group(seed, replicas);
            group.network().setPolicy(ROUGH);
            long crashAtMicros = 2_500L * seed;
            group.after(crashAtMicros, () -> group.replica(0).crash());
            assertTrue(group.run(HOUR_MICROS), "seed " + seed + ": " + group);
            assertEquals(List.of(), violations(group), "seed " + seed);
        }
    }

    @Test
    void aStormOfEventsEndsSoonAfterAViolationButNotWithoutOne() {
        SimGroup group = group(1, 4);
        AtomicLong left = new AtomicLong(3 * RunLog.EVENTS_AFTER_VIOLATION_MAX);
        storm(group, left);
        group.settle(1);
        assertEquals(0, left.get());

        group.log().violate(NO_LIBRARY_BUG, 0, "the cause");
        left.set(3 * RunLog.EVENTS_AFTER_VIOLATION_MAX);
        storm(group, left);
        group.settle(HOUR_MICROS);
        group.log().violate(LIVENESS, 0, "only follows from the early end");

        assertEquals(2 * RunLog.EVENTS_AFTER_VIOLATION_MAX, left.get());
        assertEquals(HOUR_MICROS, group.nowMicros());
        assertEquals(
                List.of(NO_LIBRARY_BUG),
                group.log().violations().stream().map(Violation::invariant).toList());
    }

    private static void storm(SimGroup group, AtomicLong left) {
        group.after(0, () -> {
            if (left.decrementAndGet() > 0) {
                storm(group, left);
            }
        });
    }

    @Test
    void aBugThatATimerBringsOutStopsItsReplicaAndNotTheRun() {
        SimGroup group = group(1, 4);
        group.log().observe(event -> {
            if (event instanceof UsageSampled sampled) {
                Invariants.check(sampled.replicaId() != 2, "a slip that shows in replica %s only", sampled.replicaId());
            }
        });
        assertTrue(group.run(HOUR_MICROS));
        List<String> own = violations(group).stream()
                .filter(found -> found.invariant() == NO_LIBRARY_BUG)
                .map(Violation::what)
                .toList();
        assertEquals(List.of("library bug: a slip that shows in replica 2 only"), own);
        assertTrue(group.replica(2).isCrashed());
    }

    /** As in production, the code below a service does not handle the library's own error. */
    @Test
    void anErrorOfAServicesOwnStopsItsReplicaAndNotTheRun() {
        for (Error bug : List.of(new AssertionError("a slip"), new StackOverflowError("a slip"))) {
            SimGroup group = group(1, 4);
            group.log().observe(event -> {
                if (event instanceof UsageSampled sampled && sampled.replicaId() == 2) {
                    throw bug;
                }
            });
            assertTrue(group.run(HOUR_MICROS));
            assertTrue(violations(group).stream().anyMatch(found -> found.what().equals("library bug: " + bug)));
            assertTrue(group.replica(2).isCrashed());
        }
    }

    static List<Durability> durabilities() {
        return ShareOfTries.of(List.of(Durability.DURABLE, Durability.ASYNC, Durability.MEMORY));
    }

    @ParameterizedTest
    @MethodSource("durabilities")
    @Tag("scaled")
    void aDiskThatHoldsOneFullLogNeverRunsOut(Durability durability) {
        for (int seed = 0; seed < TestCluster.seeds(5); seed++) {
            SimGroup.Shape shape = new SimGroup.Shape(
                    4,
                    Workloads.named("counter"),
                    new Size(4, 60, 1),
                    ClientPace.of(0, SETTINGS),
                    SETTINGS,
                    Deployment.PLAIN.with(durability));
            SimGroup group = new SimGroup(seed, shape);
            group.replica(3).disk().setCapacity(DISK_BYTES);
            assertTrue(group.run(HOUR_MICROS));
            group.settle(group.nowMicros() + 60_000_000L);
            assertEquals(group.replica(0).executed(), group.replica(3).executed(), group.toString());
        }
    }

    private SimGroup group(long seed, int replicas) {
        SimGroup group = new SimGroup(
                seed,
                new SimGroup.Shape(
                        replicas,
                        Workloads.named("counter"),
                        new Size(4, 25, 1),
                        ClientPace.of(0, SETTINGS),
                        SETTINGS,
                        Deployment.PLAIN));
        RunChecks watching = new RunChecks(group);
        group.log().observe(watching);
        checks = Optional.of(watching);
        return group;
    }

    private List<Violation> violations(SimGroup group) {
        group.settle(group.nowMicros() + 10_000_000L);
        checks.orElseThrow().end();
        return group.log().violations();
    }
}
