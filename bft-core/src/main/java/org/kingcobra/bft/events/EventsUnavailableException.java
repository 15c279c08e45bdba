package org.kingcobra.bft.events;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when {@link EventFollower#poll} cannot reach the group, and so cannot determine whether there are new events.
 * The follower keeps its position, and the next poll retries. The cause is the failure of the last read, or
 * {@code null} if that read is still unanswered.
 */
@API(status = API.Status.STABLE)
public final class EventsUnavailableException extends RuntimeException {
    EventsUnavailableException(String service, String reason, @Nullable Throwable cause) {
        super("cannot read the events of " + service + " (" + reason + "): poll again, and check the group", cause);
    }
}
