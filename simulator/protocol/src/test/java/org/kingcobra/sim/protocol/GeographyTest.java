package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

class GeographyTest {
    @Test
    void aLaterRuleOverridesAnEarlierOne() {
        Geography geography = Geography.parse("thin,r1/rtt=200,r2-r1/rtt=30,c/up=5,c1/mbit=0");

        assertEquals(100_000, geography.delayMicros(0, 1, 12));
        assertEquals(40_000, geography.delayMicros(0, 11, 12));
        assertEquals(15_000, geography.delayMicros(1, 2, 12));
        assertEquals(5_000_000, geography.upBitsPerSecond(12, 12));
        assertEquals(20_000_000, geography.downBitsPerSecond(12, 12));
        assertEquals(0, geography.upBitsPerSecond(13, 12));
        assertEquals(200_000, geography.roundTripMicrosMax());
        assertEquals(1_600, geography.transferMicrosMax(1_000));
    }

    @Test
    void aClientHasTheDelaysOfItsSite() {
        Geography geography = Geography.parse("far-replica,c0/site=3");

        assertEquals(0, geography.delayMicros(4, 3, 4));
        assertEquals(100_000, geography.delayMicros(4, 0, 4));
        assertEquals(5_000, geography.delayMicros(5, 0, 4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"mars", "rtt=-1", "rtt=0.5", "thin,", "r0-r1/mbit=3", "r01/rtt=3", "rtt=99999999999"})
    void aMalformedTextIsRefusedWithExamples(String text) {
        var refusal = assertThrows(IllegalArgumentException.class, () -> Geography.parse(text));

        assertTrue(String.valueOf(refusal.getMessage()).contains("rtt=80,mbit=20"));
    }

    @Test
    void aRandomGeographyIsInTheReplayString() {
        Set<Long> roundTrips = new TreeSet<>();
        for (int seed = 0; seed < 100; seed++) {
            Geography geography = Geography.of(Geography.RANDOM, seed, 7);
            Scenario scenario = Simulation.generate(seed, 7, Workloads.named("heavy"), geography);

            assertEquals(
                    geography, Scenario.parse(scenario.toString()).deployment().geography());
            assertTrue(scenario.settings().leaderTimeoutMicros() >= 3 * geography.roundTripMicrosMax());
            roundTrips.add(geography.roundTripMicrosMax());
        }
        assertEquals(0, Collections.min(roundTrips));
        assertEquals(300_000, Collections.max(roundTrips));
    }

    @Test
    @Tag("full")
    void aRunInAGeographyTakesLongerAndCanBeReplayed() {
        Scenario near = Scenario.DEFAULT.with(new ClientLoad(1, 2, 1, 0));
        SimReport far = Simulation.run(near.in(Geography.parse("thin")));

        assertEquals(List.of(), far.violations());
        assertTrue(far.virtualMicros() >= 5 * 40_000);
        assertTrue(Simulation.run(near).virtualMicros() < 5 * 40_000);
        assertEquals(
                far.trace(),
                Simulation.run(Scenario.parse(far.scenario().toString())).trace());
    }
}
