package org.kingcobra.bft.time;

import java.util.List;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/** Why {@link EventNetService} refuses a command or a query, in descending precedence. */
public enum EventNetStatus implements Status {
    /** The net was never created, was deleted, has lapsed or was displaced. */
    NET_UNKNOWN(700),
    /** Only its creator deletes a net. */
    NOT_THE_NET_OWNER(701),
    /** The net has no such process, or another client writes it. */
    NOT_THE_WRITER(702),
    /** The event is not recorded yet. A cause must be recorded before its effect, which rules out cycles. */
    EVENT_UNKNOWN(703),
    /** Newer events of its process have taken the event's place. */
    EVENT_FORGOTTEN(704),
    /** The client has a net of this name with other writers. */
    NET_NAME_TAKEN(705),
    /** The client has as many nets as it may; delete one. */
    NET_QUOTA_EXHAUSTED(706),
    /** All places are taken, and none yields to this client. */
    TOO_MANY_NETS(707);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private final int code;

    EventNetStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
