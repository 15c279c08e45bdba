package org.kingcobra.sim.fault;

import org.apiguardian.api.API;

/**
 * The ways in which a Byzantine client misbehaves. Its signed envelopes may be executed, but the run does not wait for
 * them.
 */
@API(status = API.Status.STABLE)
public enum ClientFaultKind {
    /** Sends different operations under one number to different replicas. */
    CONFLICTING,
    /** Sends each envelope once, to one replica only. */
    PARTIAL,
    /** Sends each envelope many times, and many others with it. */
    FLOODING,
    /** Sends old envelopes again. */
    REPLAYING,
    /** Signs in the name of a replica, with its own key. */
    FORGING,
    /** Sends random bytes, and signs operations that no service can decode. */
    GARBAGE,
    /** Stops sending. */
    VANISHING,
    /** Leaves numbers out, goes back, and raises its floor beyond what it awaits. */
    GAPS,
    /** Uses numbers below 1 and close to the largest. */
    ABSURD_NUMBERS,
    /** Uses numbers beyond its window. */
    FAR_AHEAD,
    /**
     * Sends under many new keys, or as many new instances of its own key, so that others are evicted from the client
     * table.
     */
    CROWD,
    /** Sends any core command, such as one of a replica or of the authority, with pieces from elsewhere in the run. */
    CORE_COMMANDS
}
