package org.kingcobra.bft.events;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EventFollower} cannot read at the moment, so it does not know whether there are new events. The follower stays at
 * its position, and the next poll tries again. The cause is the failure of the last read, unless that read is still waiting.
 */
@API(status = API.Status.STABLE)
public final class EventsUnavailableException extends RuntimeException {
    EventsUnavailableException(String service, String reason, @Nullable Throwable cause) {
        super("cannot read the events of " + service + " (" + reason + "): poll again, and check the group", cause);
    }
}
