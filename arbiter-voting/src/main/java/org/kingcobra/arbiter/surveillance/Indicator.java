package org.kingcobra.arbiter.surveillance;

/**
 * What can flag a member of a {@link Sector}, at most once a round. Each needs an act that the member signed.
 * The order of the constants is part of the replicated state.
 */
public enum Indicator {
    /** value(REQUEST) exceeds value(REPLY): the member was paid more than the appraised value plus the markup. */
    PARITY,
    /** At the audit, the member's quote exceeds the median of the other members' quotes plus the markup. */
    PEER_PRICE,
    /** The member is on a cycle of members in which each paid the next more than the appraised value. */
    GAIN_CYCLE,
    /** The member's share of round trips is an outlier, and their own direct payments exceed the limit. */
    FLOW_ANOMALY
}
