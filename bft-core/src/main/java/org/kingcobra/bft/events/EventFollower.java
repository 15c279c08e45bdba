package org.kingcobra.bft.events;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.PositionLostException.Reason;
import org.kingcobra.bft.internal.text.TypeCheck;
import org.kingcobra.bft.internal.typed.ReadEvents;
import org.kingcobra.bft.internal.typed.ReadEvents.Outcome;
import org.kingcobra.bft.internal.typed.ReadEvents.Position;
import org.kingcobra.bft.internal.typed.ReadEvents.Start;
import org.kingcobra.bft.internal.util.VirtualTime;
import org.kingcobra.bft.schema.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the events that a typed service retains, each once and in the order of their publication. The service must call
 * {@code Definition.retainEvents}.
 *
 * <pre>{@code
 * try (EventFollower<Expired> follower = EventFollower.of(client, "inventory", Expired.class)) {
 *     follower.seek(index.position());
 *     while (true) {
 *         EventPage<Expired> page = follower.next();
 *         index.commit(page.events(), page.position()); // in one transaction
 *     }
 * }
 * }</pre>
 *
 * <p>Each page is a linearizable read, on which f+1 replicas agree. The follower reads only when the program asks, so a slow
 * program loses nothing within the retention. A follower that has caught up reads when the group pushes an event, and
 * otherwise once a second. While the group is down, it logs a warning and keeps trying.
 *
 * <p>A follower begins at {@link EventPosition#START}. It is for one thread at a time: interrupt that thread to end a wait.
 */
@API(status = API.Status.STABLE)
public final class EventFollower<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventFollower.class);

    /** The pause after a failed read, and the longest wait for a push. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The group pushes events by subject, so a follower of all subjects reads this often once it has caught up. */
    private static final long ALL_SUBJECTS_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A poll reports a read that has had no answer for this long, although the client's own timeout may be longer. */
    private static final long READ_OVERDUE_SECONDS = 5;

    private record EventType<E>(String name, Optional<RecordCodec<?>> codec, Function<ByteString, E> decoder) {}

    private final Client client;
    private final String service;
    private final Map<String, EventType<E>> typesByName = new TreeMap<>();
    private final List<Client.Subscription> subscriptions = new ArrayList<>();

    /** Holds one element if an event was pushed since the last read began. */
    private final BlockingQueue<Boolean> pushes = new ArrayBlockingQueue<>(1);

    private ReadEvents query;

    /** A read outlasts a poll that times out, so short polls make progress too. */
    private @Nullable CompletableFuture<Reply> reading;

    /** The time of the next read, unless a push comes earlier. */
    private long dueNanos;

    private long readingSinceNanos;

    /** Why the last read has failed; null if it has succeeded. */
    private @Nullable Throwable lastFailure;

    private boolean hasReadSinceSeek;
    private boolean hasSubscribed;
    private boolean isClosed;

    private EventFollower(Client client, String service, UnaryOperator<String> topicOfName, List<EventType<E>> types) {
        this.client = client;
        this.service = service;
        dueNanos = nanoTime();
        types.forEach(type -> typesByName.put(type.name(), type));
        query = new ReadEvents(
                Start.POSITION,
                Position.START,
                typesByName.keySet().stream().map(topicOfName).toList(),
                typesByName.values().stream()
                        .map(type -> type.codec().map(RecordCodec::hashes).orElse(ByteString.EMPTY))
                        .toList());
    }

    /**
     * A follower of the events that a service publishes without a subject. It sends nothing before the first poll.
     *
     * @param service the name of its mount, such as {@code inventory}
     * @param types the classes of the events. A sealed interface stands for all its cases
     * @throws IllegalArgumentException unless these are 1 to 256 classes that can be encoded
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The other method only reads the array.
    public static <E> EventFollower<E> of(Client client, String service, Class<? extends E>... types) {
        return of(client, service, "", types);
    }

    /** As {@link #of(Client, String, Class[])}, for the events that are published about one subject. */
    @SafeVarargs
    public static <E> EventFollower<E> of(Client client, String service, String subject, Class<? extends E>... types) {
        List<EventType<E>> cases = new ArrayList<>();
        for (Class<? extends E> type : types) {
            addCases(type, cases);
        }
        return new EventFollower<>(client, service, about(subject), cases);
    }

    /**
     * As {@link #of(Client, String, Class[])}, for the events about all subjects and those without one. A projection needs this.
     * {@link EventPage.Event#subject()} gives each event's subject.
     *
     * <p>The follower skips the events that a guard hides from this client at the time of the read. It gets no pushes, and
     * reads every 200 ms once it has caught up.
     */
    @SafeVarargs
    public static <E> EventFollower<E> ofAllSubjects(Client client, String service, Class<? extends E>... types) {
        List<EventType<E>> cases = new ArrayList<>();
        for (Class<? extends E> type : types) {
            addCases(type, cases);
        }
        return new EventFollower<>(client, service, ReadEvents::allSubjectsOf, cases);
    }

    private static UnaryOperator<String> about(String subject) {
        return name -> subject.isEmpty() ? name : name + "/" + subject;
    }

    private static <E> void addCases(Class<? extends E> type, List<EventType<E>> cases) {
        if (type.isInterface()) {
            checkArgument(type.isSealed(), "%s is not sealed: name the classes of its events", type.getName());
            for (Class<?> each : type.getPermittedSubclasses()) {
                addCases(each.asSubclass(type), cases);
            }
        } else {
            RecordCodec<? extends E> codec = RecordCodec.of(type);
            cases.add(new EventType<>(
                    codec.name(),
                    Optional.of(codec),
                    body -> Answer.of(Reply.done(body), codec).orThrow()));
        }
    }

    /**
     * A follower for a program that lacks the service's classes. Each value is the event's Protocol Buffers message.
     *
     * @param subject empty for the events without a subject
     * @param names 1 to 256 names of events, as the group's schema lists them
     */
    public static EventFollower<ByteString> ofBytes(Client client, String service, String subject, List<String> names) {
        return new EventFollower<>(client, service, about(subject), undecoded(names));
    }

    /** As {@link #ofBytes}, for the events that {@link #ofAllSubjects} reads. */
    public static EventFollower<ByteString> ofBytesOfAllSubjects(Client client, String service, List<String> names) {
        return new EventFollower<>(client, service, ReadEvents::allSubjectsOf, undecoded(names));
    }

    private static List<EventType<ByteString>> undecoded(List<String> names) {
        return names.stream()
                .map(name -> new EventType<ByteString>(name, Optional.empty(), body -> body))
                .toList();
    }

    /** Continues with the event after a position. The next page confirms the position, and comes even without events. */
    public void seek(EventPosition position) {
        seek(Start.POSITION, new Position(position.number(), position.hash()));
    }

    /** As {@link #seek}, to the oldest event that the service retains when the next page is read. */
    public void seekToOldest() {
        seek(Start.OLDEST, Position.START);
    }

    /** As {@link #seek}, to the end of the stream. The next page has no events, and gives that position. */
    public void seekToNewest() {
        seek(Start.NEWEST, Position.START);
    }

    private void seek(Start start, Position after) {
        query = new ReadEvents(start, after, query.topics(), query.hashes());
        reading = null;
        hasReadSinceSeek = false;
        dueNanos = nanoTime();
    }

    /**
     * Waits for the next page, however long that takes. If this throws, the follower stays at its position.
     *
     * @throws PositionLostException if the position is beyond the retention, or belongs to another history
     * @throws RefusedException with {@link CoreStatus#UNKNOWN_REQUEST} if no service of this name retains events, with
     *     {@link CoreStatus#MALFORMED_COMMAND} if it declares none of the types, with {@link CoreStatus#TYPES_DIFFER} if it
     *     declares one with other records, or if the group does not permit the client
     * @throws ClientException if the client has ended permanently: it is closed or not permitted, or its embedded group has stopped
     * @throws IllegalStateException if the follower is closed, or this program's classes cannot read an event
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public EventPage<E> next() throws InterruptedException {
        return awaitPage(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /**
     * As {@link #next()}, but with a timeout. The call can take longer while the
     * client waits for memory, and when it subscribes to the pushes, which it does once.
     *
     * @return empty if there is nothing new, or if a read has waited for less than 5 seconds. The next poll continues that read
     * @throws EventsUnavailableException at the timeout, if the last read has failed or has waited for 5 seconds. Poll again
     * @throws IllegalStateException as {@link #next()} does
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public Optional<EventPage<E>> poll(Duration timeout) throws InterruptedException {
        Optional<EventPage<E>> page = awaitPage(timeout);
        if (lastFailure != null) {
            throw new EventsUnavailableException(service, String.valueOf(lastFailure.getMessage()), lastFailure);
        } else if (reading != null
                && nanoTime() - readingSinceNanos >= TimeUnit.SECONDS.toNanos(READ_OVERDUE_SECONDS)) {
            throw new EventsUnavailableException(service, "no answer within " + READ_OVERDUE_SECONDS + " s", null);
        }
        return page;
    }

    private Optional<EventPage<E>> awaitPage(Duration timeout) throws InterruptedException {
        checkState(!isClosed, "the follower of %s is closed: make a new one", service);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long deadlineNanos = nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        Optional<EventPage<E>> page = Optional.empty();
        while (page.isEmpty() && (reading != null || awaitTurn(deadlineNanos))) {
            try {
                page = read(deadlineNanos).flatMap(this::advance);
            } catch (TimeoutException e) {
                break;
            }
        }
        return page;
    }

    /** Waits until the next read is due or an event is pushed. Returns false if the deadline comes first. */
    private boolean awaitTurn(long deadlineNanos) throws InterruptedException {
        long now = nanoTime();
        long untilDue = dueNanos - now;
        long untilDeadline = Math.max(0, deadlineNanos - now);
        if (untilDue > 0 && !hasSubscribed && lastFailure == null && !readsAllSubjects()) {
            subscribe();
            return true; // An event may have been published before the subscription began.
        }
        return awaitPush(Math.min(untilDue, untilDeadline)) || untilDue <= untilDeadline;
    }

    private boolean awaitPush(long nanos) throws InterruptedException {
        if (client instanceof VirtualTime time) {
            time.await(() -> !pushes.isEmpty(), nanos);
            return pushes.poll() != null;
        }
        return pushes.poll(nanos, TimeUnit.NANOSECONDS) != null;
    }

    private boolean readsAllSubjects() {
        return ReadEvents.isForAllSubjects(query.topics().get(0));
    }

    private long nanoTime() {
        return client instanceof VirtualTime time ? time.nanoTime() : System.nanoTime();
    }

    /** A push only ends the pause early. So a lost push delays an event, and a false one costs a read. */
    private void subscribe() {
        hasSubscribed = true;
        try {
            for (String topic : query.topics()) {
                subscriptions.add(client.subscribe(topic, event -> pushes.offer(true), gap -> pushes.offer(true)));
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.warn(
                    "the follower of {} gets no pushes, so events come up to a second late: {}",
                    service,
                    e.getMessage());
        }
    }

    /** The group's reply. It is empty if the read has failed and should be repeated. */
    private Optional<Reply> read(long deadlineNanos) throws InterruptedException, TimeoutException {
        Throwable failure;
        try {
            if (reading == null) {
                ByteString body = RecordCodec.of(ReadEvents.class).encode(query);
                readingSinceNanos = nanoTime();
                reading = client.submitRead(
                        NamedRequest.TAG, new NamedRequest(ReadEvents.nameFor(service), body).encode());
            }
            Reply reply = reading.get(deadlineNanos - nanoTime(), TimeUnit.NANOSECONDS);
            reading = null;
            if (lastFailure != null) {
                LOG.info("the follower of {} reaches the group again", service);
            }
            lastFailure = null;
            return Optional.of(reply);
        } catch (ExecutionException e) {
            failure = requireNonNull(e.getCause());
        } catch (ClientException e) {
            failure = e;
        }
        reading = null;
        pauseAfter(failure);
        return Optional.empty();
    }

    /** Throws a failure that another read cannot overcome. */
    private void pauseAfter(Throwable failure) {
        if (!(failure instanceof ClientException)
                || failure instanceof GroupClosedException
                || failure instanceof GroupStoppedException
                || failure instanceof ClientNotPermittedException) {
            Throwables.throwIfUnchecked(failure);
            throw new IllegalStateException("the client has failed", failure);
        }
        if (lastFailure == null) {
            LOG.warn(
                    "the follower of {} cannot read ({}), and keeps trying: check the group",
                    service,
                    failure.getMessage());
        }
        lastFailure = failure;
        dueNanos = nanoTime() + PAUSE_NANOS;
    }

    /** Moves to the end of a page, and returns the page unless it brings nothing new. */
    private Optional<EventPage<E>> advance(Reply reply) {
        ReadEvents.Page page = pageOf(reply);
        List<EventPage.Event<E>> events =
                page.events().stream().map(this::decode).toList();
        boolean isNew = !hasReadSinceSeek || !page.position().equals(query.after());
        boolean isCaughtUp = page.outcome() == Outcome.CAUGHT_UP;
        query = new ReadEvents(Start.POSITION, page.position(), query.topics(), query.hashes());
        hasReadSinceSeek = true;
        long pauseNanos = readsAllSubjects() ? ALL_SUBJECTS_PAUSE_NANOS : PAUSE_NANOS;
        dueNanos = nanoTime() + (isCaughtUp ? pauseNanos : 0);
        return isNew ? Optional.of(new EventPage<>(events, positionOf(page.position()), isCaughtUp)) : Optional.empty();
    }

    private ReadEvents.Page pageOf(Reply reply) {
        if (reply.is(CoreStatus.UNKNOWN_REQUEST)) {
            throw new RefusedException(
                    CoreStatus.UNKNOWN_REQUEST,
                    "no service named " + service
                            + " retains events: check the name, or call retainEvents in a new version of it");
        } else if (reply.is(CoreStatus.TYPES_DIFFER)) {
            throw new RefusedException(
                    CoreStatus.TYPES_DIFFER,
                    TypeCheck.explain(
                            reply.text(),
                            (name, layout) -> Optional.ofNullable(typesByName.get(name))
                                    .flatMap(EventType::codec)
                                    .map(codec -> codec.differenceFrom(layout))
                                    .orElse(layout)));
        }
        ReadEvents.Page page =
                Answer.of(reply, RecordCodec.of(ReadEvents.Page.class)).orThrow();
        if (page.outcome() == Outcome.BEYOND_RETENTION || page.outcome() == Outcome.OTHER_HISTORY) {
            throw new PositionLostException(
                    service,
                    page.outcome() == Outcome.BEYOND_RETENTION ? Reason.BEYOND_RETENTION : Reason.OTHER_HISTORY,
                    positionOf(query.after()),
                    positionOf(page.position()));
        }
        return page;
    }

    private EventPage.Event<E> decode(ReadEvents.Event event) {
        EventType<E> type = requireNonNull(typesByName.get(ReadEvents.nameOf(event.topic())));
        return new EventPage.Event<>(
                positionOf(event.position()),
                Instant.EPOCH.plus(event.timeMicros(), ChronoUnit.MICROS),
                type.name(),
                ReadEvents.subjectOf(event.topic()),
                type.decoder().apply(event.body()));
    }

    private static EventPosition positionOf(Position position) {
        return new EventPosition(position.number(), position.hash());
    }

    /** Ends the follower's subscriptions. The client stays open, and the group keeps nothing for a follower. */
    @Override
    public void close() {
        isClosed = true;
        subscriptions.forEach(Client.Subscription::close);
        subscriptions.clear();
    }
}
