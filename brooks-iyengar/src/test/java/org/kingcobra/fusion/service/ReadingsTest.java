package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OUTSIDER;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.assertAccepted;
import static org.kingcobra.fusion.service.FusionRig.assertBeyondTheLimits;
import static org.kingcobra.fusion.service.FusionRig.interval;
import static org.kingcobra.fusion.service.FusionRig.rules;
import static org.kingcobra.fusion.service.FusionRig.sensor;
import static org.kingcobra.fusion.service.FusionRig.statuses;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.SensorRecord.Counts;

class ReadingsTest {
    private final FusionRig rig = FusionRig.of(4, 1);

    private void assertRejectedWithoutTrace(FusionStatus expected, Digest before, Reply reply) {
        assertTrue(reply.is(expected), () -> "expected " + expected + ", got " + reply);
        assertFalse(reply.effective());
        assertEquals(before, rig.root());
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aReadingOfASensorOfTheChannelIsAccepted() {
        Reply reply = rig.submit(1, 0, 27, 67);
        assertTrue(reply.isDone());
        assertEquals(List.of(FusionStatus.ACCEPTED), statuses(reply));
    }

    @Test
    void anExactRetransmissionIsADuplicateAndChangesNothing() {
        rig.submit(1, 0, 27, 67);
        Digest before = rig.root();
        assertTrue(rig.submit(1, 0, 27, 67).is(FusionStatus.DUPLICATE));
        assertEquals(before, rig.root());
        assertEquals(List.of(), rig.accused);
    }

    /** A sensor's program restarts and measures the round again. */
    @Test
    void anotherIntervalForTheSameRoundIsRefusedAndHeldAgainstNobody() {
        rig.submitAll(0, interval(27, 67), interval(28, 68), interval(26, 66), interval(27, 67));
        assertRejectedWithoutTrace(FusionStatus.FIRST_READING_STANDS, rig.root(), rig.submit(1, 0, 30, 70));
        assertEquals(new Interval(27, 67), ((Fused) rig.closed(0)).bounds());
        assertEquals(Counts.compared(false, 1_000), rig.record(1).counts());
        assertEquals(List.of(), rig.evidence(1));
    }

    @Test
    void anotherIntervalWithinOneCommandIsRefusedTooEvenIfTheFirstCompletesTheRound() {
        FusionRig complete = FusionRig.of(rules(1, 0).with(CloseRule.every(Duration.ofSeconds(1))));
        Reply reply = complete.submit(1, new Reading(0, 1, 2), new Reading(0, 1, 3));
        assertEquals(List.of(FusionStatus.ACCEPTED, FusionStatus.FIRST_READING_STANDS), statuses(reply));
        assertEquals(new Interval(1, 2), complete.fused(0).bounds());
        assertEquals(List.of(), complete.accused);
    }

    @ParameterizedTest
    @CsvSource({"5,4", "-1001,0", "0,1001", "0,401", "9223372036854775807,-9223372036854775808"})
    void aReadingBeyondTheLimitsDoesNotCountAndAccusesNobody(long lo, long hi) {
        assertBeyondTheLimits(rig.submit(2, 0, lo, hi));
        rig.submit(1, 0, 10, 20);
        rig.submit(3, 0, 12, 22);
        rig.submit(4, 0, 11, 21);
        assertEquals(3, ((Fused) rig.closed(0)).present());
        assertEquals(1, rig.record(2).counts().refused());
        assertEquals(List.of(), rig.accused);
    }

    @Test
    void aReadingNarrowerThanTheRulesAllowDoesNotCount() {
        FusionRig wide = FusionRig.of(rules(4, 1).with(new ReadingLimits(0, 100, 2, 10)));
        assertAccepted(wide.submit(1, 0, 5, 7));
        assertBeyondTheLimits(wide.submit(2, 0, 5, 6));
        assertTrue(wide.submit(2, 0, 5, 6).is(FusionStatus.DUPLICATE));
        assertTrue(wide.submit(2, 0, 5, 7).is(FusionStatus.FIRST_READING_STANDS));
    }

    @Test
    void nobodySubmitsForAnotherSensor() {
        Digest before = rig.root();
        assertRejectedWithoutTrace(
                FusionStatus.UNKNOWN_SENSOR,
                before,
                rig.execute(OUTSIDER, new SubmitReadings(rig.config(), List.of(new Reading(0, 1, 2)))));
        assertRejectedWithoutTrace(
                FusionStatus.UNKNOWN_SENSOR,
                before,
                rig.execute(OWNER, new SubmitReadings(rig.config(), List.of(new Reading(0, 1, 2)))));
    }

    @Test
    void aReadingForNoChannelIsRejected() {
        FusionConfig elsewhere = FusionConfig.first("nowhere", OWNER.id(), rules(4, 1));
        assertRejectedWithoutTrace(
                FusionStatus.UNKNOWN_CHANNEL,
                rig.root(),
                rig.execute(sensor(1), new SubmitReadings(elsewhere, List.of(new Reading(0, 1, 2)))));
    }

    @Test
    void aReadingSignedUnderOldRulesIsRefusedWithoutEvidence() {
        FusionConfig old = rig.config();
        rig.reconfigure(rules(4, 1));
        assertRejectedWithoutTrace(
                FusionStatus.SIGNED_UNDER_OTHER_RULES,
                rig.root(),
                rig.execute(sensor(1), new SubmitReadings(old, List.of(new Reading(0, 5, 4)))));
    }

    @Test
    void aReadingForAClosedRoundIsRejectedWithoutEvidence() {
        rig.submit(1, 0, 27, 67);
        rig.close(0L);
        assertRejectedWithoutTrace(FusionStatus.ROUND_CLOSED, rig.root(), rig.submit(1, 0, 5, 4));
    }

    @Test
    void aReadingForANegativeRoundIsRejected() {
        assertRejectedWithoutTrace(FusionStatus.ROUND_CLOSED, rig.root(), rig.submit(1, -1, 1, 2));
    }

    @Test
    void openRoundsAreBounded() {
        int open = FusionLimits.openRoundsMax(4);
        assertAccepted(rig.submit(1, open - 1, 1, 2));
        assertRejectedWithoutTrace(FusionStatus.ROUND_TOO_FAR_AHEAD, rig.root(), rig.submit(1, open, 1, 2));
        assertRejectedWithoutTrace(FusionStatus.ROUND_TOO_FAR_AHEAD, rig.root(), rig.submit(1, Long.MAX_VALUE, 1, 2));
        rig.close(0L);
        assertAccepted(rig.submit(1, open, 1, 2));
    }

    @Test
    void manySensorsLeaveFewOpenRounds() {
        assertEquals(FusionLimits.OPEN_ROUNDS_MAX, FusionLimits.openRoundsMax(1));
        assertEquals(81, FusionLimits.openRoundsMax(50));
        assertEquals(4, FusionLimits.openRoundsMax(FusionLimits.SENSORS_PER_CHANNEL_MAX));
    }

    @Test
    void manyReadingsInOneCommandAreJudgedIndependently() {
        rig.submit(1, 3, 10, 20);
        rig.close(0L);
        Reply reply = rig.submit(
                1,
                new Reading(0, 1, 2),
                new Reading(1, 1, 2),
                new Reading(1, 1, 2),
                new Reading(2, 2, 1),
                new Reading(3, 10, 21),
                new Reading(1_000_000, 1, 2));
        assertEquals(
                List.of(
                        FusionStatus.ROUND_CLOSED,
                        FusionStatus.ACCEPTED,
                        FusionStatus.DUPLICATE,
                        FusionStatus.BEYOND_THE_LIMITS,
                        FusionStatus.FIRST_READING_STANDS,
                        FusionStatus.ROUND_TOO_FAR_AHEAD),
                statuses(reply));
        assertTrue(reply.effective());
    }

    @Test
    void aCommandWhoseReadingsAreAllRejectedHasNoEffect() {
        rig.close(0L, 1L);
        Reply reply = rig.submit(1, new Reading(0, 1, 2), new Reading(9_999, 1, 2), new Reading(1, 1, 2));
        assertFalse(reply.effective());
        assertTrue(reply.is(FusionStatus.ROUND_TOO_FAR_AHEAD)); // The gravest status wins.
    }

    @Test
    void readingsInOneCommandAreBounded() {
        List<Reading> many =
                new ArrayList<>(Collections.nCopies(FusionRequests.ROUNDS_PER_COMMAND_MAX, new Reading(0, 1, 2)));
        assertEquals(
                FusionRequests.ROUNDS_PER_COMMAND_MAX,
                statuses(rig.execute(sensor(1), new SubmitReadings(rig.config(), many)))
                        .size());
        many.add(new Reading(0, 1, 2));
        assertThrows(IllegalArgumentException.class, () -> new SubmitReadings(rig.config(), many));
        assertThrows(IllegalArgumentException.class, () -> new SubmitReadings(rig.config(), List.of()));
    }

    @Test
    void aSubmissionIsTestedInTheDocumentedOrder() {
        // unknown channel before unknown sensor before other rules
        FusionConfig nowhere = FusionConfig.first("nowhere", OWNER.id(), rules(3, 1));
        FusionConfig otherRules = FusionConfig.first(FusionRig.ROOM, OWNER.id(), rules(3, 1));
        List<Reading> bad = List.of(new Reading(-1, 2, 1));
        assertTrue(rig.execute(OUTSIDER, new SubmitReadings(nowhere, bad)).is(FusionStatus.UNKNOWN_CHANNEL));
        assertTrue(rig.execute(OUTSIDER, new SubmitReadings(otherRules, bad)).is(FusionStatus.UNKNOWN_SENSOR));
        assertTrue(
                rig.execute(sensor(1), new SubmitReadings(otherRules, bad)).is(FusionStatus.SIGNED_UNDER_OTHER_RULES));
        assertTrue(rig.execute(sensor(1), new SubmitReadings(rig.config(), bad)).is(FusionStatus.ROUND_CLOSED));
    }
}
