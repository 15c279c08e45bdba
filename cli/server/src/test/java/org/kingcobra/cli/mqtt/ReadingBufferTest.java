package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.cli.UsageException;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;

class ReadingBufferTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

    private final List<String> log = new ArrayList<>();

    private static FusionConfig config(long epoch, String... names) {
        ClientId bridge = Identities.wellKnown("bridge").id();
        List<Sensor> sensors = Stream.of(names)
                .map(name -> new Sensor(bridge, name, /* bridged= */ true))
                .toList();
        return new FusionConfig(
                "hall",
                bridge,
                epoch,
                ChannelRules.periodic(
                        new ChannelRules.Unit("Cel", 2), Duration.ofSeconds(1), BigDecimal.ONE, 0, sensors));
    }

    private ReadingBuffer readingBuffer(String route, String... holds) {
        return new ReadingBuffer(
                ChannelRoutes.parse(List.of(route), List.of(), List.of(holds)).get(0), config(1, "a", "b"), log::add);
    }

    private static void receive(ReadingBuffer readingBuffer, String topic, String payload) {
        BridgeRig.deliver(readingBuffer, BridgeRig.message(topic, payload), NOW);
    }

    private static void receiveRetained(ReadingBuffer readingBuffer, String topic, String payload) {
        BridgeRig.deliver(
                readingBuffer,
                BridgeRig.message(topic, payload).extend().retain(true).build(),
                NOW);
    }

    private static String takenAfter(ReadingBuffer readingBuffer, long seconds) {
        readingBuffer.repeatHeld(NOW.plusSeconds(seconds));
        return taken(readingBuffer);
    }

    /** Each waiting value, with its milliseconds from now. */
    private static String taken(ReadingBuffer readingBuffer) {
        return readingBuffer.take().stream()
                .map(value -> value.value().toPlainString() + "@"
                        + Duration.between(NOW, value.time().orElseThrow()).toMillis())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''      | ' -21.50 '                                                             | -21.50@0
            ''      | 2.15e1                                                                 | 21.5@0
            ''      | {"value":"21.5","unit":"Cel","time":1799999999.25,"x":[{}],"y":null}   | 21.5@-750
            ''      | {"value":21.5,"time":"2027-01-15T09:00:01+01:00"}                      | 21.5@1000
            '#AM.T' | {"T":1,"AM":{"H":50,"T":21.5}}                                         | 21.5@0
            ''      | [{"bn":"a","bv":48,"bt":1.8e9,"v":0.25},{"t":-2,"v":1}]                | 49@-2000 48.25@0
            ''      | [{"bt":-3,"bv":5},{"n":"a","v":1},{"bv":0,"n":"a","t":1,"v":2}]        | 6@-3000 2@-2000
            '#:t'   | [{"bn":"a:","bu":"%RH","n":"h","v":50},{"n":"t","u":"Cel","v":21.5}]   | 21.5@0
            '#temp' | [{"bn":"dev7","n":"cpu_temp","v":70},{"n":"temp","v":21.5}]            | 21.5@0
            '#1'    | [{"n":"probe/11","v":70},{"n":"probe/1","v":21.5}]                     | 21.5@0
            '#a:t'  | [{"bn":"sauna:","n":"t","v":70},{"bn":"a:","n":"t","v":21.5}]          | 21.5@0
            """)
    void aPayloadGivesItsValuesAndTheirTimes(String field, String payload, String expected) {
        ReadingBuffer readingBuffer = readingBuffer("hall=tele/+/SENSOR" + field);
        receive(readingBuffer, "tele/a/SENSOR", payload);
        assertEquals(expected, taken(readingBuffer), log::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BAD_PAYLOAD | ''
            BAD_PAYLOAD | nan
            BAD_PAYLOAD | 21,5
            BAD_PAYLOAD | 1e999999999
            BAD_PAYLOAD | {"value":
            BAD_PAYLOAD | {"value":null}
            BAD_PAYLOAD | {"value":1,"value":2}
            BAD_PAYLOAD | {"value":1} 2
            BAD_PAYLOAD | {"value":1,"time":1800000000000}
            BAD_PAYLOAD | {"value":1,"time":1e99}
            BAD_PAYLOAD | {"value":1,"time":"2027-01-15T08:00:00"}
            BAD_PAYLOAD | {"value":1,"time":1800000000,"signature":"AAAA"}
            BAD_PAYLOAD | [
            BAD_PAYLOAD | [1]
            BAD_PAYLOAD | [{"n":"a","vs":"warm"}]
            BAD_PAYLOAD | [{"n":"t","v":1},{"n":"h","v":2}]
            BAD_PAYLOAD | [{"n":"t","v":1,"scale_":2}]
            BAD_PAYLOAD | [{"n":"t","v":1,"bver":26}]
            OTHER_UNIT  | [{"bu":"K"},{"n":"t","v":294}]
            OTHER_UNIT  | {"value":70,"unit":"F"}
            """)
    void aBadMessageIsCountedAndLoggedOnceAndTheNextOneCounts(String reason, String payload) {
        ReadingBuffer readingBuffer = readingBuffer("hall");
        Stream.of(payload, payload, "20").forEach(each -> receive(readingBuffer, "sensors/hall/a", each));
        assertTrue(
                readingBuffer.report(NOW).endsWith("\"waiting\":1,\"" + reason + "\":2}"), readingBuffer.report(NOW));
        assertLinesMatch(List.of("channel hall drops a reading as " + reason + ".*"), log);
        assertEquals("20@0", taken(readingBuffer));
    }

    @Test
    void aFloodOfOneSensorDisplacesOnlyItsOwnValues() {
        ReadingBuffer readingBuffer = readingBuffer("hall");
        receive(readingBuffer, "sensors/hall/b", "20");
        IntStream.range(0, 300)
                .forEach(second -> receive(readingBuffer, "sensors/hall/a", "[{\"v\":1,\"t\":" + second + "}]"));
        assertTrue(readingBuffer.report(NOW).endsWith("\"waiting\":13,\"OVERFLOW\":288}"), readingBuffer.report(NOW));
        assertEquals("b", readingBuffer.take().get(0).sensor());
    }

    @Test
    void aValueDoesNotWaitBehindAnotherSensorsFloodOfSignedValues() throws UsageException, InterruptedException {
        ServiceHarness group = ServiceHarness.with(FusionService.MOUNT);
        group.advanceTo(NOW);
        Client client = group.client(Identities.wellKnown("bridge"));
        ChannelRules.CloseRule longGrace = new ChannelRules.CloseRule(Duration.ofSeconds(1), Duration.ofMinutes(4));
        client.call(new CreateChannel("hall", config(1, "a", "b").rules().with(longGrace)));
        ChannelRoutes routes =
                ChannelRoutes.parse(List.of("hall=+"), List.of(), List.of()).get(0);
        List<Long> batches = new ArrayList<>();
        ChannelBridge bridge = new ChannelBridge(routes, client, () -> NOW, line -> batches.add(group.sequence()));
        for (int second = 0; second < 200; second++) {
            String signed = "{\"value\":1,\"time\":" + second + ",\"signature\":\"" + "A".repeat(86) + "\"}";
            receive(bridge.readingBuffer(), "a", signed);
        }
        receive(bridge.readingBuffer(), "b", "1e99"); // It is out of range, so its answer is logged.
        long first = group.sequence() + 1;
        batches.clear();

        bridge.feed();

        assertEquals(List.of(first, first), batches, "the first command has values of both sensors");
        String counts = bridge.counts().json();
        assertTrue(counts.endsWith("\"waiting\":0,\"BEYOND_THE_LIMITS\":1,\"ROUND_CLOSED\":200}"), counts);
    }

    @Test
    void valuesThatArriveDuringAnOutageOfTheGroupCountAfterIt() throws UsageException, InterruptedException {
        ServiceHarness group = ServiceHarness.with(FusionService.MOUNT);
        group.advanceTo(NOW);
        Client client = group.client(Identities.wellKnown("bridge"));
        client.call(new CreateChannel("hall", config(1, "a").rules()));
        ChannelRoutes routes =
                ChannelRoutes.parse(List.of("hall=+"), List.of(), List.of()).get(0);
        ChannelBridge bridge = new ChannelBridge(routes, client, group::agreedTime, log::add);
        for (int second = 0; second < 60; second++) {
            Instant time = NOW.plusSeconds(second);
            bridge.readingBuffer().add(SensorValue.of("a", BigDecimal.ONE).at(time), time);
        }
        group.advanceTo(NOW.plusSeconds(60));

        bridge.feed();

        String counts = bridge.counts().json();
        assertTrue(counts.endsWith("\"waiting\":0,\"ACCEPTED\":60}"), counts);
    }

    @Test
    void newRulesAddAndRemoveSensors() {
        ReadingBuffer readingBuffer = readingBuffer("hall=+");
        Stream.of("a", "b", "c").forEach(sensor -> receive(readingBuffer, sensor, "1"));
        readingBuffer.update(config(2, "b", "c"), NOW);
        receive(readingBuffer, "c", "2");
        assertEquals("1@0 2@0", taken(readingBuffer));
        assertTrue(readingBuffer.report(NOW).endsWith("\"UNKNOWN_SENSOR\":2}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "hall=a/b", "hall=a+", "hall=+/#", "hall=$share/x/+", "hall#v#t#us"})
    void aFilterNeedsALevelForTheSensor(String route) {
        assertThrows(IllegalArgumentException.class, () -> readingBuffer(route));
    }

    @ParameterizedTest
    @CsvSource({
        "hall/a=y, hall=1s, repeats",
        "hall/b=x, hall=1s, twice",
        "b=y, hall=1s, CHANNEL/SENSOR",
        "hall/b=y, hal=1s, no bridged",
        "hall/b=y, hall=1, an age"
    })
    void aWrongSensorOrHoldIsRefused(String sensor, String hold, String reason) {
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> ChannelRoutes.parse(List.of(), List.of("hall/a=x", sensor), List.of(hold)))
                .toString();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hall=+#t    | [{"bn":"/3303/0/","n":"5700","v":21.5}] | "/3303/0/5700"
            hall=+      | [{"n":"t","v":1},{"n":"h","v":2}]       | "h", "t"
            hall=+#t    | {"id":"x","air":[{"t":1}]}              | ["/air/0/t"]
            hall=+#t#at | {"t":1,"seen":1800000000}               | "/seen"
            hall=+#t#at | {"t":1,"at":1800000000000}              | #TIME#ms
            hall=+#t#at | 21.5                                    | with a time
            """)
    void theLogSaysWhatARouteCanName(String route, String payload, String advice) {
        ReadingBuffer readingBuffer = readingBuffer(route);
        receive(readingBuffer, "a", payload);
        assertEquals("", taken(readingBuffer));
        assertTrue(log.toString().contains(advice), log::toString);
    }

    @Test
    void theNewestValueIsHeldOnceInEachRoundUpToItsAge() {
        ReadingBuffer readingBuffer = readingBuffer("hall=+", "hall=720h", "hall/b=1s");
        receive(readingBuffer, "a", "1");
        receive(readingBuffer, "a", "2");
        receive(readingBuffer, "b", "3");
        assertEquals("1@0 3@0", takenAfter(readingBuffer, 0));
        assertEquals("2@1000 3@1000", takenAfter(readingBuffer, 1));
        assertEquals("", takenAfter(readingBuffer, 1));
        assertEquals("2@2592000000", takenAfter(readingBuffer, 2_592_000));
        assertEquals("", takenAfter(readingBuffer, 2_592_001));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nan                           | ''
            {"value":null}                | ''
            {"battery":80}                | ''
            {"value":2,"unit":"F"}        | 1@1000
            {"value":2,"time":1799999999} | 1@1000
            {"value":2,"time":1800001800} | 1@1000
            """)
    void aFailedMeasurementEndsAHoldAndAnInvalidValueDoesNotReplaceIt(String payload, String expected) {
        ReadingBuffer readingBuffer = readingBuffer("hall=+", "hall=1h");
        receive(readingBuffer, "a", "1");
        receive(readingBuffer, "a", payload);
        readingBuffer.take();
        assertEquals(expected, takenAfter(readingBuffer, 1));
    }

    @Test
    void aRetainedValueCountsOnlyWithItsOwnTimeAndAgesFromThen() {
        ReadingBuffer timed = readingBuffer("hall=+#v#t#ms", "hall=10s");
        ReadingBuffer untimed = readingBuffer("hall=+#v", "hall=10s");
        Stream.of(timed, untimed)
                .forEach(readingBuffer -> receiveRetained(readingBuffer, "a", "{\"v\":1,\"t\":1799999991000}"));
        assertEquals("", takenAfter(untimed, 1));
        assertEquals("1@-9000 1@1000", takenAfter(timed, 1));
        assertEquals("", takenAfter(timed, 2));
    }

    @Test
    void aSilentSensorIsLoggedOnceAndOnlyAFreshMessageEndsThat() {
        ReadingBuffer readingBuffer = readingBuffer("hall=z/+", "hall/b=1h");
        readingBuffer.advance(Duration.ofSeconds(13));
        receiveRetained(readingBuffer, "z/a", "1");
        readingBuffer.advance(Duration.ofSeconds(1));
        readingBuffer.advance(Duration.ofSeconds(1));
        receive(readingBuffer, "z/a", "1");
        readingBuffer.advance(Duration.ofSeconds(1));
        assertLinesMatch(
                List.of(".*RETAINED.*", "no message arrives on z/a: .*hall/a.*", "messages arrive on z/a again"), log);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Value      | {"Status":{"Code":2156658688,"Symbol":"BadSensorFailure"}} | ''     | BAD_STATUS
            Value      | {"Value":2,"Status":{"Code":2156658688}}                   | ''     | BAD_STATUS
            Value      | {"Value":2,"StatusCode":{"Symbol":"UncertainSubNormal"}}   | ''     | BAD_STATUS
            Value.Body | {"Value":{"Type":11,"Body":2},"Status":1083179008}         | ''     | BAD_STATUS
            T.Value    | {"T":{"UaType":19,"Value":{"Code":2156658688}}}            | ''     | BAD_STATUS
            Value      | {"UaType":11}                                              | ''     | BAD_PAYLOAD
            T.Value    | {"H":{"Status":{"Code":2156658688}}}                       | 1@1000 | BAD_PAYLOAD
            Value      | {"Value":2,"Status":{"Code":9830400}}                      | 2@1000 | HELD
            t          | {"t":2,"Status":2156658688}                                | 2@1000 | HELD
            """)
    void onlyTheSensorsOwnFailureEndsAHoldOnAMixedTopic(String field, String payload, String expected, String fate) {
        ReadingBuffer readingBuffer = readingBuffer("hall=+#" + field, "hall=1h,mixed");
        receive(readingBuffer, "a", "1");
        receive(readingBuffer, "a", payload);
        readingBuffer.take();
        assertEquals(expected, takenAfter(readingBuffer, 1));
        assertTrue(readingBuffer.report(NOW).contains(fate), readingBuffer.report(NOW));
    }
}
