package org.kingcobra.cli.mqtt;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.MoreExecutors;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3SubAckException;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.kingcobra.cli.mqtt.ChannelBridge.Output;

/**
 * One connection to the broker. The library would keep a request for the next connection of its client. So each session has its own client,
 * and each wait ends with the connection. It is safe for many threads.
 *
 * <p>Each session is clean: a message that a broker has queued would get the time of its arrival, and so be a false reading.
 */
final class BrokerSession {
    private static final int KEEP_ALIVE_SECONDS = 15;
    private static final int TIMEOUT_SECONDS = 15;

    record Subscription(String channel, String filter, Consumer<Mqtt3Publish> receiver) {}

    /** Its message says what has failed, and what to check. */
    static final class BrokerFailure extends RuntimeException {

        BrokerFailure(String advice, Throwable cause) {
            super(advice + " (" + Throwables.getRootCause(cause) + ")", cause);
        }

        BrokerFailure(String advice) {
            super(advice);
        }
    }

    private final Mqtt3AsyncClient client;
    private final Set<List<String>> subscribed = ConcurrentHashMap.newKeySet();

    /** It only ever fails. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private BrokerSession(Mqtt3ClientBuilder broker) {
        client = broker.transportConfig()
                .mqttConnectTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .applyTransportConfig()
                .addDisconnectedListener(context -> ended.completeExceptionally(context.getCause()))
                .buildAsync();
    }

    /** @param broker a builder that no other session has used */
    static BrokerSession open(Mqtt3ClientBuilder broker, String id) throws InterruptedException {
        BrokerSession session = new BrokerSession(broker.identifier(id));
        CompletableFuture<?> connected = session.client
                .connectWith()
                .cleanSession(true)
                .keepAlive(KEEP_ALIVE_SECONDS)
                .send();
        // This also ends a connection that comes about after its wait was given up.
        var _ = session.ended.exceptionallyCompose(cause -> connected.thenCompose(done -> session.client.disconnect()));
        session.await(
                connected,
                "connecting as " + id + " fails, so check the address, KINGCOBRA_MQTT_USER,"
                        + " KINGCOBRA_MQTT_PASSWORD, --mqtt-ca, --mqtt-cert and --mqtt-client-id");
        return session;
    }

    boolean isOpen() {
        return !ended.isDone();
    }

    /** Adds the subscriptions that this session lacks. One that is refused does not stop the others. */
    void subscribe(List<Subscription> wanted) throws InterruptedException {
        List<BrokerFailure> failures = new ArrayList<>();
        for (Subscription each : wanted) {
            List<String> key = List.of(each.channel(), each.filter());
            if (subscribed.contains(key)) {
                continue;
            }
            try {
                await(
                        client.subscribeWith()
                                .topicFilter(each.filter())
                                .qos(MqttQos.AT_MOST_ONCE) // A clean session never repeats a message, whatever its QoS.
                                .callback(each.receiver())
                                .executor(
                                        MoreExecutors
                                                .directExecutor()) // So TCP slows the broker, and no queue grows here.
                                .send(),
                        "a subscription fails, so let this user read " + each.filter());
                subscribed.add(key);
            } catch (BrokerFailure e) {
                if (!isOpen()) {
                    throw e;
                }
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /** Returns once the broker has acknowledged all messages. */
    void publish(List<Output> messages) throws InterruptedException {
        List<CompletableFuture<Mqtt3Publish>> acknowledgments = messages.stream()
                .map(message -> client.publishWith()
                        .topic(message.topic())
                        .payload(message.json().getBytes(StandardCharsets.UTF_8))
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .retain(true)
                        .send())
                .toList();
        for (int i = 0; i < messages.size(); i++) {
            await(
                    acknowledgments.get(i),
                    "a message fails, so let this user write " + messages.get(i).topic() + ", retained and at QoS 1");
        }
    }

    /** Each failure ends the session, except a refused subscription. */
    private void await(CompletableFuture<?> answer, String advice) throws InterruptedException {
        try {
            CompletableFuture.anyOf(answer, ended).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (!(e.getCause() instanceof Mqtt3SubAckException)) {
                close();
            }
            throw new BrokerFailure(advice, e);
        } catch (InterruptedException e) {
            close();
            throw e;
        }
    }

    void close() {
        ended.completeExceptionally(new BrokerFailure("the bridge has closed the connection"));
    }
}
