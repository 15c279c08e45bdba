package org.kingcobra.bft.events;

import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;

/**
 * The next events of an {@link EventFollower}. Store their effects and the page's position in one transaction.
 *
 * @param events oldest first. The list is empty if the service has published only events that the follower has not asked for
 * @param position the end of the page. Store it also for an empty page, so that the stored position stays within the retention
 * @param isCaughtUp whether the service had no later event when the page was read
 */
@API(status = API.Status.STABLE)
public record EventPage<E>(List<Event<E>> events, EventPosition position, boolean isCaughtUp) {
    /**
     * One retained event.
     *
     * @param position a follower that resumes from here gets the next event
     * @param time the group's agreed time when the event was published
     * @param name the name of the event's type, as it travels
     * @param subject what the service passed to {@code publish}; empty for an event without a subject
     */
    public record Event<E>(EventPosition position, Instant time, String name, String subject, E value) {}

    /** Copies the list. */
    public EventPage {
        events = List.copyOf(events);
    }
}
