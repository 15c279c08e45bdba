package org.kingcobra.bft.events;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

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
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.events.PositionLostException.Reason;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.ReadEvents.Outcome;
import org.kingcobra.bft.internal.request.ReadEvents.Position;
import org.kingcobra.bft.internal.request.ReadEvents.Start;
import org.kingcobra.bft.internal.schema.TypeCheck;
import org.kingcobra.bft.internal.util.VirtualTime;
import org.kingcobra.bft.schema.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes a service's events in publication order, without gaps or duplicates, and can resume after a restart. Use it
 * to maintain a projection, such as a SQL table or a search index. {@code Definition.retainEvents} sets how many
 * events the service retains.
 *
 * <p>For exactly-once processing, store the effects of each page of events and the page's position in one transaction:
 *
 * <pre>{@code
 * record Sold(String show, int tickets) {}
 *
 * interface Database {
 *     EventPosition position(); // initially EventPosition.START
 *     void commit(List<EventPage.Event<Sold>> events, EventPosition position);
 * }
 *
 * void project(Client client, Database database) throws InterruptedException {
 *     try (EventFollower<Sold> follower = EventFollower.of(client, "tickets", Sold.class)) {
 *         follower.seek(database.position());
 *         while (true) {
 *             EventPage<Sold> page = follower.next();
 *             database.commit(page.events(), page.position());
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>Each page of events is a linearizable read, on which f+1 replicas agree, where f is the number of faulty replicas
 * tolerated. The follower fetches a page only on request, so a slow consumer misses nothing that is still retained.
 * Once it has caught up, it reads when the group notifies it of an event, and otherwise once a second. While the group
 * is unavailable, it logs a warning and retries.
 *
 * <p>This class is not thread-safe. To stop a waiting follower from another thread, interrupt the waiting thread.
 *
 * @param <E> the common type of the events
 */
@API(status = API.Status.STABLE)
public final class EventFollower<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventFollower.class);

    /** The pause after a failed read, and the longest wait for a hint. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The group sends hints by subject, so a follower of all subjects reads this often once it has caught up. */
    private static final long ALL_SUBJECTS_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A poll reports a read that has had no answer for this long, although the client's own timeout may be longer. */
    private static final long READ_OVERDUE_SECONDS = 5;

    private record EventType<E>(String name, Optional<RecordCodec<?>> codec, Function<ByteString, E> decoder) {}

    private final Client client;
    private final String service;
    private final Map<String, EventType<E>> typesByName = new TreeMap<>();
    private final List<Client.Subscription> subscriptions = new ArrayList<>();

    /** Holds one element if a hint has come since the last read began. */
    private final BlockingQueue<Boolean> hints = new ArrayBlockingQueue<>(1);

    private ReadEvents query;

    /** A read outlasts a poll that times out, so short polls make progress too. */
    private @Nullable CompletableFuture<Reply> reading;

    /** The time of the next read, unless a hint comes earlier. */
    private long dueNanos;

    private long readingSinceNanos;

    /** Why the last read has failed; null if it has succeeded. */
    private @Nullable Throwable lastFailure;

    private boolean hasReadSinceSeek;
    private boolean isRestricted;
    // These two cover the pages since the last seek, or since the key became restricted.
    private boolean hasPassedEvent;
    private boolean hasReadEvent;
    private boolean isDeniedAll;
    private boolean hasSubscribed;
    private boolean isClosed;

    private EventFollower(
            Client client,
            String service,
            UnaryOperator<String> topicOfName,
            List<EventType<E>> types,
            List<String> interfaces) {
        this.client = client;
        this.service = service;
        dueNanos = nanoTime();
        types.forEach(type -> typesByName.put(type.name(), type));
        query = new ReadEvents(
                Start.POSITION,
                Position.START,
                Stream.concat(typesByName.keySet().stream(), interfaces.stream().map(ReadEvents::casesOf))
                        .map(topicOfName)
                        .toList(),
                typesByName.values().stream()
                        .map(type -> type.codec().map(RecordCodec::hashes).orElse(ByteString.EMPTY))
                        .toList());
    }

    /**
     * Creates a follower for the events that a service publishes without a subject (a routing key, such as an account
     * id). The follower does not contact the group until the first page is requested.
     *
     * @param <E> the common type of the events
     * @param client the connection to the group, which the follower does not close
     * @param service the name of the publishing service, such as {@code inventory}
     * @param types the event classes to read; a sealed interface selects all its implementations
     * @return a follower at {@link EventPosition#START}, which the caller must close
     * @throws IllegalArgumentException unless the types amount to between 1 and 256 classes and interfaces that the
     *     library can serialize
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The other method only reads the array.
    public static <E> EventFollower<E> of(Client client, String service, Class<? extends E>... types) {
        return of(client, service, "", types);
    }

    /**
     * Creates a follower for the events that a service publishes about one subject, such as one account.
     *
     * @param <E> the common type of the events
     * @param client the connection to the group, which the follower does not close
     * @param service the name of the publishing service, such as {@code inventory}
     * @param subject the subject that the service passes to {@code publish}, or an empty string for events without a
     *     subject
     * @param types the event classes to read; a sealed interface selects all its implementations
     * @return a follower at {@link EventPosition#START}, which the caller must close
     * @throws IllegalArgumentException unless the types amount to between 1 and 256 classes and interfaces that the
     *     library can serialize
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only copied.
    public static <E> EventFollower<E> of(Client client, String service, String subject, Class<? extends E>... types) {
        return ofClasses(client, service, about(subject), List.of(types));
    }

    /**
     * Creates a follower for events with any subject (routing key) or none, as a complete copy of the service's data
     * requires. {@link EventPage.Event#subject()} returns each event's subject.
     *
     * <p>The follower skips events that the service's access control hides from this client at the time of the read, and
     * {@link #isDeniedAll} reports if those were all. It receives no notifications, and instead polls every 200 ms once it has caught up.
     *
     * @param <E> the common type of the events
     * @param client the connection to the group, which the follower does not close
     * @param service the name of the publishing service, such as {@code inventory}
     * @param types the event classes to read; a sealed interface selects all its implementations
     * @return a follower at {@link EventPosition#START}, which the caller must close
     * @throws IllegalArgumentException unless the types amount to between 1 and 256 classes and interfaces that the
     *     library can serialize
     */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only copied.
    public static <E> EventFollower<E> ofAllSubjects(Client client, String service, Class<? extends E>... types) {
        return ofClasses(client, service, ReadEvents::allSubjectsOf, List.of(types));
    }

    /** The service resolves each interface too, because it may have cases that this program lacks. */
    private static <E> EventFollower<E> ofClasses(
            Client client, String service, UnaryOperator<String> topicOfName, List<Class<? extends E>> types) {
        List<EventType<E>> cases = new ArrayList<>();
        types.forEach(type -> addCases(type, cases));
        List<String> interfaces = types.stream()
                .filter(Class::isInterface)
                .map(Class::getSimpleName)
                .toList();
        return new EventFollower<>(client, service, topicOfName, cases, interfaces);
    }

    private static UnaryOperator<String> about(String subject) {
        return name -> subject.isEmpty() ? name : name + "/" + subject;
    }

    private static <E> void addCases(Class<? extends E> type, List<EventType<E>> cases) {
        if (type.isInterface()) {
            checkArgument(type.isSealed(), "%s is not sealed: specify the classes of its events", type.getName());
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
     * Creates a follower that returns each event as a serialized Protocol Buffers message. Use it in a program that
     * does not have the service's classes.
     *
     * @param client the connection to the group, which the follower does not close
     * @param service the name of the publishing service, such as {@code inventory}
     * @param subject the subject that the service passes to {@code publish}, or an empty string for events without a
     *     subject
     * @param names the event types to read, named as in the group's schema
     * @return a follower at {@link EventPosition#START}, which the caller must close
     * @throws IllegalArgumentException unless there are between 1 and 256 names
     */
    public static EventFollower<ByteString> ofBytes(Client client, String service, String subject, List<String> names) {
        return new EventFollower<>(client, service, about(subject), undecoded(names), List.of());
    }

    /**
     * Creates a follower like {@link #ofAllSubjects} that returns each event as a serialized Protocol Buffers message.
     *
     * @param client the connection to the group, which the follower does not close
     * @param service the name of the publishing service, such as {@code inventory}
     * @param names the event types to read, named as in the group's schema
     * @return a follower at {@link EventPosition#START}, which the caller must close
     * @throws IllegalArgumentException unless there are between 1 and 256 names
     */
    public static EventFollower<ByteString> ofBytesOfAllSubjects(Client client, String service, List<String> names) {
        return new EventFollower<>(client, service, ReadEvents::allSubjectsOf, undecoded(names), List.of());
    }

    private static List<EventType<ByteString>> undecoded(List<String> names) {
        return names.stream()
                .map(name -> new EventType<ByteString>(name, Optional.empty(), body -> body))
                .toList();
    }

    /**
     * Moves this follower, so that it continues with the first event after a position. The next read validates the
     * position, and returns a page even if there are no new events.
     *
     * @param position the position of the last page or event that was processed
     */
    public void seek(EventPosition position) {
        seek(Start.POSITION, new Position(position.number(), position.hash()));
    }

    /** Moves this follower to the oldest event that the service still retains when the next page is read. */
    public void seekToOldest() {
        seek(Start.OLDEST, Position.START);
    }

    /**
     * Moves this follower to the end of the stream when the next page is read, skipping all events published until
     * then. The next page is empty, and contains that position.
     */
    public void seekToNewest() {
        seek(Start.NEWEST, Position.START);
    }

    private void seek(Start start, Position after) {
        query = new ReadEvents(start, after, query.topics(), query.hashes());
        reading = null;
        hasReadSinceSeek = false;
        hasPassedEvent = false;
        hasReadEvent = false;
        isDeniedAll = false;
        dueNanos = nanoTime();
    }

    /**
     * Returns the next page of events, and blocks without a time limit until there is one. If this method throws, the
     * follower's position is unchanged.
     *
     * @return the next page, which may contain a position but no events
     * @throws PositionLostException if events after the position are no longer retained, or the position is not part of
     *     this service's event stream
     * @throws RefusedException with {@link CoreStatus#UNKNOWN_REQUEST} if no service of this name has events; with
     *     {@link CoreStatus#MALFORMED_COMMAND} if it declares none of the types; with {@link CoreStatus#TYPES_DIFFER}
     *     if it defines a type differently; or if the client may not read the events
     * @throws ClientException if the client has failed permanently: it is closed or not permitted, or its embedded
     *     group has stopped
     * @throws UnreadableEventException if this program's classes cannot represent the next event
     * @throws IllegalStateException if the follower is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public EventPage<E> next() throws InterruptedException {
        return awaitPage(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /**
     * Returns the next page of events if one arrives within a timeout. A read that is still in progress at the timeout
     * continues in the next poll. The call can exceed the timeout while the client applies backpressure.
     *
     * @param timeout how long to wait; a negative duration is treated as zero
     * @return the page; empty if there is nothing new, or a read has been in progress for less than 5 seconds
     * @throws EventsUnavailableException at the timeout, if the last read failed or has been unanswered for 5 seconds;
     *     poll again to retry
     * @throws PositionLostException if events after the position are no longer retained, or the position is not part of
     *     this service's event stream
     * @throws RefusedException for the same reasons as {@link #next()}
     * @throws ClientException if the client has failed permanently: it is closed or not permitted, or its embedded
     *     group has stopped
     * @throws UnreadableEventException if this program's classes cannot represent the next event
     * @throws IllegalStateException if the follower is closed
     * @throws InterruptedException if the thread is interrupted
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
        checkState(!isClosed, "the follower of %s is closed: create a new one", service);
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

    /** Waits until the next read is due or a hint comes. Returns false if the deadline comes first. */
    private boolean awaitTurn(long deadlineNanos) throws InterruptedException {
        long now = nanoTime();
        long untilDue = dueNanos - now;
        long untilDeadline = Math.max(0, deadlineNanos - now);
        if (untilDue > 0 && !hasSubscribed && lastFailure == null && !readsAllSubjects()) {
            subscribe();
            return true; // An event may have been published before the subscription began.
        }
        return awaitHint(Math.min(untilDue, untilDeadline)) || untilDue <= untilDeadline;
    }

    private boolean awaitHint(long nanos) throws InterruptedException {
        if (client instanceof VirtualTime time) {
            time.await(() -> !hints.isEmpty(), nanos);
            return hints.poll() != null;
        }
        return hints.poll(nanos, TimeUnit.NANOSECONDS) != null;
    }

    private boolean readsAllSubjects() {
        return ReadEvents.isForAllSubjects(query.topics().getFirst());
    }

    private long nanoTime() {
        return client instanceof VirtualTime time ? time.nanoTime() : System.nanoTime();
    }

    /** A hint only ends the pause between reads early, so a lost one delays an event. */
    private void subscribe() {
        hasSubscribed = true;
        try {
            for (String topic : query.topics().subList(0, typesByName.size())) {
                subscriptions.add(client.onHint(topic, () -> hints.offer(true)));
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.warn(
                    "the follower of {} receives no notifications, so events arrive up to a second late:" + " {}",
                    service,
                    e.getMessage());
        }
    }

    /** The named query for the next page. */
    ByteString request() {
        return encode(query);
    }

    /** The named query for the newest position. It asks for all subjects, so that no guard refuses it, but a later key does. */
    ByteString requestForNewest() {
        seekToNewest(); // The events before its answer do not count as passed.
        List<String> topics = Stream.concat(
                        query.topics().stream().map(topic -> ReadEvents.allSubjectsOf(ReadEvents.nameOf(topic))),
                        query.topics().stream()
                                .limit(1)
                                .filter(topic -> !ReadEvents.idsIn(topic).isEmpty())
                                .map(ReadEvents::withoutType))
                .toList();
        return encode(new ReadEvents(Start.NEWEST, Position.START, topics, query.hashes()));
    }

    private ByteString encode(ReadEvents read) {
        ByteString body = RecordCodec.of(ReadEvents.class).encode(read);
        return new NamedRequest(ReadEvents.nameFor(service), body).encode();
    }

    /** The group's reply. It is empty if the read has failed and should be repeated. */
    private Optional<Reply> read(long deadlineNanos) throws InterruptedException, TimeoutException {
        Throwable failure;
        try {
            if (reading == null) {
                readingSinceNanos = nanoTime();
                reading = untyped(client).submitRead(NamedRequest.TAG, request());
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

    /** Whether another read cannot overcome a failure. */
    static boolean isPermanent(Throwable failure) {
        return !(failure instanceof ClientException)
                || failure instanceof GroupClosedException
                || failure instanceof GroupStoppedException
                || failure instanceof ClientNotPermittedException;
    }

    private void pauseAfter(Throwable failure) {
        if (isPermanent(failure)) {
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
    Optional<EventPage<E>> advance(Reply reply) {
        ReadEvents.Page page = pageOf(reply);
        List<EventPage.Event<E>> events = new ArrayList<>();
        Position end = page.position();
        try {
            page.events().forEach(event -> events.add(decode(event)));
        } catch (UnreadableEventException e) {
            if (events.isEmpty()) {
                throw e;
            }
            end = page.events().get(events.size() - 1).position(); // The next read begins with the unreadable event.
        }
        boolean isNew = !hasReadSinceSeek || !end.equals(query.after());
        boolean isCaughtUp = page.outcome() == Outcome.CAUGHT_UP && end.equals(page.position());
        noteAccess(page);
        query = new ReadEvents(Start.POSITION, end, query.topics(), query.hashes());
        hasReadSinceSeek = true;
        long pauseNanos = readsAllSubjects() ? ALL_SUBJECTS_PAUSE_NANOS : PAUSE_NANOS;
        dueNanos = nanoTime() + (isCaughtUp ? pauseNanos : 0);
        return isNew ? Optional.of(new EventPage<>(events, positionOf(end), isCaughtUp)) : Optional.empty();
    }

    private void noteAccess(ReadEvents.Page page) {
        boolean hasMoved = query.start() != Start.NEWEST && !page.position().equals(query.after());
        isRestricted = page.isRestricted();
        hasPassedEvent = isRestricted && (hasPassedEvent || hasMoved);
        hasReadEvent = isRestricted && (hasReadEvent || !page.events().isEmpty());
        boolean wasDeniedAll = isDeniedAll;
        isDeniedAll = hasPassedEvent && !hasReadEvent && (wasDeniedAll || page.outcome() == Outcome.CAUGHT_UP);
        if (isDeniedAll && !wasDeniedAll) {
            LOG.warn(
                    "the follower of {} has passed events, and could read none of them: if it should read those of its"
                            + " party's clients, use a key with the role VIEWER, and read them again",
                    service);
        }
    }

    /**
     * Tests whether the service's access control may hide events of this client's own party, according to the last page.
     *
     * @return {@code false} for a follower of one subject, for a viewer and a party's own key, and if the events are open to this client or their
     *     guards admit this client to the subject that is its party's name
     */
    @API(status = API.Status.EXPERIMENTAL)
    public boolean isRestricted() {
        return isRestricted;
    }

    /**
     * Tests whether this follower probably has the wrong key. It also logs a warning then. It then needs a key with the role
     * {@code VIEWER}.
     *
     * @return {@code true} if it {@linkplain #isRestricted is restricted}, has passed events up to the end of the stream, and could read
     *     none of them. Only the events since the last seek and since the restriction began count
     */
    @API(status = API.Status.EXPERIMENTAL)
    public boolean isDeniedAll() {
        return isDeniedAll;
    }

    private ReadEvents.Page pageOf(Reply reply) {
        if (reply.is(CoreStatus.UNKNOWN_REQUEST)) {
            throw new RefusedException(
                    CoreStatus.UNKNOWN_REQUEST,
                    "no service named " + service + " has events: check the name, and the service's active version");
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
                    positionOf(page.position()),
                    page.recovered().map(EventFollower::positionOf));
        }
        return page;
    }

    private EventPage.Event<E> decode(ReadEvents.Event event) {
        String name = ReadEvents.nameOf(event.topic());
        EventPosition position = positionOf(event.position());
        EventType<E> type = typesByName.get(name);
        if (type == null) {
            throw new UnreadableEventException(service, name, position, null);
        }
        try {
            return new EventPage.Event<>(
                    position,
                    Instant.EPOCH.plus(event.timeMicros(), ChronoUnit.MICROS),
                    name,
                    ReadEvents.subjectOf(event.topic()),
                    type.decoder().apply(event.body()));
        } catch (IllegalStateException e) {
            throw new UnreadableEventException(service, name, position, e);
        }
    }

    private static EventPosition positionOf(Position position) {
        return new EventPosition(position.number(), position.hash());
    }

    /**
     * Cancels the follower's subscriptions, without closing the client. The group stores no position for a follower, so
     * save it yourself to resume later.
     */
    @Override
    public void close() {
        isClosed = true;
        subscriptions.forEach(Client.Subscription::close);
        subscriptions.clear();
    }
}
