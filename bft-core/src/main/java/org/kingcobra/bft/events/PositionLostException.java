package org.kingcobra.bft.events;

import org.apiguardian.api.API;

/**
 * A follower cannot continue from its position without skipping events or mixing two histories. It throws this again until
 * the program seeks another position.
 */
@API(status = API.Status.STABLE)
public final class PositionLostException extends RuntimeException {
    /** The ways to lose a position. */
    public enum Reason {
        /** The service has dropped events that come after the position. */
        BEYOND_RETENTION,
        /**
         * The service has never reached the position. The group was recovered from an older backup or founded anew, or the
         * position belongs to another service. Events that the follower has handled may no longer be true.
         */
        OTHER_HISTORY
    }

    private final Reason reason;
    private final transient EventPosition oldest;

    PositionLostException(String service, Reason reason, EventPosition position, EventPosition oldest) {
        super(
                (reason == Reason.BEYOND_RETENTION
                                ? service + " no longer retains the events " + (position.number() + 1) + " to "
                                        + oldest.number()
                                : "the position " + position + " is not in the history of " + service
                                        + ", as happens after a recovery from an older backup")
                        + ": rebuild the follower's data from the service's state, or accept the loss and seek the oldest event");
        this.reason = reason;
        this.oldest = oldest;
    }

    /** The way in which the position was lost. */
    public Reason reason() {
        return reason;
    }

    /**
     * The oldest position that was valid when the group answered. It moves on while the service publishes, so resume with
     * {@link EventFollower#seekToOldest()}.
     */
    public EventPosition oldest() {
        return oldest;
    }
}
