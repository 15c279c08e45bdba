package org.kingcobra.spring;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.events.PositionLostException;
import org.kingcobra.bft.events.UnreadableEventException;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Waits until a projection has passed the present end of its service's events. That end is a linearizable read, so it follows each
 * answered command. The position comes from the database, because any instance may advance it.
 */
final class ProjectionBarrier {
    private static final long PAUSE_MILLIS = 20;

    private ProjectionBarrier() {}

    static void await(SqlProjection<?> projection, Client client, SqlProjection.Database database, Duration timeout)
            throws InterruptedException, TimeoutException {
        checkState(
                !TransactionSynchronizationManager.isActualTransactionActive(),
                "a transaction may never see the new rows of a projection: wait before the transaction begins");
        Stopwatch waited = Stopwatch.createStarted();
        PositionRow row = new PositionRow(projection.name(), database);
        Optional<EventPosition> end = Optional.empty();
        RuntimeException failure = null;
        try (EventFollower<?> follower = projection.follow(client)) {
            follower.seekToNewest();
            do {
                try {
                    if (end.isEmpty()) {
                        end = follower.poll(timeout.minus(waited.elapsed())).map(EventPage::position);
                    }
                    if (end.isPresent() && hasReached(row, end.get(), follower, timeout.minus(waited.elapsed()))) {
                        return;
                    }
                } catch (DataAccessException | EventsUnavailableException e) {
                    failure = e; // The first start creates the table in the background.
                } catch (PositionLostException e) {
                    failure = e;
                    break;
                }
                Thread.sleep(PAUSE_MILLIS);
            } while (waited.elapsed().compareTo(timeout) < 0);
        }
        TimeoutException late = new TimeoutException("the projection " + projection.name() + " has not caught up after "
                + waited.elapsed().toMillis() + " ms: check the health indicator kingcobraProjections");
        late.initCause(failure);
        throw late;
    }

    private static boolean hasReached(PositionRow row, EventPosition end, EventFollower<?> follower, Duration timeout)
            throws InterruptedException {
        Optional<EventPosition> stored = row.select()
                .filter(Projector::isPosition)
                .map(EventPosition::parse)
                .filter(position -> position.number() >= end.number());
        if (stored.isEmpty() || stored.get().equals(end)) {
            return stored.isPresent();
        }
        // A later position may be that of another group, or from before a recovery. Only the group can confirm it.
        follower.seek(stored.get());
        try {
            return follower.poll(timeout).isPresent();
        } catch (UnreadableEventException e) {
            return true; // That event follows the confirmed position.
        }
    }
}
