package org.kingcobra.sim.fault;

/** The protocol step during which a replica crashes. */
public enum CrashPoint {
    /** The replica crashes at the planned time, at any step. */
    AT_ONCE,
    PROPOSES,
    /** It sends a WRITE for a proposal. */
    WRITES,
    /** It sends an ACCEPT, so it is locked on a value. */
    ACCEPTS,
    /** It sends a STOP, which asks for another leader. */
    STOPS,
    /** It sends its STOPDATA to a new leader. */
    REPORTS,
    /** It sends the SYNC that starts its regency. */
    SYNCS,
    SIGNS_CHECKPOINT,
    ASKS_FOR_STATE,
    GIVES_STATE,
    /** A planned stop: it steps down first if it leads. */
    HANDS_OVER
}
