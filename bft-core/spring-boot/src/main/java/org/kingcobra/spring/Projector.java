package org.kingcobra.spring;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.events.PositionLostException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one {@link SqlProjection} forward, a page at a time.
 *
 * <p>Only the database knows the position, so every step begins by reading it. That one rule covers a rollback, a commit whose
 * outcome is unknown, a second instance and a restored database. The position's hash reveals the database of another group.
 *
 * <p>One thread makes the steps, and any thread may ask for the health.
 */
final class Projector<E> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Projector.class);

    /** An operator stores this as the position to accept the loss of events. */
    private static final String OLDEST = "oldest";

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STUCK_AFTER = Duration.ofSeconds(60);

    private final SqlProjection<E> projection;
    private final PositionRow row;
    private final EventFollower<E> follower;

    /** The position from which the follower reads next. */
    private Optional<String> followed = Optional.empty();

    private Optional<EventPage.Event<E>> handling = Optional.empty();
    private boolean hasPageSinceSeek;
    private boolean hasLogged;

    private volatile String stored = "unknown";
    private volatile boolean isCaughtUp;
    private volatile Optional<String> problem = Optional.of("the group has not confirmed the position yet");
    private volatile long activeNanos = System.nanoTime();

    Projector(SqlProjection<E> projection, Client client, SqlProjection.Database database) {
        this.projection = projection;
        row = new PositionRow(projection.name(), database);
        follower = projection.follow(client);
    }

    String name() {
        return projection.name();
    }

    /** Projects at most one page. It returns false after a failure, which the next step retries. */
    @SuppressWarnings("IllegalCatch") // A handler may throw anything, and the health must show it.
    boolean step() throws InterruptedException {
        activeNanos = System.nanoTime();
        try {
            projectPage();
            return true;
        } catch (RuntimeException | Error e) {
            fail(e);
            return false;
        }
    }

    private void projectPage() throws InterruptedException {
        String from = row.read();
        stored = from;
        if (!followed.equals(Optional.of(from))) {
            if (from.equals(OLDEST)) {
                follower.seekToOldest();
            } else {
                follower.seek(EventPosition.parse(from));
            }
            followed = Optional.of(from);
            hasPageSinceSeek = false;
        }
        EventPage<E> page = follower.poll(POLL_TIMEOUT).orElse(null);
        if (page == null) {
            return;
        }
        String to = page.position().toString();
        followed = Optional.of(to);
        hasPageSinceSeek = true;
        if (to.equals(from) || row.advance(from, to, () -> page.events().forEach(this::handle))) {
            stored = to;
            isCaughtUp = page.isCaughtUp();
        }
        problem = Optional.empty();
        if (hasLogged) {
            LOG.info("The projection {} continues", name());
            hasLogged = false;
        }
    }

    private void handle(EventPage.Event<E> event) {
        handling = Optional.of(event);
        projection.handle(event);
        handling = Optional.empty();
        activeNanos = System.nanoTime();
    }

    private void fail(Throwable failure) {
        Optional<String> found = Optional.of(describe(failure));
        if (!found.equals(problem)) {
            LOG.error("The projection {} cannot continue, and keeps trying: {}", name(), found.get(), failure);
            hasLogged = true;
        }
        problem = found;
        isCaughtUp = false;
        handling = Optional.empty();
        if (hasPageSinceSeek) {
            // Only a page clears the problem, and a seek brings one even without events.
            followed = Optional.empty();
        }
    }

    private String describe(Throwable failure) {
        if (failure instanceof EventsUnavailableException) {
            return "the group does not answer: check its health";
        }
        if (!(failure instanceof PositionLostException lost)) {
            return handling.map(event -> "the handler failed on event "
                                    + event.position().number() + " (" + event.name() + "): ")
                            .orElse("")
                    + Throwables.getRootCause(failure);
        }
        String reset =
                "update kingcobra_projection set event_position = '" + OLDEST + "' where name = '" + name() + "'";
        return switch (lost.reason()) {
            case BEYOND_RETENTION ->
                "the service no longer retains the events after the stored position " + stored
                        + ". Restore a newer backup of the database, or accept the gap with: " + reset;
            case OTHER_HISTORY ->
                "the stored position " + stored
                        + " belongs to another group or service, or the group was recovered from"
                        + " an older backup. Connect the right database, or empty the projection's tables and run: "
                        + reset;
        };
    }

    HealthReport health() {
        Optional<String> found = System.nanoTime() - activeNanos > STUCK_AFTER.toNanos()
                ? Optional.of("the handler or the database has not returned for " + STUCK_AFTER.toSeconds()
                        + " s: take a thread dump")
                : problem;
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("position", stored);
        details.put("caughtUp", isCaughtUp);
        found.ifPresent(text -> details.put("problem", text));
        return new HealthReport(found.isEmpty() ? "UP" : "DOWN", details);
    }

    @Override
    public void close() {
        follower.close();
    }
}
