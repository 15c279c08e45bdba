package org.kingcobra.market.typed;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketEvents.ItemsReady;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic of a {@link Worker}, without threads or a clock.
 *
 * <p>It claims enough items for its handlers, plus a part of what they have finished lately. So fast handlers get large batches, and slow
 * ones keep no items from other workers. At most one claim and one acknowledgment are in flight, and whatever accumulates meanwhile forms
 * the next batch. After the queue has run empty, only an {@link ItemsReady} event causes another claim.
 *
 * <p>This class is thread-safe. It decides under its lock, and calls the client and the handlers outside it.
 */
@API(status = API.Status.INTERNAL)
public final class WorkerLoop {
    /** The owner of a loop calls {@link #tick} this often. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final int EXTENSIONS_PER_LEASE = 3;
    /** The loop claims this part of the items of the last two ticks in advance. */
    private static final int AHEAD_PARTS = 4;

    private static final int AHEAD_ITEMS_MAX = 2 * MarketLimits.BATCH_ITEMS;
    private static final int AHEAD_BYTES_MAX = 16 << 20;
    private static final int RETRY_DOUBLINGS_MAX = 8;

    private final Client client;
    private final String queue;
    private final Worker.Options options;
    private final Worker.Handler handler;
    private final Executor handlers;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private final ArrayDeque<QueueItem> waiting = new ArrayDeque<>();
    private final Set<QueueItem> running = Sets.newIdentityHashSet();
    private final ArrayDeque<QueueItem> finished = new ArrayDeque<>();
    /** The commands and handlers that are decided, and not begun yet. */
    private final ArrayDeque<Runnable> actions = new ArrayDeque<>();

    private long waitingBytes;
    private int finishedInThisTick;
    private int finishedInLastTick;
    private long ticks;
    private int commandsInFlight;
    private boolean mayHaveItems = true;
    private boolean isClaiming;
    private boolean isAcknowledging;
    /** Whether the last claim has brought an item that must run alone. */
    private boolean hasSuspect;
    /** After a failure, claims and acknowledgments wait for the next tick. */
    private boolean isPaused;

    private boolean isFailing;
    private boolean isStopping;
    private boolean hasEnded;
    private boolean isActing;
    private Client.Subscription events = () -> {};

    /** @param handlers runs as many tasks at once as the options allow */
    public WorkerLoop(Client client, String queue, Worker.Options options, Worker.Handler handler, Executor handlers) {
        this.client = client;
        this.queue = queue;
        this.options = options;
        this.handler = handler;
        this.handlers = handlers;
    }

    /** Listens before the first claim, so that no item can arrive unnoticed. It throws as {@link Client#on} does. */
    public void start() {
        Client.Subscription listener = client.on(ItemsReady.class, queue, ready -> update(() -> mayHaveItems = true));
        listener.onFailure(failure -> update(() -> {
            mayHaveItems = true;
            if (failure instanceof ClientException) {
                LOG.warn("The worker of the queue {} stops: {}", queue, failure.getMessage());
                actions.add(() -> stopped.complete(null));
                hasEnded = true;
            }
        }));
        update(() -> events = listener);
    }

    /** Repeats what has failed, extends the leases, and gives back the items for which no handler gets free. */
    public void tick() {
        update(() -> {
            isPaused = false;
            finishedInLastTick = finishedInThisTick;
            finishedInThisTick = 0;
            if (finishedInLastTick == 0 && !hasSuspect) {
                giveBackWaiting();
            }
            if (++ticks % Math.max(1, options.lease().dividedBy(TICK) / EXTENSIONS_PER_LEASE) == 0) {
                extendLeases();
            }
        });
    }

    /** Claims no more, and gives back the items that no handler has begun. */
    public void stop() {
        update(() -> {
            isStopping = true;
            isPaused = false;
            actions.add(events::close);
        });
    }

    /** Completes after {@link #stop}, once the handlers have ended and their results were sent, or when the client has ended. */
    public CompletableFuture<Void> stopped() {
        return stopped;
    }

    /** Applies a change, and performs all that follows from it. One thread at a time acts, so answers that come at once do not recurse. */
    private void update(Runnable change) {
        synchronized (this) {
            change.run();
            decide();
            if (isActing) {
                return;
            }
            isActing = true;
        }
        for (Runnable action = nextAction(); action != null; action = nextAction()) {
            action.run();
        }
    }

    private synchronized @Nullable Runnable nextAction() {
        isActing = !actions.isEmpty();
        return actions.poll();
    }

    private void decide() {
        if (hasEnded) {
            return;
        } else if (isStopping) {
            giveBackWaiting();
        }
        startHandlers();
        if (!isPaused && !isAcknowledging && !finished.isEmpty()) {
            acknowledge();
        }
        int ahead = Math.min(AHEAD_ITEMS_MAX, (finishedInThisTick + finishedInLastTick) / AHEAD_PARTS);
        int wanted = options.handlers() + ahead - running.size() - waiting.size();
        boolean mayClaim = !isPaused && !isClaiming && !isStopping && !hasSuspect && waitingBytes < AHEAD_BYTES_MAX;
        if (mayClaim && mayHaveItems && wanted > 0) {
            claim(Math.min(wanted, MarketLimits.BATCH_ITEMS));
        }
        if (isStopping && running.isEmpty() && commandsInFlight == 0) {
            actions.add(() -> stopped.complete(null));
            hasEnded = true;
        }
    }

    /** A suspect item is the last one that waits. It starts once a crash can cost no other item a delivery. */
    private void startHandlers() {
        while (running.size() < options.handlers() && !waiting.isEmpty()) {
            if (hasSuspect
                    && waiting.size() == 1
                    && (!running.isEmpty() || !finished.isEmpty() || commandsInFlight > 0)) {
                return;
            }
            QueueItem item = waiting.remove();
            waitingBytes -= item.body().size();
            running.add(item);
            actions.add(() -> handlers.execute(() -> handle(item)));
        }
        hasSuspect &= !waiting.isEmpty() || !running.isEmpty();
    }

    @SuppressWarnings("IllegalCatch") // The handler is the user's code, and may throw anything.
    private void handle(QueueItem item) {
        boolean isDone = false;
        try {
            handler.handle(item);
            isDone = true;
        } catch (Exception e) {
            LOG.warn(
                    "The handler of the queue {} has failed in delivery {} of item {}",
                    queue,
                    item.deliveries(),
                    item.number(),
                    e);
        } finally {
            end(item, isDone);
        }
    }

    private void end(QueueItem item, boolean isDone) {
        update(() -> {
            running.remove(item);
            finishedInThisTick++;
            if (isDone) {
                finished.add(item);
            } else {
                Duration delay = Duration.ofSeconds(1L << Math.min(item.deliveries() - 1, RETRY_DOUBLINGS_MAX));
                send(new RetryItems(queue, List.of(item.number()), delay), lost -> {}, () -> {});
            }
        });
    }

    private void claim(int most) {
        isClaiming = true;
        mayHaveItems = false;
        send(
                new ClaimItems(queue, most, options.lease()),
                claimed -> {
                    isClaiming = false;
                    mayHaveItems |= claimed.hasMore();
                    hasSuspect = claimed.isSuspect();
                    waiting.addAll(claimed.items());
                    claimed.items().forEach(item -> waitingBytes += item.body().size());
                },
                () -> {
                    isClaiming = false;
                    mayHaveItems = true;
                });
    }

    /** The group reads each body that it removes, so a batch is limited in bytes too. */
    private void acknowledge() {
        List<QueueItem> batch = new ArrayList<>();
        for (long bytes = 0;
                !finished.isEmpty() && batch.size() < MarketLimits.BATCH_ITEMS && bytes < MarketLimits.PAGE_BYTES; ) {
            bytes += finished.element().body().size();
            batch.add(finished.remove());
        }
        isAcknowledging = true;
        boolean isRepeated = isFailing;
        send(
                new AcknowledgeItems(queue, numbers(batch.stream())),
                lost -> {
                    isAcknowledging = false;
                    if (!lost.isEmpty() && !isRepeated) {
                        LOG.warn(
                                "The leases of {} items of the queue {} have ended before their acknowledgment",
                                lost.size(),
                                queue);
                    }
                },
                () -> {
                    isAcknowledging = false;
                    finished.addAll(batch);
                });
    }

    private void extendLeases() {
        List<Long> held = numbers(Streams.concat(waiting.stream(), running.stream(), finished.stream()));
        for (List<Long> batch : Lists.partition(held, MarketLimits.BATCH_ITEMS)) {
            List<QueueItem> unstarted = List.copyOf(waiting);
            send(new ExtendLeases(queue, batch, options.lease()), lost -> forget(unstarted, lost), () -> {});
        }
    }

    /** Another worker may have these items by now. A later delivery to this one has another count, and stays. */
    private void forget(List<QueueItem> unstarted, List<Long> lost) {
        for (QueueItem item : unstarted) {
            if (lost.contains(item.number()) && waiting.remove(item)) {
                waitingBytes -= item.body().size();
            }
        }
    }

    private void giveBackWaiting() {
        for (List<Long> batch : Lists.partition(numbers(waiting.stream()), MarketLimits.BATCH_ITEMS)) {
            send(new GiveBackItems(queue, batch), lost -> {}, () -> {});
        }
        waiting.clear();
        waitingBytes = 0;
    }

    private static List<Long> numbers(Stream<QueueItem> items) {
        return items.map(QueueItem::number).sorted().distinct().toList();
    }

    /** Both callbacks run under the lock. An item whose command fails comes back when its lease expires. */
    private <R> void send(Command<R> command, Consumer<R> onDone, Runnable onFailure) {
        commandsInFlight++;
        actions.add(() -> {
            var _ = CompletableFuture.completedFuture(command)
                    .thenCompose(client::submit)
                    .thenApply(Answer::orThrow)
                    .whenComplete((answer, failure) -> update(() -> {
                        commandsInFlight--;
                        if (failure == null) {
                            isFailing = false;
                            onDone.accept(answer);
                        } else {
                            pauseAfter(failure);
                            onFailure.run();
                        }
                    }));
        });
    }

    private void pauseAfter(Throwable failure) {
        if (!isFailing) {
            LOG.warn(
                    "The worker cannot use the queue {}, and keeps trying: {}",
                    queue,
                    String.valueOf(failure.getCause()));
        }
        isFailing = true;
        isPaused = true;
    }
}
