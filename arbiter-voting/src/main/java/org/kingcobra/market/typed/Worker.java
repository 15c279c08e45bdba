package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.Right;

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
 * outage of the group. Delivery is at least once: after a crash, an item that was handled can come again. While every item fails, it
 * slows down, and the items keep their deliveries. This class is thread-safe.
 */
public final class Worker implements AutoCloseable {
    private static final int DEFAULT_HANDLERS = 8;
    /** The work for one item. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Handles an item, and may block. The worker acknowledges the item when this returns.
         *
         * @throws Exception to fail this delivery. The item comes again after one of the {@link Options#retryDelays}
         */
        void handle(QueueItem item) throws Exception;
    }

    /**
     * The work for one of a service's {@link org.kingcobra.market.Jobs}.
     *
     * @param <J> the type of the jobs
     */
    @FunctionalInterface
    public interface JobHandler<J> {
        /**
         * Handles a job, and may block.
         *
         * @return the command that takes effect together with the job's acknowledgment, or null for none. If the group refuses it, this
         *     delivery has failed
         * @throws Exception as {@link Handler#handle} does
         */
        @Nullable
        Command<?> handle(J job) throws Exception;
    }

    /**
     * The settings of a worker.
     *
     * @param handlers the most items that it handles at once, from 1 to 1,024. Only a single handler begins them in order
     * @param lease how long its items stay away from other workers after it has crashed, from three seconds to an hour
     * @param runTimeMax after this time a handler is interrupted, and its delivery has failed. It is from a second to a year
     * @param retryDelays how long an item waits after its first, second and further failed deliveries, each up to an hour. The last
     *     delay repeats
     */
    public record Options(int handlers, Duration lease, Duration runTimeMax, List<Duration> retryDelays) {
        private static final int HANDLERS_MAX = 1_024;
        private static final Duration LEASE_MIN = ConsumerLoop.TICK.multipliedBy(3);
        private static final Duration RUN_TIME_MAX = Duration.ofDays(365);

        /** They add up to 17 minutes, so even a single item outlasts a short outage of the handler's database. */
        private static final List<Duration> DELAYS = LongStream.of(1, 2, 4, 8, 16, 32, 64, 300, 600)
                .mapToObj(Duration::ofSeconds)
                .toList();

        public Options {
            retryDelays = List.copyOf(retryDelays);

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
            checkArgument(
                    runTimeMax.compareTo(ConsumerLoop.TICK) >= 0 && runTimeMax.compareTo(RUN_TIME_MAX) <= 0,
                    "expected a run time from a second to a year, got %s",
                    runTimeMax);
            checkArgument(
                    !retryDelays.isEmpty() && retryDelays.stream().allMatch(Options::isDelay),
                    "expected one or more retry delays of zero, or from a millisecond to an hour, got %s",
                    retryDelays);
        }

        private static boolean isDelay(Duration delay) {
            long micros = TimeUnit.MICROSECONDS.convert(delay);
            return delay.isZero()
                    || (micros >= TimeUnit.MILLISECONDS.toMicros(1) && micros <= MarketLimits.LEASE_MICROS_MAX);
        }

        /** Lets a handler run for an hour. The retry delays double from a second to 64 seconds, and are then five and ten minutes. */
        public Options(int handlers, Duration lease) {
            this(handlers, lease, Duration.ofHours(1), DELAYS);
        }

        /** Also has leases of 30 seconds. */
        public Options(int handlers) {
            this(handlers, Duration.ofSeconds(30));
        }

        /** The same options with another longest run time. */
        public Options withRunTimeMax(Duration time) {
            return new Options(handlers, lease, time, retryDelays);
        }

        /** The same options with other retry delays. */
        public Options withRetryDelays(Duration... delays) {
            return new Options(handlers, lease, runTimeMax, List.of(delays));
        }
    }

    private final ConsumerThreads threads = new ConsumerThreads("kingcobra-worker");
    private final WorkerLoop loop;

    private Worker(Function<Executor, WorkerLoop> loops) {
        loop = loops.apply(threads);
        loop.start();
        threads.drive(loop);
    }

    /** Starts a worker with eight handlers, like {@link #start(Client, Class, Options, JobHandler)}. */
    public static <J> Worker start(Client client, Class<J> type, JobHandler<J> handler) {
        return start(client, type, new Options(DEFAULT_HANDLERS), handler);
    }

    /**
     * Starts a worker for the jobs that a service has declared with this type.
     *
     * @throws RefusedException if the service's type differs
     * @throws IllegalStateException if none or several queues of that type admit this client
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static <J> Worker start(Client client, Class<J> type, Options options, JobHandler<J> handler) {
        String queue = ServiceRecords.join(client, Right.CLAIM, type);
        RecordCodec<J> codec = RecordCodec.of(type);
        return new Worker(threads -> new WorkerLoop(
                client, queue, options, threads, item -> handler.handle(codec.decodeAnswer(item.body()))));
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
        return new Worker(threads -> new WorkerLoop(client, queue, options, handler, threads));
    }

    /**
     * Gives back the items that no handler has begun, and waits until the others are handled and acknowledged. A handler that calls this
     * does not wait.
     *
     * <p>If the waiting thread is interrupted, this interrupts the handlers, and gives their items back. It then returns within about ten
     * seconds, with the thread's interrupt status set.
     */
    @Override
    public void close() {
        threads.close(loop);
    }
}
