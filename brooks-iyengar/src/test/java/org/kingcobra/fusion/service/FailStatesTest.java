package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.assertAccepted;
import static org.kingcobra.fusion.service.FusionRig.assertClosed;
import static org.kingcobra.fusion.service.FusionRig.configOf;
import static org.kingcobra.fusion.service.FusionRig.interval;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionResult.NoQuorum;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.SensorFault;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CloseRounds;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.SensorRecord.Counts;

/** The edge cases of a channel. {@link ChannelsTest} covers refused configurations. */
class FailStatesTest {

    @Test
    void tauOfZero() {
        FusionRig rig = FusionRig.of(2, 0);
        rig.submitAll(0, interval(0, 10), interval(5, 15));
        rig.submitAll(1, interval(0, 10), interval(11, 15));
        assertEquals(new Interval(5, 10), ((Fused) rig.closed(0)).bounds());
        assertEquals(new NoQuorum(1, 2, 2, 1), rig.closed(1));
    }

    @Test
    void theLargestValuesOverflowNothing() {
        for (Estimator estimator : Estimator.values()) {
            FusionRig rig = FusionRig.of(rules(4, 1).with(ReadingLimits.ANY).with(estimator));
            long end = Interval.LIMIT;
            rig.submitAll(0, interval(-end, end), interval(-end, end), interval(end, end), interval(-end, -end));
            rig.submitAll(1, interval(end, end), interval(end, end), interval(end, end), interval(-end, -end));
            assertClosed(rig.close(0L, 1L));
            assertEquals(new Interval(-end, end), rig.fused(0).bounds());
            assertEquals(new Interval(end, end), rig.fused(1).bounds());
        }
    }

    @Test
    void aReconfigurationInMidRoundDropsTheReadingsAndBlamesNobody() {
        FusionRig rig = FusionRig.of(4, 1);
        rig.submitAll(0, interval(10, 20), interval(12, 22), interval(11, 21));
        rig.reconfigure(rules(3, 1));
        assertEquals(Counts.NONE, rig.record(1).counts());
        // The round continues under the new rules, and all sensors sign again.
        rig.submitAll(0, interval(110, 120), interval(112, 122), interval(111, 121));
        Fused fused = (Fused) rig.closed(0);
        assertEquals(new Interval(111, 121), fused.bounds());
        assertEquals(List.of(), rig.accused);
        assertEquals(2, rig.service().round(ROOM, 0).orElseThrow().epoch());
    }

    @Test
    void anEpochThatComesAndGoesLeavesNothingOpen() {
        FusionRig rig = FusionRig.of(4, 1);
        FusionRig untouched = FusionRig.of(4, 1);
        rig.submitAll(0, interval(10, 20), interval(12, 22));
        rig.submitAll(5, interval(10, 20));
        rig.reconfigure(rules(4, 1));
        untouched.reconfigure(rules(4, 1));
        assertEquals(untouched.root(), rig.root());
    }

    @Test
    void aSensorThatMovesInTheListKeepsItsRecordAndOneThatLeavesTakesItAlong() {
        FusionRig rig = FusionRig.of(3, 1);
        rig.submitAll(0, interval(5, 6));
        rig.close(0L);
        ChannelRules old = rules(3, 1);
        List<Sensor> swapped =
                new ArrayList<>(List.of(old.sensors().get(2), old.sensors().get(0)));
        rig.reconfigure(new ChannelRules(
                old.unit(), swapped, 0, old.limits(), old.estimator(), old.closeRule(), old.firstRound()));
        assertEquals(1, rig.record(3).counts().omitted());
        assertEquals(SensorRecord.NEW, rig.record(2));
        rig.execute(sensor(3), new SubmitReadings(rig.config(), List.of(new Reading(1, 5, 6))));
        rig.submit(1, 1, 5, 6);
        assertEquals(2, ((Fused) rig.closed(1)).present());
    }

    @Test
    void aReconfigurationSkipsRoundsForEver() {
        FusionRig rig = FusionRig.of(1, 0);
        rig.submit(1, 0, 1, 2);
        rig.reconfigure(rules(1, 0).from(1_000_000));
        assertTrue(rig.submit(1, 999_999, 1, 2).is(FusionStatus.ROUND_CLOSED));
        assertAccepted(rig.submit(1, 1_000_000, 1, 2));
        rig.reconfigure(rules(1, 0));
        assertTrue(rig.submit(1, 0, 1, 2).is(FusionStatus.ROUND_CLOSED));
        assertEquals(Optional.empty(), rig.service().round(ROOM, 0));
    }

    @Test
    void aReconfigurationStopsTheDeadlinesOfTheOldEpoch() {
        ChannelRules rules = rules(2, 0).with(CloseRule.every(Duration.ofSeconds(1)));
        FusionRig rig = FusionRig.of(rules);
        assertAccepted(rig.submit(1, 0, 1, 2));
        rig.reconfigure(rules);
        rig.harness.advance(Duration.ofMinutes(1));
        assertEquals(Optional.empty(), rig.service().round(ROOM, 0));
    }

    @Test
    void moreThanTauFaultySensorsNeverCrashAReplica() {
        // Two faulty sensors collude and frame the honest one, which is
        // why an accusation is no proof
        FusionRig rig = FusionRig.of(3, 1);
        rig.submitAll(0, interval(0, 2), interval(3, 5), interval(4, 6));
        Fused fused = (Fused) rig.closed(0);
        assertEquals(new Interval(4, 5), fused.bounds());
        assertEquals(List.of(new Accused(0, SensorFault.DISJOINT_FROM_REGIONS)), fused.accused());
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void twoChannelsDoNotMix() {
        FusionRig rig = FusionRig.of(1, 0);
        Digest before = rig.root();
        FusionConfig other = configOf(rig.execute(FusionRig.OWNER, new CreateChannel("attic", rules(1, 0))));
        rig.submit(1, 0, 1, 2);
        assertAccepted(rig.execute(sensor(1), new SubmitReadings(other, List.of(new Reading(0, 7, 8)))));
        rig.execute(FusionRig.OWNER, new CloseRounds("attic", List.of(0L)));
        assertEquals(Optional.empty(), rig.service().round(ROOM, 0));
        assertEquals(new Interval(1, 2), ((Fused) rig.closed(0)).bounds());
        assertTrue(!before.equals(rig.root()));
    }
}
