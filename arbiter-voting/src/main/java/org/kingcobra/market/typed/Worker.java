package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.GiveBackItems;

/**
 * Handles the items of a work queue on its own threads, until it is closed.
 *
 * <pre>{@code
 * try (Worker worker = Worker.start(client, "jobs", 8, item -> resize(item.body()))) {
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <p>A worker waits without polling, claims and acknowledges in batches, and extends its leases while a handler runs. It outlasts an
 * outage of the group. Delivery is at least once: after a crash, an item that was handled can come again. This class is thread-safe.
 */
public final class Worker implements AutoCloseable {
    /** The work for one item. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles an item, and may block. The worker acknowledges the item when this returns.
         *
         * @throws Exception to give the item back. It comes again after a second, which doubles with each delivery up to 256 seconds
         */
        void handle(QueueItem item) throws Exception;
    }

    /**
     * The settings of a worker.
     *
     * @param handlers the most items that it handles at once, from 1 to 1,024. Only a single handler begins them in order
     * @param lease how long its items stay away from other workers after it has crashed, from three seconds to an hour
     */
    public record Options(int handlers, Duration lease) {
        private static final int HANDLERS_MAX = 1_024;
        private static final Duration LEASE_MIN = WorkerLoop.TICK.multipliedBy(3);

        public Options {
            checkArgument(
                    handlers >= 1 && handlers <= HANDLERS_MAX,
                    "expected 1 to %s handlers, got %s",
                    HANDLERS_MAX,
                    handlers);
            checkArgument(
                    lease.compareTo(LEASE_MIN) >= 0
                            && TimeUnit.MICROSECONDS.convert(lease) <= MarketLimits.LEASE_MICROS_MAX,
                    "expected a lease from three seconds to an hour, got %s",
                    lease);
        }

        /** Has leases of 30 seconds. */
        public Options(int handlers) {
            this(handlers, Duration.ofSeconds(30));
        }
    }

    private final ExecutorService handlers;
    private final ScheduledExecutorService ticker;
    private final WorkerLoop loop;
    private final ThreadLocal<Boolean> isHandler = ThreadLocal.withInitial(() -> false);

    private Worker(Client client, String queue, Options options, Handler handler) {
        ThreadFactory threads = new ThreadFactoryBuilder()
                .setDaemon(false)
                .setNameFormat("kingcobra-worker-%d")
                .build();
        handlers = Executors.newFixedThreadPool(options.handlers(), threads);
        ticker = Executors.newSingleThreadScheduledExecutor(threads);
        loop = new WorkerLoop(
                client,
                queue,
                options,
                item -> {
                    isHandler.set(true);
                    handler.handle(item);
                },
                handlers);
    }

    /** Starts a worker that runs this many handlers at once. It throws like {@link #start(Client, String, Options, Handler)}. */
    public static Worker start(Client client, String queue, int handlers, Handler handler) {
        return start(client, queue, new Options(handlers), handler);
    }

    /**
     * Starts a worker. Its threads keep the JVM alive until it or its client is closed.
     *
     * @throws RefusedException if the queue does not exist, or the client lacks the right to claim its items
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static Worker start(Client client, String queue, Options options, Handler handler) {
        // This changes nothing, because no item has the number 0. It makes a wrong name or a missing right fail here.
        var _ = client.call(new GiveBackItems(queue, List.of(0L)));
        Worker worker = new Worker(client, queue, options, handler);
        worker.loop.start();
        long millis = WorkerLoop.TICK.toMillis();
        var unusedTicks =
                worker.ticker.scheduleWithFixedDelay(worker.loop::tick, millis, millis, TimeUnit.MILLISECONDS);
        var unusedEnd = worker.loop.stopped().whenComplete((done, failure) -> {
            worker.ticker.shutdown();
            worker.handlers.shutdown();
        });
        return worker;
    }

    /**
     * Gives back the items that no handler has begun, and waits until the others are handled and acknowledged. A handler that calls this
     * does not wait.
     */
    @Override
    public void close() {
        loop.stop();
        if (!isHandler.get()) {
            loop.stopped().join();
        }
    }
}
