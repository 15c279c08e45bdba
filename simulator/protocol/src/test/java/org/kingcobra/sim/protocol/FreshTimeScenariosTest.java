package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/**
 * Outages of 3 s, where the age limit of agreed time is 0.5 s. The invariant {@code agreed-time} judges each command.
 */
@Tag("scaled")
class FreshTimeScenariosTest {
    private static final String GROUP =
            "v2:4:1:counter:4.8.16.1048576.1024.100000.50000.500000:" + "4.8.1.1500000:5000000:within.clock20000:";

    int seeds() {
        return TestCluster.seeds(2);
    }

    static List<String> behaviors() {
        return ShareOfTries.of(List.of("FALSE_TIME", "DROPS_REQUESTS", "CENSOR"));
    }

    static List<Integer> leaderAndFollower() {
        return ShareOfTries.of(List.of(0, 1));
    }

    private void holds(String faults) {
        for (int seed = 0; seed < seeds(); seed++) {
            Scenario scenario = Scenario.parse(GROUP + faults).withSeed(seed);
            SimReport report = Simulation.run(scenario);
            assertEquals(List.of(), report.violations(), scenario.toString());
            assertTrue(report.marks().has(Mark.TIME_AGREED));
        }
    }

    @Test
    @Tag("full")
    void aCommandSeesAFreshTimeAfterTheQuorumWasLost() {
        holds("crash,2,500000+crash,3,500000+restart,2,3500000,KILLED+restart,3,3500000,KILLED");
    }

    @Test
    @Tag("full")
    void aCommandSeesAFreshTimeAfterTheWholeGroupRestarts() {
        holds("crash,0,500000+crash,1,500000+crash,2,500000+crash,3,500000+restart,0,3500000,KILLED"
                + "+restart,1,3500000,KILLED+restart,2,3500000,KILLED+restart,3,3500000,KILLED");
    }

    @Test
    @Tag("full")
    void aWrongDateOnMoreThanFClocksIsWithheld() {
        String wrong = ",500000-1500000,0," + Fault.Skew.WRONG_DATE_MICROS;
        SimReport report = Simulation.run(Scenario.parse(GROUP + "skew,0" + wrong + "+skew,1" + wrong));
        assertEquals(List.of(), report.violations());
        assertTrue(report.marks().has(Mark.CLOCK_WITHHELD));
    }

    /** A Byzantine leader proposes commands at any time. It gets no readings if it drops requests. */
    @ParameterizedTest
    @MethodSource("behaviors")
    @Tag("full")
    void aFaultyLeaderCannotOrderACommandBeforeTheReadings(String behavior) {
        holds("byz,0,0-ever," + behavior + "+pause,1,300000-3500000+pause,2,300000-3500000+pause,3,300000-3500000");
    }

    /** Every correct replica is needed for each quorum, and their clocks are hours apart. */
    @ParameterizedTest
    @MethodSource("leaderAndFollower")
    @Tag("nightly")
    void clocksThatDifferByHoursDelayNoCommandForGood(int fastest) {
        holds("byz,3,0-ever,SILENT+skew," + fastest + ",1000-2000,0,7200000000+skew,2,1000-2000,0,3600000000");
    }
}
