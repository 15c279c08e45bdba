package org.kingcobra.spring;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import javax.sql.DataSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.bft.events.UnreadableEventException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one {@link SqlProjection} forward, a page at a time.
 *
 * <p>Only the database knows the position, so every step begins by reading it. That one rule covers a rollback, a commit whose
 * outcome is unknown, a second instance and a restored database. The position's hash reveals the database of another group.
 *
 * <p>After a page has failed, its events get a transaction each. The stored position then lies directly before the event
 * that fails, even if only its commit does, and an operator can skip exactly that event.
 *
 * <p>One thread makes the steps, and any thread may ask for the health.
 */
final class Projector<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Projector.class);

    // These words can stand in place of a stored position.
    private static final String OLDEST = "oldest";
    private static final String NEWEST = "newest";
    private static final String LOAD = "load";

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final int WITNESS_PAGES_PER_STEP = 16;
    private static final String DENIED =
            "it has passed events, and its key could read none of them. To project those of a party's"
                    + " clients, give a key the role VIEWER, and pass it to SqlProjection.withKey. The projection does not return to the"
                    + " events that it has passed, so also rebuild it under a new name";
    private static final Duration STUCK_AFTER = Duration.ofSeconds(60);
    private static final String UNCONFIRMED = "the group has not confirmed the position yet";

    /** A lost race moves the position. So more conflicts at one position have another cause, and count as a failure. */
    static final int CONFLICTS_MAX = 8;

    private final SqlProjection<E> projection;
    private final PositionRow row;
    private final DataSource source;
    private final EventFollower<E> follower;

    /** Reads only the end of the stream, for the lag. */
    private final EventFollower<E> end;
    /** Looks for one retained event that a restricted key can read. Its result does not depend on when the application started. */
    private final EventFollower<E> witness;

    /** The position from which the follower reads next. */
    private Optional<String> followed = Optional.empty();

    private Optional<EventPage.Event<E>> handling = Optional.empty();
    private boolean isIsolating;
    private boolean hasPageSinceSeek;
    private boolean hasLogged;
    private boolean hasWitness;
    private int conflicts;

    private volatile String stored = "unknown";
    private volatile boolean isCaughtUp;
    private volatile boolean isDenied;
    private volatile OptionalLong lagEvents = OptionalLong.empty();
    private volatile Optional<String> problem = Optional.of(UNCONFIRMED);
    private volatile long activeNanos = System.nanoTime();

    Projector(SqlProjection<E> projection, Client client, SqlProjection.Database database) {
        this.projection = projection;
        row = new PositionRow(projection.name(), database);
        source = database.source();
        follower = projection.follow(client);
        end = projection.follow(client);
        end.seekToNewest();
        witness = projection.follow(client);
        witness.seekToOldest();
    }

    static boolean isPosition(String stored) {
        return !List.of(OLDEST, NEWEST, LOAD).contains(stored) && !PositionRow.isMarker(stored);
    }

    String name() {
        return projection.name();
    }

    /** Projects at most one page. It returns false after a failure or a conflict, which the next step retries. */
    @SuppressWarnings("IllegalCatch") // A handler may throw anything, and the health must show it.
    boolean step() throws InterruptedException {
        activeNanos = System.nanoTime();
        try {
            projectPage();
            row.contention().endWait();
            conflicts = 0;
            checkAccess();
            measureLag(Duration.ZERO);
            return true;
        } catch (Contention.LockedException e) {
            giveWay(e);
            return false;
        } catch (RuntimeException | Error e) {
            row.contention().endWait();
            if (conflicts < CONFLICTS_MAX && Contention.isConflict(e)) {
                conflicts++;
                giveWay(e);
                return false;
            }
            fail(e);
            if (e instanceof PositionLostException || e instanceof EventsUnavailableException) {
                lagEvents = OptionalLong.empty();
            } else {
                measureLag(POLL_TIMEOUT);
            }
            return false;
        }
    }

    private void projectPage() throws InterruptedException {
        String from = row.read(projection.initialLoad().isPresent() ? LOAD : EventPosition.START.toString());
        if (!from.equals(stored)) {
            row.contention().endWait();
            conflicts = 0;
        }
        stored = from;
        if (!followed.equals(Optional.of(from))) {
            switch (from) {
                case OLDEST -> follower.seekToOldest();
                case NEWEST, LOAD -> follower.seekToNewest();
                default -> follower.seek(EventPosition.parse(from));
            }
            followed = Optional.of(from);
            hasPageSinceSeek = false;
        }
        EventPage<E> page = follower.poll(POLL_TIMEOUT).orElse(null);
        if (page == null) {
            return;
        }
        followed = Optional.of(page.position().toString());
        hasPageSinceSeek = true;
        if (from.equals(LOAD)) {
            isCaughtUp = false;
            Runnable load = projection
                    .initialLoad()
                    .orElseThrow(
                            () -> new IllegalStateException(
                                    "the stored position asks for an initial load, but this release has none: call withInitialLoad"));
            commit(page.position(), () -> NulReplacement.during(source, load));
            followed = Optional.empty(); // The page after a seek shows whether events came during the load.
        } else if (write(page)) {
            isCaughtUp = page.isCaughtUp();
        } else {
            followed = Optional.empty();
        }
        problem = Optional.empty();
        if (hasLogged) {
            LOG.info("The projection {} continues", name());
            hasLogged = false;
        }
    }

    /** Returns false if another instance or an operator has moved the position. */
    private boolean write(EventPage<E> page) {
        if (!isIsolating) {
            return commit(page.position(), () -> page.events().forEach(this::handle));
        }
        for (EventPage.Event<E> event : page.events()) {
            if (!commit(event.position(), () -> handle(event))) {
                return false;
            }
        }
        isIsolating = false;
        return commit(page.position(), () -> {});
    }

    private boolean commit(EventPosition position, Runnable writes) {
        String to = position.toString();
        boolean isStored = to.equals(stored)
                || row.advance(stored, to, () -> {
                    activeNanos = System.nanoTime(); // A wait for the row's lock is not the handler's time.
                    writes.run();
                });
        handling = Optional.empty();
        if (isStored) {
            stored = to;
        }
        return isStored;
    }

    private void handle(EventPage.Event<E> event) {
        handling = Optional.of(event);
        projection.handle(event);
        activeNanos = System.nanoTime();
    }

    private void checkAccess() throws InterruptedException {
        if (!follower.isRestricted()) {
            hasWitness = false;
            witness.seekToOldest();
        } else if (!hasWitness) {
            hasWitness = findsReadableEvent();
        }
        boolean wasDenied = isDenied;
        isDenied = !hasWitness && witness.isDeniedAll();
        if (isDenied && !wasDenied) {
            LOG.error("The projection {} writes nothing: {}", name(), DENIED);
        }
    }

    private boolean findsReadableEvent() throws InterruptedException {
        try {
            for (int i = 0; i < WITNESS_PAGES_PER_STEP; i++) {
                Optional<EventPage<E>> page = witness.poll(POLL_TIMEOUT);
                if (page.isEmpty()
                        || !page.get().events().isEmpty()
                        || page.get().isCaughtUp()) {
                    return page.isPresent() && !page.get().events().isEmpty();
                }
            }
        } catch (UnreadableEventException e) {
            return true; // Only this release cannot read it.
        } catch (PositionLostException e) {
            witness.seekToOldest();
        } catch (EventsUnavailableException e) {
            LOG.debug("The projection {} checks its access again later", name(), e);
        }
        return false;
    }

    /** Whether the service has events, and its access control hides all of them from a key that does not view its party. */
    boolean isDenied() {
        return isDenied;
    }

    /** A read that outlasts the timeout counts in a later step, so the measurement does not slow a catch-up. */
    @SuppressWarnings("IllegalCatch") // Whatever fails here also fails a step, which reports it.
    private void measureLag(Duration timeout) throws InterruptedException {
        if (isCaughtUp) {
            end.seekToNewest();
            lagEvents = OptionalLong.of(0);
            return;
        }
        try {
            long projected =
                    EventPosition.parse(PositionRow.withoutMarker(stored)).number();
            end.poll(timeout).ifPresent(page -> {
                end.seekToNewest();
                lagEvents = OptionalLong.of(Math.max(0, page.position().number() - projected));
            });
        } catch (RuntimeException e) {
            lagEvents = OptionalLong.empty();
        }
    }

    /** Another transaction was faster. An earlier failure stays in the health until a page succeeds. */
    private void giveWay(Throwable reason) throws InterruptedException {
        LOG.debug("The projection {} gives way to another transaction", name(), reason);
        problem = problem.filter(text -> !text.equals(UNCONFIRMED));
        abandonPage();
        measureLag(Duration.ZERO);
    }

    private void fail(Throwable failure) {
        if (failure instanceof PositionRow.ImplicitCommitException stop) {
            stored = stop.marker();
        }
        Optional<String> found = Optional.of(describe(failure));
        if (!found.equals(problem)) {
            LOG.error("The projection {} cannot continue, and keeps trying: {}", name(), found.get(), failure);
            hasLogged = true;
        }
        problem = found;
        isIsolating |= handling.isPresent();
        abandonPage();
    }

    private void abandonPage() {
        isCaughtUp = false;
        handling = Optional.empty();
        if (hasPageSinceSeek) {
            // Only a page clears the problem, and a seek brings one even without events.
            followed = Optional.empty();
        }
    }

    private String describe(Throwable failure) {
        return switch (failure) {
            case EventsUnavailableException _ -> "the group does not answer: check its health";
            case PositionLostException lost -> describeLoss(lost);
            case PositionRow.ImplicitCommitException stop -> describeImplicitCommit(stop);
            case UnreadableEventException unreadable ->
                unreadable.getMessage() + ". To skip this event permanently instead, run: "
                        + moveTo(unreadable.position());
            default -> describeFailedTransaction(failure);
        };
    }

    private String describeFailedTransaction(Throwable failure) {
        String cause = Throwables.getRootCause(failure).toString();
        return handling.map(event -> "the transaction failed on event "
                        + event.position().number() + " (" + event.name() + "): " + cause
                        + (isIsolating
                                ? ". Fix the cause, or skip this event permanently with: " + moveTo(event.position())
                                : ""))
                .orElse(cause);
    }

    private String describeImplicitCommit(PositionRow.ImplicitCommitException stop) {
        String position = PositionRow.withoutMarker(stop.marker());
        String repair = "Its tables are complete up to the position " + position + ", so then continue";
        if (stop.isPartial()) {
            repair = position.equals(LOAD)
                    ? "Then stop the instances that still run it, undo the writes of the incomplete load, and repeat the load"
                    : "Then stop the instances that still run it, undo the writes of all events after the position "
                            + position + ", and repeat those events";
        }
        return "the handler or the initial load has caused an implicit commit, so a failure could lose or repeat rows."
                + " H2, MariaDB and MySQL commit at DDL such as TRUNCATE or CREATE TABLE. Remove that statement or any COMMIT:"
                + " use DELETE, and create tables in a migration. " + repair + " with: " + moveTo(position);
    }

    /** No advice deletes rows. Even a complete stream may be that of the wrong group, or be younger than the rows. */
    private String describeLoss(PositionLostException lost) {
        String rebuild = projection.initialLoad().isPresent() || lost.oldest().equals(EventPosition.START)
                ? "project into new tables under a new name"
                : "project into new tables under a new name with an initial load";
        if (lost.reason() == PositionLostException.Reason.BEYOND_RETENTION) {
            return "the service no longer retains the events after the stored position " + stored
                    + ". Restore a newer backup of the database, or " + rebuild + ", or accept the gap with: "
                    + moveTo(OLDEST);
        }
        String resume = lost.recovered()
                .map(kept -> "correct those of the lost events after event " + kept.number() + ", and resume with: "
                        + moveTo(kept))
                .orElse("and skip all events that this group has published so far with: " + moveTo(NEWEST));
        return "the stored position " + stored + " belongs to another group or service, or the group was recovered from"
                + " an older backup. Connect the right database, or " + rebuild + ". Otherwise keep the rows, "
                + resume;
    }

    /** The statement has no effect if it is run twice, or after the projection has continued. */
    private String moveTo(Object position) {
        return "update kingcobra_projection set event_position = '" + position + "' where name = '" + name()
                + "' and event_position = '" + stored + "'";
    }

    private boolean isStuck() {
        return System.nanoTime() - activeNanos > STUCK_AFTER.toNanos();
    }

    /** The number of the service's events, of all types, after the stored position; empty if it is unknown. */
    OptionalLong lagEvents() {
        return isStuck() ? OptionalLong.empty() : lagEvents;
    }

    private Optional<String> describeStall(Optional<Duration> waited) {
        if (waited.isPresent()) {
            return waited.filter(time -> time.compareTo(STUCK_AFTER) > 0)
                    .map(_ -> "it has waited " + STUCK_AFTER.toSeconds() + " s " + Contention.WAITING
                            + ": check the health of the other instances, and the database's open transactions");
        }
        return isStuck()
                ? Optional.of("the handler, the initial load or the database has not returned for "
                        + STUCK_AFTER.toSeconds() + " s: take a thread dump")
                : Optional.empty();
    }

    HealthReport health() {
        Optional<Duration> waited = row.contention().waited();
        Optional<String> found = describeStall(waited)
                .or(() -> problem.filter(text -> waited.isEmpty() || !text.equals(UNCONFIRMED)))
                .or(() -> Optional.of(DENIED).filter(text -> isDenied));
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("position", stored);
        details.put("caughtUp", isCaughtUp && waited.isEmpty());
        waited.ifPresent(_ -> details.put("waiting", Contention.WAITING));
        lagEvents().ifPresent(events -> details.put("lagEvents", events));
        found.ifPresent(text -> details.put("problem", text));
        return new HealthReport(found.isEmpty() ? "UP" : "DOWN", details);
    }

    @Override
    public void close() {
        follower.close();
        end.close();
        witness.close();
    }
}
