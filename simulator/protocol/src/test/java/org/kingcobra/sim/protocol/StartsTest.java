package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.accidents.FolderAccidents;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.testing.ShareOfTries;

/** Starts as on the network, under false announcements, lying founders and accidents with folders. */
class StartsTest {
    private static final int GROUPS_LEAST = 20;
    private static final int GROUPS_MAX = 400;

    @Test
    @Tag("scaled")
    @Tag("full")
    void randomAccidentsBreakNoRuleOfTheStart() {
        Set<Mark> reached = EnumSet.noneOf(Mark.class);
        for (long seed = 0; seed < ShareOfTries.of(GROUPS_LEAST) || (seed < GROUPS_MAX && reached.size() < 4); seed++) {
            assertEquals(
                    Optional.empty(),
                    FolderAccidents.run(RandomStream.named(seed, "a"), OrderSettings.DEFAULT, reached::add),
                    "seed " + seed);
        }

        assertEquals(
                EnumSet.of(
                        Mark.FIRST_BOOT_WITHDRAWN,
                        Mark.ABSENT_VOTER_AWAITED,
                        Mark.FALSE_START_REFUSED,
                        Mark.STOPPED_ON_HISTORY_MISMATCH),
                reached);
    }

    @Test
    void aReplicaQuarantinesAnOldCopyOfItsFolderAndRejoins() {
        SimReport report = Simulation.run(
                Scenario.parse("v2:4:1:counter:2.4.16.1048576.256.200000.50000.500000:1.40.1.200000:12000000:"
                        + "within.EMPTY:crash,2,6000000+restart,2,6100000,OLD_COPY"));

        assertEquals(List.of(), report.violations());
        assertEquals(1, report.marks().count(Mark.OUTDATED_FOLDER_QUARANTINED));
        assertTrue(report.marks().count(Mark.MEMBERSHIP_CHANGED) > 0);
    }
}
