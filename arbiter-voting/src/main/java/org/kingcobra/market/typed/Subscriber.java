package org.kingcobra.market.typed;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.MessagePage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the messages of a topic to a handler in their order, and goes on where the same client has stopped before.
 *
 * <pre>{@code
 * try (Subscriber news = Subscriber.start(client, "news", message -> print(message.body()))) {
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <p>The group stores the position after each page of messages. So a crash repeats at most a page, and {@link #close} repeats nothing.
 * A client has one position in a topic, so give each subscriber its own key. This class is thread-safe.
 */
public final class Subscriber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriber.class);
    private static final int PAUSE_SECONDS = 1;

    /** The work for one message. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles a message, and may block.
         *
         * @throws Exception to get the same message again after a second. Later messages wait for it
         */
        void handle(TopicMessage message) throws Exception;

        /**
         * Learns that the messages from the first number to before the second have expired or were deleted unread. The subscriber skips
         * them only if this returns. By default it throws, so the subscriber logs the loss and stays before it.
         */
        default void onLost(String topic, long fromNumber, long nextNumber) {
            throw new IllegalStateException("the topic " + topic + " no longer has the unread messages " + fromNumber
                    + " to " + (nextNumber - 1) + ": override Handler.onLost to continue without them");
        }
    }

    private final Client client;
    private final String topic;
    private final Handler handler;
    private final Semaphore wakeUps = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "kingcobra-subscriber");
    private final Client.Subscription events;
    private long next;
    private long stored;

    private Subscriber(Client client, String topic, Handler handler) {
        this.client = client;
        this.topic = topic;
        this.handler = handler;
        next = client.call(new LookUpPosition(topic));
        stored = next;
        events = client.on(TopicMessage.class, topic, message -> wakeUps.release());
    }

    /**
     * Subscribes to a topic unless the client has done so, and starts a thread. That thread keeps the JVM alive until the subscriber or its
     * client is closed.
     *
     * @throws RefusedException if the topic does not exist, or the client lacks the right to subscribe
     * @throws ClientException if the group does not answer
     */
    public static Subscriber start(Client client, String topic, Handler handler) {
        try {
            client.call(new Subscribe(topic));
        } catch (RefusedException refusal) {
            if (!refusal.is(MarketStatus.ALREADY_SUBSCRIBED)) {
                throw refusal;
            }
        }
        Subscriber subscriber = new Subscriber(client, topic, handler);
        subscriber.events.onFailure(failure -> {
            if (failure instanceof ClientException) {
                subscriber.closed.countDown();
            }
            subscriber.wakeUps.release();
        });
        subscriber.thread.setDaemon(false);
        subscriber.thread.start();
        return subscriber;
    }

    @SuppressWarnings("IllegalCatch") // The handler is the user's code, and may throw anything.
    private void run() {
        boolean isFailing = false;
        while (closed.getCount() > 0) {
            try {
                wakeUps.drainPermits();
                if (closed.getCount() > 0 && !handlePage()) {
                    wakeUps.acquireUninterruptibly();
                }
                isFailing = false;
            } catch (Exception e) {
                if (!isFailing) {
                    LOG.warn(
                            "The subscriber of the topic {} has failed at message {}, and keeps trying",
                            topic,
                            next,
                            e);
                }
                isFailing = true;
                var _ = Uninterruptibles.awaitUninterruptibly(closed, PAUSE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /** Returns false if the subscriber has caught up. */
    private boolean handlePage() throws Exception {
        try {
            Answer<MessagePage> answer = client.submit(new FetchMessages(topic, next, MarketLimits.FETCH_MESSAGES))
                    .join();
            if (answer.is(MarketStatus.MESSAGE_NO_LONGER_RETAINED)) {
                long oldest = Long.parseLong(answer.explanation());
                handler.onLost(topic, next, oldest);
                next = oldest;
                return true;
            }
            List<TopicMessage> page = answer.orThrow().messages();
            for (int i = 0; i < page.size() && closed.getCount() > 0; i++) {
                handler.handle(page.get(i));
                next = page.get(i).number() + 1;
            }
            return !page.isEmpty();
        } finally {
            if (next != stored) {
                client.call(new StorePosition(topic, next));
                stored = next;
            }
        }
    }

    /** Waits for the current message's handler, unless that calls it, and stores the position. The client stays subscribed. */
    @Override
    public void close() {
        closed.countDown();
        wakeUps.release();
        events.close();
        if (!Thread.currentThread().equals(thread)) {
            Uninterruptibles.joinUninterruptibly(thread);
        }
    }
}
