package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;

/** The channel "hall" and its intake in virtual time, with rounds of ten minutes. */
final class BridgeRig {
    static final Instant START = Instant.ofEpochSecond(1_800_000_000);

    final List<String> log = new ArrayList<>();
    final List<ClosedRound> results = new ArrayList<>();
    final ReadingBuffer readingBuffer;

    private final ServiceHarness group = ServiceHarness.with(FusionService.MOUNT);
    final Client bridge = group.client("bridge");

    BridgeRig(List<ChannelRoutes> routes, double halfWidth, String... names) {
        group.advanceTo(1_000 * START.toEpochMilli());
        readingBuffer = new ReadingBuffer(
                routes.get(0), bridge.call(new CreateChannel("hall", rules(bridge, halfWidth, names))), log::add);
        var _ = bridge.on(ClosedRound.class, "hall", results::add);
    }

    static ChannelRules rules(Client bridge, double halfWidth, String... names) {
        return ChannelRules.periodic(
                new ChannelRules.Unit("Cel", 2),
                Duration.ofMinutes(10),
                BigDecimal.valueOf(halfWidth),
                (names.length - 1) / 3,
                Stream.of(names)
                        .map(name -> new ChannelRules.Sensor(bridge.id(), name, /* bridged= */ true))
                        .toList());
    }

    static Mqtt3Publish message(String topic, String payload) {
        return Mqtt3Publish.builder()
                .topic(topic)
                .payload(payload.getBytes(StandardCharsets.UTF_8))
                .build();
    }

    /** Does the work of the broker. */
    static void deliver(ReadingBuffer readingBuffer, Mqtt3Publish message, Instant now) {
        readingBuffer.filters().stream()
                .filter(filter -> MqttTopicFilter.of(filter).matches(message.getTopic()))
                .forEach(filter -> readingBuffer.receive(filter, message, now));
    }

    void send(String topic, String payload, long second) {
        deliver(readingBuffer, message(topic, payload), START.plusSeconds(second));
    }

    void feed(long second) {
        readingBuffer.repeatHeld(START.plusSeconds(second));
        List<SensorValue> values = readingBuffer.take();
        if (!values.isEmpty()) {
            reach(second);
            Answer<?> answer = bridge.submit(new SubmitValues("hall", values)).join();
            assertTrue(answer.isDone() || answer.is(FusionStatus.ROUND_CLOSED), answer::toString);
        }
    }

    void reach(long second) {
        group.runTo(1_000 * START.plusSeconds(second).toEpochMilli());
    }
}
