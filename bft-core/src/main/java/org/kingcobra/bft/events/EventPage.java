package org.kingcobra.bft.events;

import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;

/**
 * Consecutive events that an {@link EventFollower} has read. For exactly-once processing, store their effects and the
 * page's position in one transaction.
 *
 * @param <E> the common type of the events
 * @param events the events, oldest first; empty if no new event matches the follower's types and subject
 * @param position the end of the page. Store it even for an empty page, or the stored position may fall behind the
 *     retained events
 * @param isCaughtUp whether the service had no later event when the page was read
 */
@API(status = API.Status.STABLE)
public record EventPage<E>(List<Event<E>> events, EventPosition position, boolean isCaughtUp) {
    /**
     * An event with its metadata.
     *
     * @param <E> the type of the event
     * @param position the position directly after this event, from which a follower resumes with the next event
     * @param time the group's agreed time when the event was published
     * @param name the name of the event's type in the group's schema
     * @param subject the subject that the service passed to {@code publish}, or an empty string if there is none
     * @param value the event that the service published
     */
    public record Event<E>(EventPosition position, Instant time, String name, String subject, E value) {}

    /**
     * Creates a page with an unmodifiable copy of the list.
     *
     * @param events the events, oldest first; empty if no new event matches the follower's types and subject
     * @param position the end of the page
     * @param isCaughtUp whether the service had no later event when the page was read
     */
    public EventPage {
        events = List.copyOf(events);
    }
}
