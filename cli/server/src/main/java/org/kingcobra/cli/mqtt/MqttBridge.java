package org.kingcobra.cli.mqtt;

import com.google.common.base.Throwables;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.MoreExecutors;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3SubAckException;
import com.hivemq.client.mqtt.mqtt3.message.connect.connack.Mqtt3ConnAckReturnCode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.mqtt.BrokerSession.BrokerFailure;

/**
 * The threads and the connections that bridge an MQTT broker and sensor channels (docs/how-to/bridge-mqtt.md).
 *
 * <p>A broker may close a connection over a message that it forbids. So results have their own connection, and readings never wait for it.
 */
public final class MqttBridge implements AutoCloseable {
    /** Values gather for this long. So the group's cost depends little on the number of messages. */
    private static final Duration FEED_PERIOD = Duration.ofMillis(200);

    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);
    private static final Duration COUNTS_PERIOD = Duration.ofSeconds(2);
    private static final Duration RULES_PERIOD = Duration.ofSeconds(10);

    /** The longest pause between two connections for results, in retries. */
    private static final int PUBLISHER_PAUSE_MAX = 32;

    /** The first pause of a thread whose messages the broker rejects. It doubles up to about five minutes. */
    private static final Duration SENDER_PAUSE = Duration.ofSeconds(10);

    private static final int SENDER_DOUBLINGS_MAX = 5;

    /**
     * How to connect. With equal ids, readings and results share one connection.
     *
     * @param builders gives a new builder at each call
     */
    record Broker(Supplier<Mqtt3ClientBuilder> builders, String readerId, String publisherId) {}

    private interface Step {
        void run() throws InterruptedException;
    }

    private final Broker broker;
    private final List<ChannelBridge> channels;

    private final Consumer<String> log;
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("kingcobra-mqtt-", 0).factory());
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<ClientException> ended = new CompletableFuture<>();
    private final ReadWriteLock turns = new ReentrantReadWriteLock(/* fair= */ true);

    private volatile Optional<BrokerSession> reader = Optional.empty();
    private volatile Optional<BrokerSession> publisher = Optional.empty();

    /** The retries since the last connection for results began, and how many must pass. For its connecting thread only. */
    private long publisherAge;

    private int publisherPause;

    private MqttBridge(Broker broker, List<ChannelBridge> channels, Consumer<String> log) {
        this.broker = broker;
        this.channels = channels;

        this.log = log;
    }

    static MqttBridge start(
            Broker broker, List<ChannelRoutes> routes, Client client, InstantSource clock, Consumer<String> log) {
        List<ChannelBridge> channels = new ArrayList<>();
        try {
            for (ChannelRoutes route : routes) {
                channels.add(new ChannelBridge(route, client, clock, log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UsageException("the start of the MQTT bridge was interrupted");
        }
        MqttBridge bridge = new MqttBridge(broker, channels, log);
        bridge.repeat("reach the MQTT broker", RETRY_PERIOD, bridge::connectReader);
        bridge.repeat("hold values", FEED_PERIOD, bridge::repeatHeld);
        bridge.repeat("watch the topics", COUNTS_PERIOD, bridge::watchTopics);
        bridge.repeat("read the channels' rules", RULES_PERIOD, () -> channels.forEach(ChannelBridge::readRules));
        channels.forEach(channel -> bridge.repeat("feed " + channel.routes().channel(), FEED_PERIOD, channel::feed));
        var _ = bridge.started.thenRun(bridge::startPublishing);
        return bridge;
    }

    private void startPublishing() {
        String topics = channels.size() == 1 ? channels.getFirst().routes().output("#") : "kingcobra/#";
        repeat("write and read " + topics, RETRY_PERIOD, this::connectPublisher);
        for (ChannelBridge channel : channels) {
            String name = channel.routes().channel();
            Sender counts = new Sender();
            Sender results = new Sender();
            repeat("publish the counts of " + name, COUNTS_PERIOD, () -> counts.send(List.of(channel.counts())));
            repeat("publish " + name, FEED_PERIOD, () -> channel.publish(results));
        }
    }

    /**
     * Publishes for one thread. A forbidden message ends the connection, and so fails the messages of all threads. After a failure,
     * each therefore publishes alone. One that fails alone pauses, so that the others can use the next connection.
     */
    private final class Sender implements ChannelBridge.Publisher {
        private int failures;

        @Override
        public void send(List<ChannelBridge.Output> messages) throws InterruptedException {
            if (failures > 1) {
                TimeUnit.SECONDS.sleep(SENDER_PAUSE.toSeconds() << Math.min(failures - 2, SENDER_DOUBLINGS_MAX));
            }
            Lock turn = failures == 0 ? turns.readLock() : turns.writeLock();
            turn.lockInterruptibly();
            try {
                awaitPublisher().publish(messages);
                failures = 0;
            } catch (BrokerFailure e) {
                failures++;
                throw e;
            } finally {
                turn.unlock();
            }
        }
    }

    /** Completes once all sensors' topics are subscribed. It fails if a login, a certificate or a topic is refused before that. */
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
            String failing = null;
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
                        String kind = e instanceof BrokerFailure
                                ? e.toString()
                                : cause.getClass().getName();
                        if (!endsTheBridge(e) && !kind.equals(failing)) {
                            log.accept("the bridge cannot " + purpose + ", and keeps trying: "
                                    + (e instanceof BrokerFailure ? e.getMessage() : cause));
                        }
                        failing = kind;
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
                started.completeExceptionally(failure);
            }
        }
        return ended.isDone() || started.isCompletedExceptionally() || threads.isShutdown();
    }

    private void connectReader() throws InterruptedException {
        if (!isOpen(reader)) {
            if (reader.isPresent()) {
                log.accept("the connection to the MQTT broker has ended, so readings are lost until it is back"
                        + (isOpen(publisher)
                                ? ". If the broker allows one connection for each login, use --mqtt-client-id ID,ID"
                                : ""));
            }
            reader = Optional.empty();
            channels.forEach(channel -> channel.readingBuffer().forgetHeld());
            reader = Optional.of(BrokerSession.open(broker.builders().get(), broker.readerId()));
        }
        reader.orElseThrow()
                .subscribe(channels.stream()
                        .flatMap(channel -> channel.inputs().stream())
                        .toList());
        started.complete(null);
    }

    /** The reader goes first, and connections that end soon become rare. So readings flow even if a broker allows only one. */
    private void connectPublisher() throws InterruptedException {
        publisherAge++;
        while (!isOpen(publisher)) {
            if (!isOpen(reader) || publisherAge < publisherPause) {
                TimeUnit.NANOSECONDS.sleep(RETRY_PERIOD.toNanos());
                publisherAge++;
            } else {
                publisherPause = publisherAge > 2L * PUBLISHER_PAUSE_MAX
                        ? 1
                        : Ints.constrainToRange(2 * publisherPause, 1, PUBLISHER_PAUSE_MAX);
                publisherAge = 0;
                publisher = broker.publisherId().equals(broker.readerId())
                        ? reader
                        : Optional.of(BrokerSession.open(broker.builders().get(), broker.publisherId()));
            }
        }
        publisher
                .orElseThrow()
                .subscribe(channels.stream().map(ChannelBridge::ownCounts).toList());
    }

    private static boolean isOpen(Optional<BrokerSession> session) {
        return session.filter(BrokerSession::isOpen).isPresent();
    }

    private void repeatHeld() {
        if (isOpen(reader)) {
            channels.forEach(ChannelBridge::repeatHeld);
        }
    }

    private void watchTopics() {
        if (isOpen(reader)) {
            channels.forEach(channel -> channel.readingBuffer().advance(COUNTS_PERIOD));
        }
        if (isOpen(publisher)) {
            channels.forEach(channel -> channel.echo().advance(COUNTS_PERIOD));
        }
    }

    /** Waits for a connection, whose failures another thread logs. */
    private BrokerSession awaitPublisher() throws InterruptedException {
        Optional<BrokerSession> session = publisher;
        while (!isOpen(session)) {
            TimeUnit.NANOSECONDS.sleep(FEED_PERIOD.toNanos());
            session = publisher;
        }
        return session.orElseThrow();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        if (MoreExecutors.shutdownAndAwaitTermination(threads, RETRY_PERIOD)) {
            channels.forEach(ChannelBridge::close);
        }
        reader.ifPresent(BrokerSession::close);
        publisher.ifPresent(BrokerSession::close);
    }
}
