package org.kingcobra.sim.fault;

/** What a replica is just doing when it crashes. */
public enum CrashPoint {
    /** Whatever it does. */
    AT_ONCE,
    PROPOSES,
    /** Votes for a proposal. */
    WRITES,
    /** Is locked on a value, and votes to decide it. */
    ACCEPTS,
    /** Asks for another leader. */
    STOPS,
    /** Tells a new leader what it knows. */
    REPORTS,
    /** Starts its regency. */
    SYNCS,
    SIGNS_CHECKPOINT,
    ASKS_FOR_STATE,
    GIVES_STATE,
    /** A planned stop: it steps down first if it leads. */
    HANDS_OVER
}
