package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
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

    private List<FusionStatus> send(String... values) {
        List<FusionStatus> statuses = new ArrayList<>();
        for (int number = 1; number <= values.length; number++) {
            if (!values[number - 1].equals(LOST)) {
                SensorValue value = SensorValue.of("S" + number, new BigDecimal(values[number - 1]));
                statuses.addAll(rig.client(sensor(number)).call(new SubmitValues(ROOM, List.of(value))));
            }
        }
        return statuses;
    }

    private ClosedRound round(String... values) {
        send(values);
        now = now.plusSeconds(60);
        rig.harness.advanceTo(now.plusSeconds(10));
        return owner.call(new GetLatest(ROOM, 1, Optional.empty())).get(0);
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
    void aPercentageFindsTheSameRelativeErrorAtAnyMagnitude() {
        create(rules(3, 1, "5%"));
        for (int minute = 0; minute < 3; minute++) {
            round("60000", "61000", "84000");
        }
        assertEquals(List.of(2), round("400", "410", "560").watch().alarmed());
    }

    @Test
    void aSensorCannotChooseItsOwnWidthInAChannelWithAHalfWidth() {
        create(rules(3, 1, "2%"));
        long round = rig.config().rules().closeRule().roundAt(now);
        FusionRig.assertAccepted(rig.submit(1, round, 980, 1_020));
        FusionRig.assertBeyondTheLimits(rig.submit(2, round, 979, 1_021));
        assertTrue(rig.submit(3, round, Long.MIN_VALUE, Long.MAX_VALUE).isDone());
    }
}
