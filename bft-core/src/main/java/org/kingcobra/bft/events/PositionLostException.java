package org.kingcobra.bft.events;

import java.util.Optional;
import org.apiguardian.api.API;

/**
 * Thrown when an {@link EventFollower} cannot continue, because the service no longer has the events that follow its
 * position. Every read fails until the application seeks to another position. Either rebuild your derived data from the
 * service's state, or accept the loss and resume at {@link #oldest()} or {@link #recovered()}.
 */
@API(status = API.Status.STABLE)
public final class PositionLostException extends RuntimeException {
    /** The reason why a position is invalid. */
    public enum Reason {
        /** The follower fell too far behind, and the service has dropped events that it has not read. */
        BEYOND_RETENTION,
        /**
         * The position is not part of the service's event stream. The group was restored from an older backup or
         * created again, or the position belongs to another service. Events that the follower has already processed may
         * describe changes that no longer exist.
         */
        OTHER_HISTORY
    }

    private final Reason reason;
    private final transient EventPosition oldest;
    private final transient Optional<EventPosition> recovered;

    PositionLostException(
            String service,
            Reason reason,
            EventPosition position,
            EventPosition oldest,
            Optional<EventPosition> recovered) {
        super((reason == Reason.BEYOND_RETENTION
                        ? service + " no longer retains the events " + (position.number() + 1) + " to "
                                + oldest.number()
                        : "the position " + position + " is not in the history of " + service
                                + ", as happens after a recovery from an older backup")
                + ": rebuild the follower's data from the service's state, or accept the loss and seek "
                + recovered
                        .map(kept -> kept + ", where the backup ends")
                        .orElse(reason == Reason.BEYOND_RETENTION ? "the oldest event" : "the newest event"));
        this.reason = reason;
        this.oldest = oldest;
        this.recovered = recovered;
    }

    /**
     * Returns why the position is invalid.
     *
     * @return whether events were dropped, or the position belongs to a different history
     */
    public Reason reason() {
        return reason;
    }

    /**
     * Returns the oldest position that was valid when the group answered. New events can invalidate it at any time, so
     * use {@link EventFollower#seekToOldest()} to resume.
     *
     * @return the position before the oldest retained event
     */
    public EventPosition oldest() {
        return oldest;
    }

    /**
     * Returns the position of the last event that the group's latest recovery has kept. A follower that resumes there
     * gets exactly the events since that recovery. Its data still contains the effects of the lost events.
     *
     * @return empty unless the reason is {@link Reason#OTHER_HISTORY}, and the group was recovered from a backup that
     *     ends at an event that the follower is known to have passed. So it is usually empty for a follower that has
     *     missed an earlier recovery too
     */
    public Optional<EventPosition> recovered() {
        return recovered;
    }
}
