package org.kingcobra.cli.mqtt;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3SubAckException;
import com.hivemq.client.mqtt.mqtt3.message.connect.connack.Mqtt3ConnAckReturnCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.mqtt.ChannelBridge.Output;

/**
 * The threads and the connection that bridge an MQTT broker and sensor channels (docs/how-to/bridge-mqtt.md).
 *
 * <p>Each session is clean: a message that a broker has queued would get the time of its arrival, and so be a false reading.
 */
public final class MqttBridge implements AutoCloseable {
    /** Values gather for this long. So the group's cost depends little on the number of messages. */
    private static final Duration FEED_PERIOD = Duration.ofMillis(200);

    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);
    private static final Duration COUNTS_PERIOD = Duration.ofSeconds(2);
    private static final Duration RULES_PERIOD = Duration.ofSeconds(10);
    private static final int KEEP_ALIVE_SECONDS = 15;
    private static final int BROKER_TIMEOUT_SECONDS = 60;

    private interface Step {
        void run() throws InterruptedException;
    }

    private final Mqtt3AsyncClient broker;
    private final List<ChannelBridge> channels;
    private final List<WatchedFilter> filters;
    private final Consumer<String> log;
    private final ExecutorService threads = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
            .setDaemon(true)
            .setNameFormat("kingcobra-mqtt-%d")
            .build());
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();

    /** No session starts within a burst of messages. Otherwise its first ones would be refused, and come after the others. */
    private final Object sessionStart = new Object();

    /** How many filters this session has subscribed to. For the connecting thread only. */
    private int subscribed;

    private MqttBridge(Mqtt3AsyncClient broker, List<ChannelBridge> channels, Consumer<String> log) {
        this.broker = broker;
        this.channels = channels;
        this.filters =
                channels.stream().flatMap(channel -> channel.filters().stream()).toList();
        this.log = log;
    }

    static MqttBridge start(
            Mqtt3ClientBuilder broker, List<Route> routes, Client client, InstantSource clock, Consumer<String> log)
            throws UsageException {
        List<ChannelBridge> channels = new ArrayList<>();
        try {
            for (Route route : routes) {
                channels.add(new ChannelBridge(route, client, clock, log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageException("the start of the MQTT bridge was interrupted");
        }
        MqttBridge bridge = new MqttBridge(broker.buildAsync(), channels, log);
        bridge.repeat("reach the MQTT broker", RETRY_PERIOD, bridge::connect);
        bridge.repeat("read the channels' rules", RULES_PERIOD, () -> channels.forEach(ChannelBridge::readRules));
        bridge.repeat("publish its counts", COUNTS_PERIOD, bridge::sendCounts);
        for (ChannelBridge channel : channels) {
            bridge.repeat("feed " + channel.route().channel(), FEED_PERIOD, channel::feed);
            bridge.repeat("publish " + channel.route().channel(), FEED_PERIOD, () -> channel.publish(bridge::send));
        }
        return bridge;
    }

    /** Completes once all topics are subscribed. It fails if a login, a certificate or a topic is refused before that. */
    public CompletableFuture<Void> started() {
        return started;
    }

    /** Completes if the group's client has ended permanently. */
    public CompletableFuture<ClientException> ended() {
        return ended;
    }

    @SuppressWarnings("IllegalCatch") // a thread's boundary: the failure is logged, and the step is repeated
    private void repeat(String purpose, Duration period, Step step) {
        threads.execute(() -> {
            Class<?> failing = null;
            while (!threads.isShutdown()) {
                try {
                    try {
                        step.run();
                        if (failing != null) {
                            log.accept("the bridge can " + purpose + " again");
                        }
                        failing = null;
                    } catch (RuntimeException e) {
                        Throwable cause = Throwables.getRootCause(e);
                        if (!endsTheBridge(e) && !cause.getClass().equals(failing)) {
                            log.accept("the bridge cannot " + purpose + ", and keeps trying: " + cause);
                        }
                        failing = cause.getClass();
                    }
                    // All channels wake together, so their commands can share a batch.
                    TimeUnit.NANOSECONDS.sleep(period.toNanos() - Math.floorMod(System.nanoTime(), period.toNanos()));
                } catch (InterruptedException e) {
                    return;
                }
            }
        });
    }

    private boolean endsTheBridge(RuntimeException failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof GroupStoppedException || cause instanceof GroupClosedException) {
                ended.complete((ClientException) cause);
            } else if (cause instanceof Mqtt3SubAckException
                    || cause instanceof SSLHandshakeException
                    || (cause instanceof Mqtt3ConnAckException refusal
                            && refusal.getMqttMessage().getReturnCode() != Mqtt3ConnAckReturnCode.SERVER_UNAVAILABLE)) {
                started.completeExceptionally(cause);
            }
        }
        return ended.isDone() || started.isCompletedExceptionally() || threads.isShutdown();
    }

    private void connect() {
        if (!broker.getState().isConnected()) {
            if (subscribed > 0) {
                log.accept("the connection to the MQTT broker has ended, so readings are lost until it is back");
            }
            subscribed = 0;
            synchronized (sessionStart) {
                await(broker.connectWith()
                        .cleanSession(true)
                        .keepAlive(KEEP_ALIVE_SECONDS)
                        .send());
            }
        }
        for (; subscribed < filters.size(); subscribed++) {
            WatchedFilter watched = filters.get(subscribed);
            await(broker.subscribeWith()
                    .topicFilter(watched.filter())
                    .qos(MqttQos.AT_MOST_ONCE) // A clean session never repeats a message, whatever its QoS.
                    .callback(watched::receive)
                    .executor(MoreExecutors.directExecutor()) // So TCP slows the broker, and no queue grows here.
                    .send());
        }
        started.complete(null);
    }

    private void sendCounts() {
        if (broker.getState().isConnected()) {
            send(channels.stream().map(ChannelBridge::counts).toList());
            filters.forEach(watched -> watched.advance(COUNTS_PERIOD));
        }
    }

    private void send(List<Output> messages) {
        CompletableFuture<?>[] acknowledgements;
        synchronized (sessionStart) {
            acknowledgements = messages.stream()
                    .map(message -> broker.publishWith()
                            .topic(message.topic())
                            .payload(message.json().getBytes(StandardCharsets.UTF_8))
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .retain(true)
                            .send())
                    .toArray(CompletableFuture<?>[]::new);
        }
        await(CompletableFuture.allOf(acknowledgements));
    }

    private static void await(CompletableFuture<?> answer) {
        answer.orTimeout(BROKER_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        if (MoreExecutors.shutdownAndAwaitTermination(threads, RETRY_PERIOD)) {
            channels.forEach(ChannelBridge::close);
        }
        var unused = broker.disconnect(); // It fails only if there is no connection.
    }
}
