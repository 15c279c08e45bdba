package org.kingcobra.bench.compare;

/** The load that the clients of a group send during one window. The peers support only {@link #CLOSED}. */
public enum Traffic {
    /** Each client waits for its answer before it sends again. */
    CLOSED,
    /** As {@link #CLOSED}, from one change of the leader to the next. A group without terms runs for the usual time. */
    TERM,
    /** As {@link #TERM}, until each replica has led once. */
    ROTATION,
    /** As {@link #CLOSED}, until the leader has crashed and the group answers again. The leader then restarts. */
    LEADER_CRASH,
    /** Each client keeps 64 operations in flight, and signs each alone. */
    PIPELINED,
    /** Each client keeps two commands of 4,000 transfers in flight. */
    TRANSFERS
}
