package org.kingcobra.market.typed;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logic that a worker and a subscriber share: the lock, the commands in flight, and the two ways to stop.
 *
 * <p>This class is thread-safe. It decides under its lock, and calls the client and the handlers outside it.
 */
@API(status = API.Status.INTERNAL)
public abstract sealed class ConsumerLoop permits SubscriberLoop, WorkerLoop {
    /** The owner of a loop calls {@link #tick} this often. */
    public static final Duration TICK = Duration.ofSeconds(1);

    /** A handler has this many ticks to end after an interrupt. The group then has as many to take the results of an aborted loop. */
    static final int GRACE_TICKS = 5;

    private static final long NEVER = Long.MAX_VALUE;

    final Logger log;
    final Client client;
    /** Names the loop in its log, such as "The worker of the queue jobs". */
    final String label;

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    /** The commands and handlers that are decided, and not begun yet. */
    private final ArrayDeque<Runnable> actions = new ArrayDeque<>();

    private Client.Subscription events = () -> {};
    private long ticks;
    private long lastTick = NEVER;
    private int commandsInFlight;
    private boolean isPaused;
    private boolean isFailing;
    private boolean isStopping;
    private boolean hasEnded;
    private boolean isActing;

    ConsumerLoop(Client client, Class<?> logger, String label) {
        this.client = client;
        this.label = label;
        log = LoggerFactory.getLogger(logger);
    }

    /** Starts what the present state calls for. It runs under the lock after each change, as the next three methods do. */
    abstract void decide();

    abstract void onTick();

    abstract void interruptHandlers();

    abstract boolean hasRunningHandlers();

    /** Listens before the first command, so that no work can arrive unnoticed. It throws as {@link Client#on} does. */
    final void listen(Class<?> event, String subject, Runnable wakeUp) {
        Client.Subscription listener = client.on(event, subject, _ -> update(wakeUp));
        listener.onFailure(failure -> {
            if (failure instanceof ClientException) {
                log.warn("{} stops: {}", label, failure.getMessage());
                stop();
            } else {
                update(wakeUp);
            }
        });
        update(() -> {
            events = listener;
            wakeUp.run();
        });
    }

    /** Repeats what has failed, and does all else that depends on time. */
    public final void tick() {
        update(() -> {
            ticks++;
            isPaused = false;
            if (!hasEnded) {
                onTick();
            }
        });
    }

    /** Takes no further work, and lets the running handlers finish. */
    public final void stop() {
        update(this::beginStop);
    }

    final void beginStop() {
        isStopping = true;
        isPaused = false;
        actions.add(events::close);
    }

    /** Stops, and interrupts the handlers. The loop then ends within a few ticks, even if a handler or the group does not respond. */
    public final void abort() {
        update(() -> {
            beginStop();
            lastTick = Math.min(lastTick, ticks + 2 * GRACE_TICKS);
            interruptHandlers();
        });
    }

    /** Completes after a stop or the client's end, once the handlers have ended and their results were sent. */
    public final CompletableFuture<Void> stopped() {
        return stopped;
    }

    final long ticks() {
        return ticks;
    }

    final boolean isStopping() {
        return isStopping;
    }

    /** After a failure, the next attempt waits for a tick. */
    final boolean isPaused() {
        return isPaused;
    }

    final boolean isFailing() {
        return isFailing;
    }

    /** Runs an action once the lock is free. */
    final void act(Runnable action) {
        actions.add(action);
    }

    /** Applies a change, and performs all that follows from it. One thread at a time acts, so answers that come at once do not recurse. */
    final void update(Runnable change) {
        synchronized (this) {
            change.run();
            if (!hasEnded) {
                decide();
                hasEnded = ticks >= lastTick || (isStopping && !hasRunningHandlers() && commandsInFlight == 0);
                if (hasEnded) {
                    actions.add(() -> stopped.complete(null));
                }
            }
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

    /** Sends a command for which a refusal is a failure. */
    final <R> void send(Command<R> command, Consumer<R> onDone, Runnable onFailure) {
        exchange(
                command,
                answer -> {
                    if (answer.isDone()) {
                        onDone.accept(answer.orThrow());
                    } else {
                        pauseAfter(answer);
                        onFailure.run();
                    }
                },
                onFailure);
    }

    /** Both callbacks run under the lock. */
    final <R> void exchange(Command<R> command, Consumer<Answer<R>> onAnswer, Runnable onFailure) {
        commandsInFlight++;
        actions.add(() -> {
            var _ = CompletableFuture.completedFuture(command)
                    .thenCompose(client::submit)
                    .whenComplete((answer, failure) -> update(() -> {
                        commandsInFlight--;
                        if (failure == null) {
                            isFailing &= !answer.isDone();
                            onAnswer.accept(answer);
                        } else {
                            pauseAfter(failure instanceof CompletionException ? failure.getCause() : failure);
                            onFailure.run();
                        }
                    }));
        });
    }

    final void pauseAfter(@Nullable Object failure) {
        if (!isFailing) {
            log.warn("{} cannot use the group, and keeps trying: {}", label, String.valueOf(failure));
        }
        isFailing = true;
        isPaused = true;
    }
}
