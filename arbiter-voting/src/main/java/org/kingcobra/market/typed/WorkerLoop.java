package org.kingcobra.market.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MarketEvents.ItemsReady;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.RetryItems;

/**
 * The logic of a {@link Worker}, without threads or a clock.
 *
 * <p>It claims enough items for its handlers, plus a part of what they have finished lately. So fast handlers get large batches, and slow
 * ones keep no items from other workers. At most one claim and one acknowledgment are in flight, and whatever accumulates meanwhile forms
 * the next batch. After the queue has run empty, only an {@link ItemsReady} event causes another claim.
 *
 * <p>It holds at most one suspect item. The items beside one that crashes the worker become suspect too, and then no longer meet it.
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.INTERNAL)
public final class WorkerLoop extends ConsumerLoop {
    private static final int EXTENSIONS_PER_LEASE = 3;
    /** The loop claims this part of the items of the last two ticks in advance. */
    private static final int AHEAD_PARTS = 4;

    private static final int AHEAD_ITEMS_MAX = 2 * MarketLimits.BATCH_ITEMS;
    private static final int AHEAD_BYTES_MAX = 16 << 20;

    /** The most handlers that are replaced after ignoring their interrupt. Further handlers keep their places, which bounds the threads. */
    private static final int HUNG_HANDLERS_MAX = 64;

    /** One delivery of an item to this worker. */
    private static final class Held {
        final QueueItem item;
        final long token;
        final HandlerRun run = new HandlerRun();
        /** The tick at which the handler is interrupted, or was. */
        long interruptTick;

        boolean isAborted;
        /** The handler sets it before it ends. */
        @Nullable
        AnswerQueueItem answer;

        Held(QueueItem item, long token) {
            this.item = item;
            this.token = token;
        }
    }

    private final String queue;
    private final Worker.Options options;
    private final Worker.JobHandler<QueueItem> handler;
    private final Executor handlers;
    private final FailureStreak streak = new FailureStreak();

    private final ArrayDeque<Held> waiting = new ArrayDeque<>();
    private final Set<Held> running = new LinkedHashSet<>();
    private final ArrayDeque<Held> finished = new ArrayDeque<>();
    private final Set<Held> answering = new LinkedHashSet<>();
    /** The results that have not reached the group. Their tokens make it safe to send them again. */
    private final List<Runnable> unsent = new ArrayList<>();

    private @Nullable Held suspect;
    private long waitingBytes;
    private long lastFailed;
    private int hungHandlers;
    private int finishedInThisTick;
    private int finishedInLastTick;
    private boolean mayHaveItems;
    private boolean isClaiming;
    private boolean isAcknowledging;

    /** @param handlers runs each task at once */
    public WorkerLoop(Client client, String queue, Worker.Options options, Worker.Handler handler, Executor handlers) {
        this(client, queue, options, handlers, item -> {
            handler.handle(item);
            return null;
        });
    }

    /** Creates a loop whose handler answers each item with a command. */
    public WorkerLoop(
            Client client,
            String queue,
            Worker.Options options,
            Executor handlers,
            Worker.JobHandler<QueueItem> handler) {
        super(client, Worker.class, "The worker of the queue " + queue);

        this.queue = queue;
        this.options = options;
        this.handler = handler;
        this.handlers = handlers;
    }

    /** Begins to claim items. It throws as {@link Client#on} does. */
    public void start() {
        listen(ItemsReady.class, queue, () -> mayHaveItems = true);
    }

    @Override
    void onTick() {
        finishedInLastTick = finishedInThisTick;
        finishedInThisTick = 0;
        if (finishedInLastTick == 0) {
            giveBackWaiting();
        }
        sendAgain();
        for (Held held : List.copyOf(running)) {
            if (ticks() == held.interruptTick) {
                held.run.interrupt();
            } else if (ticks() == held.interruptTick + GRACE_TICKS) {
                log.error(
                        "{} leaves behind the handler of item {}, which ignores its interrupt",
                        label,
                        held.item.number());
                running.remove(held);
                hungHandlers++;
                failed(held, new InterruptedException());
            }
        }
        if (ticks() % Math.max(1, options.lease().dividedBy(TICK) / EXTENSIONS_PER_LEASE) == 0) {
            extendLeases();
        }
    }

    private void sendAgain() {
        unsent.forEach(Runnable::run);
        unsent.clear();
    }

    @Override
    void interruptHandlers() {
        for (Held held : running) {
            if (ticks() < held.interruptTick) {
                held.isAborted = true;
                held.interruptTick = ticks();
                held.run.interrupt();
            }
        }
    }

    @Override
    boolean hasRunningHandlers() {
        return !running.isEmpty();
    }

    @Override
    void decide() {
        if (isStopping()) {
            giveBackWaiting();
            if (!isPaused()) {
                sendAgain();
            }
        }
        int places = options.handlers() - Math.max(0, hungHandlers - HUNG_HANDLERS_MAX);
        while (running.size() < places && !waiting.isEmpty()) {
            Held held = waiting.remove();
            waitingBytes -= held.item.body().size();
            // The next tick may come at once, so it does not count.
            held.interruptTick = ticks() + 1 + Math.ceilDiv(options.runTimeMax().toMillis(), TICK.toMillis());
            running.add(held);
            act(() -> handlers.execute(() -> handle(held)));
        }
        if (!isPaused() && !isAcknowledging && !finished.isEmpty()) {
            acknowledge();
        }
        int ahead = streak.isSlow()
                ? 0
                : Math.min(AHEAD_ITEMS_MAX, (finishedInThisTick + finishedInLastTick) / AHEAD_PARTS);
        int wanted = places + ahead - running.size() - waiting.size();
        boolean mayClaim = !isPaused() && !isClaiming && !isStopping() && waitingBytes < AHEAD_BYTES_MAX;
        if (mayClaim && mayHaveItems && wanted > 0 && streak.allowsClaim(ticks())) {
            claim(Math.min(wanted, MarketLimits.BATCH_ITEMS));
        }
    }

    private void handle(Held held) {
        Optional<Throwable> failure = held.run.call(() -> {
            Command<?> answer = handler.handle(held.item);
            held.answer = answer == null ? null : AnswerQueueItem.of(queue, held.item.number(), held.token, answer);
        });
        update(() -> {
            if (!running.remove(held)) {
                hungHandlers--;
                return;
            }
            finishedInThisTick++;
            if (failure.isPresent()) {
                failed(held, failure.get());
            } else if (held.answer != null) {
                answering.add(held);
                answer(held, held.answer);
            } else {
                streak.succeeded();
                finished.add(held);
            }
        });
    }

    /** It is safe to send an answer again, because the first one that takes effect removes the item. */
    private void answer(Held held, AnswerQueueItem answer) {
        Runnable again = () -> unsent.add(() -> {
            if (ticks() < held.interruptTick) {
                answer(held, answer);
            } else {
                answering.remove(held);
                retry(
                        held,
                        "the answer could not be sent within the run time: check its size against the group's largest request");
            }
        });
        exchange(
                answer,
                result -> {
                    if (result.is(CoreStatus.DEADLINE_EXCEEDED)) {
                        pauseAfter(result);
                        again.run();
                        return;
                    }
                    answering.remove(held);
                    if (result.isDone()) {
                        streak.succeeded();
                        released(List.of(held));
                    } else {
                        String error = "the answer " + answer.command() + " was refused: " + result;
                        log.warn("{} has failed at item {}: {}", label, held.item.number(), error);
                        retry(held, error);
                    }
                },
                again);
    }

    private void failed(Held held, Throwable thrown) {
        if (held.isAborted) {
            giveBack(List.of(held));
            return;
        }
        String error = ticks() >= held.interruptTick
                ? "the handler has exceeded its run time of " + options.runTimeMax()
                        + ": make it faster, or call Worker.Options.withRunTimeMax"
                : thrown.toString();
        log.warn(
                "{} has failed in delivery {} of item {}: {}",
                label,
                held.item.deliveries(),
                held.item.number(),
                error,
                thrown);
        retry(held, error);
    }

    private void retry(Held held, String error) {
        lastFailed = held.item.number();
        if (streak.failed(held.item.deliveries(), ticks())) {
            log.warn(
                    "{} slows down until an item succeeds, because {} in a row have failed",
                    label,
                    FailureStreak.FAILURES);
            giveBackWaiting();
        }
        List<Duration> delays = options.retryDelays();
        Duration delay = delays.get(Math.min(held.item.deliveries(), delays.size()) - 1);
        List<Held> one = List.of(held);
        report(new RetryItems(queue, numbers(one), delay, tokens(one), storable(error), streak.excuses(ticks())), one);
    }

    /** The group refuses a text with U+0000, or with half of a surrogate pair. */
    private static String storable(String error) {
        String shortened = Ascii.truncate(error, MarketLimits.ERROR_CHARACTERS, "...");
        return new String(shortened.getBytes(UTF_8), UTF_8).replace('\0', '?');
    }

    /** A slow worker tries the items in turn, because the first ones may be bad. */
    private void claim(int most) {
        isClaiming = true;
        mayHaveItems = false;
        streak.claimed(ticks());
        send(
                new ClaimItems(queue, most, options.lease(), suspect != null, streak.isSlow() ? lastFailed : 0),
                this::claimed,
                () -> {
                    isClaiming = false;
                    mayHaveItems = true;
                });
    }

    private void claimed(ClaimedItems batch) {
        isClaiming = false;
        mayHaveItems |= batch.hasMore();
        for (QueueItem item : batch.items()) {
            waiting.add(new Held(item, batch.token()));
            waitingBytes += item.body().size();
        }
        if (batch.isSuspect()) {
            suspect = waiting.getLast();
        }
    }

    /** The group reads each body that it removes, so a batch is limited in bytes too. */
    private void acknowledge() {
        List<Held> batch = new ArrayList<>();
        for (long bytes = 0;
                !finished.isEmpty() && batch.size() < MarketLimits.BATCH_ITEMS && bytes < MarketLimits.PAGE_BYTES; ) {
            bytes += finished.element().item.body().size();
            batch.add(finished.remove());
        }
        isAcknowledging = true;
        boolean isRepeated = isFailing();
        send(
                new AcknowledgeItems(queue, numbers(batch), tokens(batch)),
                lost -> {
                    isAcknowledging = false;
                    released(batch);
                    if (!lost.isEmpty() && !isRepeated) {
                        log.warn("{} has lost the leases of {} items before their acknowledgment", label, lost.size());
                    }
                },
                () -> {
                    isAcknowledging = false;
                    finished.addAll(batch);
                });
    }

    private void extendLeases() {
        for (List<Held> batch : Iterables.partition(
                Iterables.concat(waiting, running, finished, answering), MarketLimits.BATCH_ITEMS)) {
            send(
                    new ExtendLeases(queue, numbers(batch), options.lease(), tokens(batch)),
                    lost -> forget(batch, lost),
                    () -> {});
        }
    }

    /** Another worker may have these items by now, so no handler begins them. */
    private void forget(List<Held> batch, List<Long> lost) {
        for (Held held : batch) {
            if (lost.contains(held.item.number()) && waiting.remove(held)) {
                waitingBytes -= held.item.body().size();
                released(List.of(held));
            }
        }
    }

    private void giveBackWaiting() {
        Lists.partition(List.copyOf(waiting), MarketLimits.BATCH_ITEMS).forEach(this::giveBack);
        waiting.clear();
        waitingBytes = 0;
    }

    private void giveBack(List<Held> batch) {
        report(new GiveBackItems(queue, numbers(batch), tokens(batch)), batch);
    }

    private void report(Command<List<Long>> result, List<Held> batch) {
        send(result, _ -> released(batch), () -> unsent.add(() -> report(result, batch)));
    }

    /** The claims since the suspect item have skipped the others. */
    private void released(List<Held> batch) {
        if (suspect != null && batch.contains(suspect)) {
            suspect = null;
            mayHaveItems = true;
        }
    }

    private static List<Long> numbers(List<Held> batch) {
        return batch.stream().map(held -> held.item.number()).toList();
    }

    private static List<Long> tokens(List<Held> batch) {
        return batch.stream().map(held -> held.token).toList();
    }
}
