package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The speed of a healthy group across distance. All times are virtual, so they are the same on every machine. */
class GeographyScenariosTest {
    private static final int LARGE_BYTES = 256 << 10;

    private static DistantRun measured(DistantRun planned) {
        DistantRun run = planned.run();
        System.out.println(run);
        assertEquals(List.of(), run.group.log().violations(), run::toString);
        assertEquals(0, run.failures(), run::toString);
        return run;
    }

    @Test
    @Tag("full")
    void largeCommandsFillAThinLinkWithoutFloodingIt() {
        DistantRun run = measured(DistantRun.bulk("thin", LARGE_BYTES, 8, 20));

        assertTrue(run.payloadMbit() >= 3.5, run::toString);
        assertTrue(run.amplification() <= 3, run::toString);
    }

    @Test
    void oneLargeCommandAtATimeIsQuickAndDeposesNobody() {
        DistantRun run = measured(DistantRun.bulk("thin", LARGE_BYTES, 1, 12));

        assertTrue(DistantRun.millis(run.writeMicros, 50) <= 1_200, run::toString);
        assertEquals(0, run.deposed(), run::toString);
    }

    @Test
    @Tag("full")
    void aFarReplicaDoesNotSlowTheNearOnes() {
        DistantRun run = measured(DistantRun.light("far-replica", 4, 40));

        assertTrue(DistantRun.millis(run.writeMicros, 90) <= 49, run::toString);
    }

    @Test
    @Tag("nightly")
    void aBusyGroupAnswersInNearlyTheFewestDelays() {
        DistantRun run = measured(DistantRun.light("rtt=80", 40, 21));

        assertTrue(DistantRun.millis(run.writeMicros, 90) <= 5.6 * 40, run::toString);
        assertTrue(DistantRun.millis(run.readMicros, 99) <= 3.1 * 40, run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rtt=160", "rtt=300"})
    @Tag("full")
    void distanceDeposesNobody(String geography) {
        assertEquals(0, measured(DistantRun.light(geography, 5, 21)).deposed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rtt=160", "rtt=300"})
    @Tag("nightly")
    @Tag("long")
    void distanceDeposesNobodyInTenMinutes(String geography) {
        assertEquals(0, measured(DistantRun.light(geography, 5, 600)).deposed());
    }
}
