package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.protocol.CrashTrigger.Step;
import org.kingcobra.testing.ShareOfTries;

/**
 * Leaders that crash at each step of the protocol: before any peer has the message, when one has, and when all have.
 */
@Tag("scaled")
class CrashScenariosTest {
    private static final long CUT_OFF_MICROS = 3_000;
    private static final long REUNITED_MICROS = 700_000;

    static Stream<Arguments> stepsAndFaults() {
        List<Arguments> all = new ArrayList<>();
        for (Step step : steps()) {
            for (int f = 1; f <= ShareOfTries.of(3); f++) {
                all.add(Arguments.of(step, f));
            }
        }
        return all.stream();
    }

    @ParameterizedTest
    @MethodSource("stepsAndFaults")
    void leadersThatCrashPermanentlyAtAnyStepAreReplacedOneAfterTheOther(Step step, int f) {
        for (int copies : copies(step, f)) {
            crash(step, f, copies, Optional.empty());
        }
    }

    @ParameterizedTest
    @MethodSource("stepsAndFaults")
    @Tag("nightly")
    void leadersThatCrashAtAnyStepAndComeBackFromDiskGoOn(Step step, int f) {
        for (int copies : copies(step, f)) {
            crash(step, f, copies, Optional.of(DiskOutcome.SYNCED_PREFIX));
        }
    }

    static List<Step> steps() {
        return ShareOfTries.of(List.of(Step.values()));
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aLeaderThatCrashesAtAnyStepAndFindsATornLogGoesOn(Step step) {
        for (int copies : copies(step, 1)) {
            crash(step, 1, copies, Optional.of(DiskOutcome.TORN));
        }
    }

    @ParameterizedTest
    @MethodSource("steps")
    void aLeaderThatCrashesAtAnyStepAndFindsAnEmptyDiskRejoins(Step step) {
        for (int copies : copies(step, 1)) {
            crash(step, 1, copies, Optional.of(DiskOutcome.LOST_DIRECTORY));
        }
    }

    private static List<Integer> copies(Step step, int f) {
        int others = step == Step.STOP_DATA ? 2 * f : 3 * f; // This many STOPDATAs of others are enough.
        List<Integer> all = f == 1 ? List.of(0, 1, others) : List.of(1, others);
        return step.isMessage() ? all : List.of(0);
    }

    /** Crashes f leaders, each in its own regency. If the step needs a leader change, the first is only cut off. */
    private static void crash(Step step, int f, int copies, Optional<DiskOutcome> found) {
        int operations =
                step == Step.CHECKPOINT || step == Step.STABLE ? 32 : 16; // enough for a checkpoint under each leader
        TestCluster cluster = new TestCluster(copies, new TestCluster.Size(3 * f + 1, 4, operations));
        int first = step.isOfLeaderChange() ? 1 : 0;
        if (step.isOfLeaderChange()) {
            cluster.cutOff(0, CUT_OFF_MICROS, REUNITED_MICROS);
        }
        List<CrashTrigger> triggers = new ArrayList<>();
        for (int replicaId = first; replicaId < first + f; replicaId++) {
            CrashTrigger trigger = cluster.crashAt(replicaId, step, copies);
            cluster.afterCrash(trigger, found);
            triggers.add(trigger);
        }
        cluster.run().settleAt(REUNITED_MICROS).holds();
        // A leader that comes back soon may keep its regency.
        List<CrashTrigger> expected = found.isPresent() ? triggers.subList(0, 1) : triggers;
        expected.forEach(
                trigger -> assertTrue(trigger.hasFired(), () -> "no replica reached " + step + ": " + cluster));
    }
}
