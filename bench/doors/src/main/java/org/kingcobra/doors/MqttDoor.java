package org.kingcobra.doors;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bench.features.Door;
import org.kingcobra.bench.features.Programs;
import org.kingcobra.bench.features.Site;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.SensorValue;

/** Devices that publish each reading as one message, a broker, and {@code kingcobra gateway} as the bridge. */
public final class MqttDoor implements Door {
    private final Site site;
    private final URI broker;
    private final Mqtt3AsyncClient devices;
    private final Map<String, CompletableFuture<String>> results = new ConcurrentHashMap<>();

    public MqttDoor(Site site) throws Exception {
        this.site = site;
        broker = Broker.start(site, "mqtt");
        devices = MqttClient.builder()
                .useMqttVersion3()
                .identifier("devices")
                .serverHost(broker.getHost())
                .serverPort(broker.getPort())
                .buildAsync();
        Site.await(devices.connect());
        site.own(() -> Site.await(devices.disconnect()));
        Site.await(devices.subscribeWith()
                .topicFilter("kingcobra/+/fused")
                .callback(result -> Objects.requireNonNull(
                                results.get(result.getTopic().toString()))
                        .complete(new String(result.getPayloadAsBytes(), StandardCharsets.UTF_8)))
                .send());
    }

    @Override
    public ClientId caller() {
        return site.caller().id();
    }

    @Override
    public <R> R call(Request<R> request) {
        throw new UnsupportedOperationException("MQTT carries only readings");
    }

    @Override
    public Consumer<SubmitValues> sensors(List<String> channels) throws IOException {
        Programs.gateway(
                site,
                Stream.concat(Stream.of("--mqtt=" + broker), channels.stream().map(name -> "--mqtt-channel=" + name))
                        .toList());
        return this::publish;
    }

    private void publish(SubmitValues round) {
        CompletableFuture<String> result = new CompletableFuture<>();
        results.put("kingcobra/" + round.channel() + "/fused", result);
        for (SensorValue value : round.values()) {
            String json = "{\"value\":" + value.value() + ",\"time\":\""
                    + value.time().orElseThrow() + "\"}";
            var _ = devices.publishWith()
                    .topic("sensors/" + round.channel() + "/" + value.sensor())
                    .payload(json.getBytes(StandardCharsets.UTF_8))
                    .send();
        }
        String fused = Site.await(result);
        Site.expect(true, fused.contains("\"FUSED\""), "whether " + fused + " is a fused value");
    }
}
