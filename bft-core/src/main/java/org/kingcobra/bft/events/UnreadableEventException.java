package org.kingcobra.bft.events;

import com.google.common.base.Throwables;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an {@link EventFollower} reaches an event that this program's classes cannot represent. Usually, a later
 * version of the service has added a case to a sealed interface, or a constant to an enum. The follower has returned all
 * earlier events, and stays before this one.
 */
@API(status = API.Status.STABLE)
public final class UnreadableEventException extends IllegalStateException {
    private final transient EventPosition position;

    UnreadableEventException(String service, String name, EventPosition position, @Nullable Throwable cause) {
        super(
                "this program cannot read event " + position.number() + " (" + name + ") of " + service + " ("
                        + (cause == null
                                ? "unknown type"
                                : Throwables.getRootCause(cause).getMessage())
                        + "): deploy a release with the service's current types",
                cause);
        this.position = position;
    }

    /**
     * Returns the position directly after the event.
     *
     * @return the argument for {@link EventFollower#seek} that skips only this event
     */
    public EventPosition position() {
        return position;
    }
}
