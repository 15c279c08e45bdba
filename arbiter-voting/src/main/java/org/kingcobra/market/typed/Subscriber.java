package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkState;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.Right;

/**
 * Passes the messages of a topic to a handler in their order, and goes on where its subscription has stopped before.
 *
 * <pre>{@code
 * try (Subscriber news = Subscriber.start(client, "news", "printer", message -> print(message.body()))) {
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <p>The group stores the position after each page of messages. So a crash repeats at most a page, and {@link #close} repeats nothing.
 * Each subscription of a client has a name, and its own position. It has one subscriber at a time: a second one in the same JVM is refused,
 * and one in another process takes over. This class is thread-safe.
 */
public final class Subscriber implements AutoCloseable {
    private record Key(Digest group, ClientId client, String topic, String name) {}

    /** The subscribers of this JVM. */
    private static final ConcurrentMap<Key, Subscriber> OPEN = new ConcurrentHashMap<>();

    /** The work for one message. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles a message, and may block.
         *
         * @throws Exception to get the same message again after a second, as after an {@link Error}. Later messages wait for it
         */
        void handle(TopicMessage message) throws Exception;

        /**
         * Learns that the messages from the first number to before the second have expired or were deleted unread. The subscriber skips
         * them only if this returns. By default it throws, so the subscriber logs the loss and stays before it.
         */
        default void onLost(String topic, long fromNumber, long nextNumber) {
            throw lost(topic, fromNumber, nextNumber);
        }
    }

    /**
     * The work for one message of a {@link org.kingcobra.market.ServiceTopic}.
     *
     * @param <M> the type of the messages
     */
    @FunctionalInterface
    public interface MessageHandler<M> {
        /** Handles a message like {@link Handler#handle}. */
        void handle(M message) throws Exception;

        /** Learns of lost messages like {@link Handler#onLost}. */
        default void onLost(String topic, long fromNumber, long nextNumber) {
            throw lost(topic, fromNumber, nextNumber);
        }
    }

    private static IllegalStateException lost(String topic, long fromNumber, long nextNumber) {
        return new IllegalStateException("the topic " + topic + " no longer has the unread messages " + fromNumber
                + " to " + (nextNumber - 1) + ": override the handler's onLost to continue without them");
    }

    private final Client client;
    private final ConsumerThreads threads = new ConsumerThreads("kingcobra-subscriber");
    /** It completes once the group has opened the subscription. */
    private final CompletableFuture<SubscriberLoop> loop = new CompletableFuture<>();

    private Subscriber(Client client) {
        this.client = client;
    }

    /**
     * Starts a subscriber of the topic that a service has declared with this type, like {@link #start(Client, String, String, Handler)}.
     *
     * @throws RefusedException if the service's type differs
     * @throws IllegalStateException if none or several topics of that type admit this client
     */
    public static <M> Subscriber start(Client client, Class<M> type, String name, MessageHandler<M> handler) {
        RecordCodec<M> codec = RecordCodec.of(type);
        return start(client, ServiceRecords.join(client, Right.SUBSCRIBE, type), name, new Handler() {
            @Override
            public void handle(TopicMessage message) throws Exception {
                handler.handle(codec.decodeAnswer(message.body()));
            }

            @Override
            public void onLost(String topic, long fromNumber, long nextNumber) {
                handler.onLost(topic, fromNumber, nextNumber);
            }
        });
    }

    /** Starts the subscriber of the client's subscription without a name, like {@link #start(Client, String, String, Handler)}. */
    public static Subscriber start(Client client, String topic, Handler handler) {
        return start(client, topic, "", handler);
    }

    /**
     * Subscribes to a topic under a name unless the client has done so, and starts a thread. That thread keeps the JVM alive until the
     * subscriber or its client is closed. A new subscription begins at the topic's next message.
     *
     * @param name tells the subscriptions of one client apart, in at most 64 letters, digits, dots, underscores or hyphens
     * @throws IllegalStateException if this JVM has a running subscriber of that subscription
     * @throws RefusedException if the topic does not exist, or the client lacks the right to subscribe
     * @throws ClientException if the group does not answer
     */
    public static Subscriber start(Client client, String topic, String name, Handler handler) {
        OpenTopicSubscription open = new OpenTopicSubscription(topic, name);
        Key key = new Key(client.groupId(), client.id(), topic, name);
        Subscriber subscriber = new Subscriber(client);
        for (Subscriber other = OPEN.putIfAbsent(key, subscriber);
                other != null;
                other = OPEN.putIfAbsent(key, subscriber)) {
            checkState(
                    !other.reads(key),
                    "the subscription '%s' of this client to the topic %s has a subscriber already, whose position a second one would"
                            + " move: give each its own name with Subscriber.start(client, topic, name, handler)",
                    name,
                    topic);
            OPEN.remove(key, other);
        }
        boolean hasStarted = false;
        try {
            SubscriberLoop loop = new SubscriberLoop(client, client.call(open), handler, subscriber.threads);
            subscriber.loop.complete(loop);
            loop.start();
            subscriber.threads.drive(loop);
            var _ = loop.stopped().whenComplete((_, _) -> OPEN.remove(key, subscriber));
            hasStarted = true;
            return subscriber;
        } finally {
            if (!hasStarted) {
                OPEN.remove(key, subscriber);
            }
        }
    }

    /** A subscriber learns only a little later that its client was closed, so this asks the client. */
    private boolean reads(Key key) {
        try {
            return !loop.isDone()
                    || (isRunning()
                            && client.submit(new LookUpPosition(key.topic, key.name))
                                    .get()
                                    .isDone());
        } catch (ClientException | ExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Returns false once this subscriber or its client is closed, or a subscriber in another process has taken over. */
    public boolean isRunning() {
        return loop.join().isRunning();
    }

    /**
     * Waits for the current message's handler, unless that calls it, and stores the position. The client stays subscribed.
     *
     * <p>If the waiting thread is interrupted, this interrupts the handler, whose message stays unread. It then returns within about ten
     * seconds, with the thread's interrupt status set.
     */
    @Override
    public void close() {
        threads.close(loop.join());
    }
}
