package org.kingcobra.bft.time;

/** Why {@link EventNetService} refuses a command or a query, in descending precedence. */
public enum EventNetStatus {
    /** The net was never created, was deleted or was displaced. */
    NET_UNKNOWN,
    /** Only its creator deletes a net. */
    NOT_THE_NET_OWNER,
    /** The net has no such process, or another client writes it. */
    NOT_THE_WRITER,
    /** The event is not recorded yet. A cause must be recorded before its effect, which rules out cycles. */
    EVENT_UNKNOWN,
    /** Newer events of its process have displaced the event. */
    EVENT_FORGOTTEN,
    /** The client has a net of this name with other writers. */
    NET_NAME_TAKEN,
    /** The client has as many nets as it may; delete one. */
    NET_QUOTA_EXHAUSTED,
    /** All leases are taken, and none yields to this client. */
    TOO_MANY_NETS
}
