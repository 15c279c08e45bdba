package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.fusion.service.FusionRig.OWNER;
import static org.kingcobra.fusion.service.FusionRig.ROOM;
import static org.kingcobra.fusion.service.FusionRig.sensor;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.SensorFault;
import org.kingcobra.fusion.service.ChannelSummary.Condition;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.IncludeSensor;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;

/** Sensors S1, S2, ... that send a value in tenths each minute. */
class ValuesTest {
    private static final String LOST = "lost";

    private final FusionRig rig = FusionRig.empty();
    private final Client owner = rig.client(OWNER);
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    private static ChannelRules rules(int sensors, int tau, String halfWidth) {
        return ChannelRules.periodic(
                new ChannelRules.Unit("Cel", 1),
                Duration.ofMinutes(1),
                HalfWidth.parse(halfWidth),
                tau,
                FusionRig.rules(sensors, tau).sensors());
    }

    private void create(ChannelRules rules) {
        rig.harness.advanceTo(now);
        rig.useConfig(owner.call(new CreateChannel(ROOM, rules)));
    }

    private void send(String... values) {
        for (int number = 1; number <= values.length; number++) {
            if (!values[number - 1].equals(LOST)) {
                SensorValue value = SensorValue.of("S" + number, new BigDecimal(values[number - 1]));
                rig.client(sensor(number)).call(new SubmitValues(ROOM, List.of(value)));
            }
        }
    }

    private ClosedRound round(String... values) {
        send(values);
        now = now.plusSeconds(60);
        rig.harness.runTo(now.plusSeconds(10));
        return owner.call(new GetLatest(ROOM, 1, Optional.empty())).get(0);
    }

    @Test
    void theDefaultEstimateLiesBetweenTheHonestReadings() {
        create(rules(3, 1, "22"));
        assertEquals(
                new BigDecimal("519"),
                round("519", "519", "520").value().orElseThrow().estimate());
        assertEquals(
                new BigDecimal("519"),
                round("480", "519", "520").value().orElseThrow().estimate());
    }

    @Test
    void theDefaultEstimateStaysWithinTheBounds() {
        create(rules(4, 1, "1"));
        assertEquals(
                new FusedValue(BigDecimal.ONE, new BigDecimal("0.9"), BigDecimal.ONE),
                round("0", "1.9", "1.9", "10").value().orElseThrow());
    }

    @Test
    void thePublishedEstimatorCanBeSelected() {
        create(rules(3, 1, "22").with(Estimator.BI_MIDPOINT));
        assertEquals(
                new BigDecimal("510.7"),
                round("519", "519", "520").value().orElseThrow().estimate());
    }

    @Test
    void aSignedValueNeedsTheCurrentKeyOfItsSensor() {
        create(rules(3, 1, "0.5"));
        Identity next = rig.replaceKey(sensor(1));
        SensorValue value = SensorValue.of("S1", BigDecimal.TEN).at(now);
        List<SensorValue> both = List.of(
                value.signedBy(sensor(1), owner.groupId(), rig.config()),
                value.signedBy(next, owner.groupId(), rig.config()));
        assertEquals(
                List.of(FusionStatus.SIGNATURE_DOES_NOT_VERIFY, FusionStatus.ACCEPTED),
                owner.call(new SubmitValues(ROOM, both)));
    }

    @Test
    void anOwnerKeepsItsChannelUnderANewKeyAndALaterKeyInRulesStandsForItsClient() {
        create(rules(3, 1, "0.5"));
        Identity next = rig.replaceKey(OWNER);
        rig.client(next).call(new ExcludeSensor(ROOM, "S1"));
        ChannelRules byLaterKey = ChannelRules.periodic(
                new ChannelRules.Unit("Cel", 1),
                Duration.ofMinutes(1),
                HalfWidth.parse("1"),
                0,
                ChannelRules.Sensor.numbered(List.of(next.id())));
        FusionConfig created = rig.client(next).call(new CreateChannel("other", byLaterKey));
        assertEquals(OWNER.id(), created.sensor(0).key());
    }

    @Test
    void aChangedCopyOfTheRulesKeepsAllOtherSettings() {
        ChannelRules plain = rules(3, 1, "0.5");
        ChannelRules.ReadingLimits limits = new ChannelRules.ReadingLimits(0, 100, 2, 50);
        ChannelRules.CloseRule hourly = ChannelRules.CloseRule.every(Duration.ofHours(1));
        HalfWidth half = HalfWidth.parse("2%");
        ChannelRules all = new ChannelRules(
                plain.unit(), plain.sensors(), 1, limits, Estimator.BI_MIDPOINT, hourly, 7, Optional.of(half));

        assertEquals(
                all,
                plain.with(half)
                        .with(limits)
                        .with(Estimator.BI_MIDPOINT)
                        .with(hourly)
                        .from(7));
        assertEquals(
                all,
                plain.from(7)
                        .with(hourly)
                        .with(Estimator.BI_MIDPOINT)
                        .with(limits)
                        .with(half));
        assertEquals(all, all.withValidRange(new BigDecimal("0.09"), new BigDecimal("9.91")), "it rounds outwards");
    }

    @Test
    void theMorningSunAlarmsTwoSensorsInTurnAndEveryRoundHasAValue() {
        create(rules(3, 1, "0.5"));
        for (int minute = 0; minute < 25; minute++) {
            ClosedRound round = round(minute < 10 ? "22" : "20", minute / 10 == 1 ? "22.1" : "20.1", "19.9");
            assertEquals(Outcome.FUSED, round.result().outcome(), "minute " + minute);
        }
        assertEquals(List.of(0, 1), round("20", "20.1", LOST).watch().alarmed());
    }

    @Test
    void theOldAlarmOfARecoveredSensorDoesNotHideABrokenOneFromTheOwner() {
        create(rules(3, 1, "0.5"));
        List<String> named = new ArrayList<>();
        var _ = owner.on(AlarmRaised.class, ROOM, alarm -> named.addAll(alarm.sensors()));
        for (int minute = 0; minute < 8; minute++) {
            round(minute < 4 ? "22" : "20", "20", minute < 4 ? "20" : "85");
        }
        assertEquals(List.of("S1", "S3"), named);
    }

    @Test
    void fogAndACalmAtTheEndsOfTheValidRangeCount() {
        create(rules(3, 1, "3").withValidRange(BigDecimal.ZERO, BigDecimal.valueOf(100)));
        assertEquals(List.of(), round("98", "100", "103").watch().silent());
        assertEquals(List.of(), round("0", "0", "-3").watch().silent());
        assertEquals(List.of(0, 1, 2), round("103.1", "-3.1", "1e30").watch().silent());
    }

    @Test
    void aPercentageWidensTheIntervalWithTheReadingAndIsRoundedUp() {
        create(rules(1, 0, "0.5+2%"));
        assertEquals(new Interval(975, 1_025), ((Fused) round("100").result()).bounds());
        assertEquals(new Interval(-16, -4), ((Fused) round("-1").result()).bounds());
    }

    @Test
    void aValueBelowTheResolutionStaysWithinItsBounds() {
        create(rules(1, 0, "1%"));
        assertEquals(new Interval(0, 1), ((Fused) round("0.04").result()).bounds());
    }

    @Test
    void aPercentageFindsTheSameRelativeErrorAtAnyMagnitude() {
        create(rules(3, 1, "5%"));
        for (int minute = 0; minute < 3; minute++) {
            round("60000", "61000", "84000");
        }
        assertEquals(List.of(2), round("400", "410", "560").watch().alarmed());
    }

    @Test
    void anExcludedSensorIsNeitherFusedNorAwaitedUntilTheOwnerIncludesIt() {
        create(rules(5, 1, "0.5"));
        send("20.4");
        owner.call(new ExcludeSensor(ROOM, "S1"));
        assertTrue(assertThrows(RefusedException.class, () -> send("20.4")).is(FusionStatus.SENSOR_EXCLUDED));
        send(LOST, "20", "20", "20", "35");
        ClosedRound round = owner.call(new GetLatest(ROOM, 1, Optional.empty())).get(0);
        assertEquals(new ClosedRound.Watch(List.of(), List.of(), List.of(), List.of(0), false, false), round.watch());
        assertEquals(
                List.of(new Accused(4, SensorFault.DISJOINT_FROM_REGIONS)),
                round.result().accused());
        assertEquals(rig.published().get(0), owner.call(new GetRound(ROOM, round.round())));
        round();
        owner.call(new IncludeSensor(ROOM, "S1"));
        assertEquals(5, ((Fused) round("20", "20", "20", "20", "20").result()).present());
    }

    @Test
    void anExclusionEndsTheAlarmAndTwoRemainingSensorsMustAgree() {
        create(rules(3, 1, "0.5"));
        for (int minute = 0; minute < 4; minute++) {
            round("20", "20", "35");
        }
        assertEquals(Condition.ACCUSED, summary().condition());
        owner.call(new ExcludeSensor(ROOM, "S3"));
        assertEquals(0, summary().faults().alarmed());
        assertTrue(summary().isDetectionOff());
        assertEquals(Outcome.FUSED, round("20", "20.5").result().outcome());
        assertEquals(Outcome.NO_QUORUM, round("20", "35").result().outcome());
    }

    @Test
    void anExclusionOutlastsNewRulesAndLeavesASensor() {
        create(rules(2, 0, "0.5"));
        owner.call(new ExcludeSensor(ROOM, "S1"));
        assertTrue(rig.execute(OWNER, new ExcludeSensor(ROOM, "S2")).is(FusionStatus.NO_SENSOR_LEFT));
        assertTrue(rig.execute(OWNER, new ReconfigureChannel(ROOM, rules(1, 0, "1")))
                .is(FusionStatus.NO_SENSOR_LEFT));
        assertTrue(rig.execute(OWNER, new ExcludeSensor(ROOM, "S9")).is(FusionStatus.UNKNOWN_SENSOR));
        rig.reconfigure(rules(3, 1, "1"));
        owner.call(new SetHalfWidth(ROOM, HalfWidth.parse("2")));
        assertEquals(List.of(0), round(LOST, "20", "20").watch().excluded());
    }

    @Test
    void aNewHalfWidthEndsTheAlarmsAndLosesNoReading() {
        create(rules(3, 1, "0.5"));
        for (int minute = 0; minute < 4; minute++) {
            round("20", "20", "22");
        }
        send("20");
        owner.call(new SetHalfWidth(ROOM, HalfWidth.parse("10%")));
        assertEquals(0, summary().faults().alarmed());
        ClosedRound round = round(LOST, "20", "22");
        assertEquals(rig.config().epoch(), round.epoch());
        assertEquals(3, ((Fused) round.result()).present());
        assertEquals(List.of(), round.result().accused());
        assertTrue(rig.execute(OWNER, new SetHalfWidth(ROOM, HalfWidth.parse("0.01")))
                .is(FusionStatus.HALF_WIDTH_OUT_OF_RANGE));
    }

    @Test
    void detectionIsOffWhileOneOfSevenSensorsWithATauOfThreeIsSilent() {
        create(rules(7, 3, "0.5"));
        for (int minute = 0; minute < SensorRecord.SILENT_ROUNDS; minute++) {
            assertFalse(summary().isDetectionOff());
            assertTrue(round("20", "20", "20", "20", "20", "85").watch().isDetectionOff());
        }
        assertTrue(summary().isDetectionOff());
        round("20", "20", "20", "20", "20", "85", "20");
        assertFalse(summary().isDetectionOff());
    }

    private ChannelSummary summary() {
        return owner.call(new GetSensors(ROOM)).summary();
    }

    @Test
    void aSensorCannotChooseItsOwnWidthInAChannelWithAHalfWidth() {
        create(rules(3, 1, "2%"));
        long round = rig.config().rules().closeRule().roundAt(now);
        FusionRig.assertAccepted(rig.submit(1, round, 980, 1_020));
        FusionRig.assertBeyondTheLimits(rig.submit(2, round, 979, 1_021));
        assertTrue(rig.submit(3, round, Long.MIN_VALUE, Long.MAX_VALUE).isDone());
    }

    @Test
    void aRevokedSensorCannotSubmitThroughAnotherClient() {
        ServiceHarness group = ServiceHarness.ofParties(List.of("a", "b", "c"), 2, FusionService.MOUNT);
        group.advanceTo(now);
        Client party = group.client("a");
        GroupAuthority authority = new GroupAuthority(party);
        List.of(sensor(1), sensor(2), sensor(3)).forEach(authority::permit);
        FusionConfig config = party.call(new CreateChannel(ROOM, rules(3, 1, "0.5")));
        authority.revoke(sensor(1).id());
        List<SensorValue> both = List.of(
                SensorValue.of("S1", BigDecimal.TEN).at(now).signedBy(sensor(1), party.groupId(), config),
                SensorValue.of("S2", BigDecimal.TEN).at(now).signedBy(sensor(2), party.groupId(), config));
        assertEquals(
                List.of(FusionStatus.SIGNER_REVOKED, FusionStatus.ACCEPTED), party.call(new SubmitValues(ROOM, both)));
    }
}
