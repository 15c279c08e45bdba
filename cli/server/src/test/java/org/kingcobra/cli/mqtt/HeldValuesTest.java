package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.fusion.service.ClosedRound;

/** Four thermometers whose values the bridge holds, through the intake and the service. */
class HeldValuesTest {
    private static final int PERIOD_SECONDS = 600;

    private final BridgeRig rig = new BridgeRig(
            ChannelRoutes.parse(List.of("hall=+#v#t"), List.of(), List.of("hall=999h")), 1, "a", "b", "c", "d");
    private long second;

    private String payload(double value) {
        return "{\"v\":" + value + ",\"t\":" + (BridgeRig.START.getEpochSecond() + second) + "}";
    }

    private void report(double value, String... sensors) {
        Stream.of(sensors).forEach(sensor -> rig.send(sensor, payload(value), second));
    }

    /** Returns the last result. */
    private ClosedRound play(int rounds, IntConsumer devices) {
        for (int round = 0; round < rounds; round++) {
            devices.accept(round);
            rig.feed(second);
            second += PERIOD_SECONDS;
        }
        return rig.results.get(rig.results.size() - 1);
    }

    private static void assertAccusedWithoutAlarm(ClosedRound round) {
        assertEquals(3, round.result().accused().get(0).sensor());
        assertEquals(new ClosedRound.Watch(List.of(), List.of(), List.of(), List.of(), false, false), round.watch());
    }

    @Test
    void oneHeldOutlierRaisesNoAlarm() {
        report(25, "d");
        assertAccusedWithoutAlarm(play(8, round -> report(21.5, "a", "b", "c")));
    }

    @Test
    void oldValuesRaiseNoAlarmAgainstASensorThatSeesAChangeFirst() {
        report(21.5, "a", "b", "c");
        assertAccusedWithoutAlarm(play(8, round -> report(25, "d")));
    }

    @Test
    void aRetainedOutlierIsNoNewEvidenceAfterAReconnection() {
        var retained = BridgeRig.message("d", payload(25)).extend().retain(true).build();
        assertAccusedWithoutAlarm(play(8, round -> {
            rig.readingBuffer.forgetHeld();
            BridgeRig.deliver(rig.readingBuffer, retained, BridgeRig.START.plusSeconds(second));
            report(21.5, "a", "b", "c");
        }));
    }

    @Test
    void aStuckSensorIsAlarmedAlthoughNoTwoSensorsReportInOneRound() {
        ClosedRound last = play(20, round -> report(round % 4 == 3 ? 25 : 21.5, Character.toString('a' + round % 4)));
        assertEquals(List.of(3), last.watch().alarmed());
    }

    @Test
    void oneHeldGoodValueEndsNoAlarm() {
        play(4, round -> {
            report(21.5, "a", "b", "c");
            report(25, "d");
        });
        report(21.5, "d");
        assertEquals(
                List.of(3),
                play(115, round -> report(21.5, "a", "b", "c")).watch().alarmed());
    }
}
