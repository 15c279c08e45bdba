package org.kingcobra.bft.events;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.PositionLostException.Reason;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.text.SafeText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Client#on}: it runs an {@link EventFollower} without a thread, and passes its events to a listener.
 *
 * <p>The feed reads when it is woken, and goes on until it has caught up. A hint wakes it. Its client must also wake it
 * after each {@link #PAUSE} without a read, because a hint may be lost and a read may fail. It has one read or one page at a time, so a slow
 * listener costs no memory. This class is thread-safe.
 *
 * @param <E> the type of the events
 */
@API(status = API.Status.INTERNAL)
public final class EventFeed<E> implements Client.Subscription {
    /** The longest time without a read. Each idle listener costs the group one read in this time. */
    public static final Duration PAUSE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(EventFeed.class);

    /**
     * The environment of a feed.
     *
     * @param reader sends a named query
     * @param executor runs the reads and the listener, which may both block
     */
    public record Io(Function<ByteString, CompletableFuture<Reply>> reader, Consumer<Runnable> executor) {}

    private final Client client;
    private final String topic;
    private final Consumer<? super E> listener;
    private final Io io;

    // One run at a time uses these three fields.
    private final EventFollower<E> follower;
    private @Nullable CompletableFuture<Reply> reading;
    private boolean isFailing;

    /** Whether a run is under way. The start counts as one. */
    private boolean isBusy = true;

    private boolean isDue;
    private @Nullable RuntimeException end;
    private volatile Optional<Consumer<RuntimeException>> onFailure = Optional.empty();
    private volatile Client.Subscription hints = () -> {};
    private volatile boolean isClosed;

    /** Creates a feed that is not started yet. The arguments are those of {@link Client#on}. */
    public EventFeed(Client client, Class<E> type, String subject, Consumer<? super E> listener, Io io) {
        checkArgument(!type.isInterface(), "expected the class of an event, got the interface %s", type.getName());
        this.client = client;
        this.topic = NamedRequest.topic(type, subject);
        this.listener = listener;
        this.io = io;
        this.follower = EventFollower.of(client, ReadEvents.publisherOf(ReadEvents.nameOf(topic)), subject, type);
    }

    /** Starts at the newest event, and blocks until that position is known. It throws as {@link Client#on} does. */
    public EventFeed<E> start() {
        return start(future -> {});
    }

    /** Starts like {@link #start()}, for a client in virtual time. The waiter returns once a future is complete. */
    public EventFeed<E> start(Consumer<CompletableFuture<?>> waiter) {
        CompletableFuture<EventFeed<E>> started = startAsync();
        waiter.accept(started);
        try {
            return started.join();
        } catch (CompletionException e) {
            Throwables.throwIfUnchecked(requireNonNull(e.getCause()));
            throw e;
        }
    }

    /** Starts like {@link #start()}, without blocking. If the future fails, the feed is closed. */
    public CompletableFuture<EventFeed<E>> startAsync() {
        hints = client.onHint(topic, this::wake);
        return read(follower.requestForNewest())
                .thenApply(reply -> {
                    var unusedAsItIsEmpty = follower.advance(reply);
                    if (takeDue()) {
                        io.executor().accept(this::run);
                    }
                    return this;
                })
                .whenComplete((started, failure) -> {
                    if (failure != null) {
                        close();
                    }
                });
    }

    /** Reads the new events soon. During a run, any number of calls cause one further read. */
    public void wake() {
        synchronized (this) {
            isDue = true;
            if (isBusy || !takeDue()) {
                return;
            }
        }
        io.executor().accept(this::run);
    }

    /** Returns whether a read is due, which the caller must then run. */
    private synchronized boolean takeDue() {
        isBusy = isDue && !isClosed;
        isDue = false;
        return isBusy;
    }

    private CompletableFuture<Reply> read(ByteString query) {
        try {
            return io.reader().apply(query);
        } catch (ClientException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** This loops while reads complete at once, so a harness sees the exceptions of a listener, and its stack stays flat. */
    @SuppressWarnings("IllegalCatch") // The listener's exception is thrown again.
    private void run() {
        boolean isMoreDue = true;
        while (isMoreDue) {
            CompletableFuture<Reply> read = reading == null ? read(follower.request()) : reading;
            if (!read.isDone()) {
                reading = read;
                var _ = read.whenComplete((reply, failure) -> io.executor().accept(this::run));
                return;
            }
            reading = null;
            try {
                pageOf(read).ifPresent(this::deliver);
            } catch (RuntimeException | Error e) {
                if (takeDue()) {
                    io.executor().accept(this::run);
                }
                throw e;
            }
            isMoreDue = takeDue();
        }
    }

    private void deliver(EventPage<E> page) {
        if (!page.isCaughtUp()) {
            wake();
        }
        for (EventPage.Event<E> event : page.events()) {
            if (!isClosed) {
                hear(event);
            }
        }
    }

    /** A failed listener may have done any part of its work, so its event counts as a gap and is not repeated. */
    @SuppressWarnings("IllegalCatch") // It is thrown again, for the executor to log it or to fail a test.
    private void hear(EventPage.Event<E> event) {
        try {
            listener.accept(event.value());
        } catch (RuntimeException | Error e) {
            if (!isClosed) {
                onGap(
                        new IllegalStateException("the listener has failed at the position " + event.position(), e),
                        () -> follower.seek(event.position()));
            }
            throw e;
        }
    }

    private Optional<EventPage<E>> pageOf(CompletableFuture<Reply> read) {
        try {
            Optional<EventPage<E>> page = follower.advance(read.join());
            isFailing = false;
            return page;
        } catch (PositionLostException e) {
            onGap(e, () -> resumeAfter(e));
        } catch (UnreadableEventException e) {
            onGap(e, () -> follower.seek(e.position()));
        } catch (RefusedException e) {
            warnOnce(e);
        } catch (CompletionException e) {
            if (e.getCause() instanceof ClientException failure && EventFollower.isPermanent(failure)) {
                fail(failure);
            } else {
                warnOnce(requireNonNull(e.getCause()));
            }
        }
        return Optional.empty();
    }

    /** A listener that cannot learn of a gap must not get the events after it. */
    private void onGap(RuntimeException gap, Runnable skip) {
        Optional<Consumer<RuntimeException>> callback = onFailure;
        if (callback.isPresent()) {
            LOG.warn("the listener of {} may have missed events: {}", SafeText.of(topic), gap.getMessage());
            skip.run();
            wake();
            callback.get().accept(gap);
        } else {
            LOG.error(
                    "the listener of {} has ENDED, because it may have missed events: set Subscription.onFailure to go on after a gap",
                    SafeText.of(topic),
                    gap);
            end(gap);
        }
    }

    private void resumeAfter(PositionLostException lost) {
        if (lost.reason() == Reason.BEYOND_RETENTION) {
            follower.seekToOldest();
        } else {
            lost.recovered().ifPresentOrElse(follower::seek, follower::seekToNewest);
        }
    }

    private void warnOnce(Throwable failure) {
        if (!isFailing && !isClosed) {
            LOG.warn("the listener of {} cannot read ({}), and keeps trying", SafeText.of(topic), failure.getMessage());
        }
        isFailing = true;
    }

    /** Ends the feed, because its client has ended. */
    public void fail(ClientException reason) {
        end(reason);
    }

    private void end(RuntimeException reason) {
        Optional<Consumer<RuntimeException>> callback;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            end = reason;
            callback = onFailure;
        }
        hints.close();
        callback.ifPresent(present -> present.accept(reason));
    }

    @Override
    public void onFailure(Consumer<RuntimeException> callback) {
        RuntimeException earlier;
        synchronized (this) {
            onFailure = Optional.of(callback);
            earlier = end;
        }
        if (earlier != null) {
            callback.accept(earlier);
        }
    }

    /** Whether the feed has ended, so that its client may forget it. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        hints.close();
    }
}
