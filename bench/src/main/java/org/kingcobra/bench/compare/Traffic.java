package org.kingcobra.bench.compare;

/** The load that the clients of a group send during one window. The replicated peers support only the first two. */
public enum Traffic {
    /** Each client waits for its answer before it sends again. */
    CLOSED,
    /** As {@link #CLOSED}, but all threads share one client. */
    SHARED,
    /** As {@link #CLOSED}, from one change of the leader until each replica has led once. */
    ROTATION,
    /** As {@link #CLOSED}, until the leader has crashed and the group answers again. The leader then restarts. */
    LEADER_CRASH,
    /** Each client keeps 64 operations in flight, and signs each alone. */
    PIPELINED,
    /** Waiting threads share one client, and move sums between the entries of a typed map. */
    TYPED_TRANSFERS,
    /** As {@link #TYPED_TRANSFERS}, but each call reads one entry. */
    TYPED_QUERIES,
    /** As {@link #TYPED_TRANSFERS}, but each call pays an amount in coins. */
    PAYMENTS,
    /** Waiting threads share one client, and each buys a reply from a seller on the market. */
    PAID_REQUESTS,
    /** Waiting threads share one client, and send items through a queue. */
    ITEMS
}
