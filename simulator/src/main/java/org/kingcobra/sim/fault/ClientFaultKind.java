package org.kingcobra.sim.fault;

import org.apiguardian.api.API;

/**
 * The attacks that a simulated Byzantine client can make; pass them to {@code Sim.byzantineClients}. The group may
 * execute such a client's validly signed requests, but the simulation does not wait for their answers.
 *
 * <p>Several attacks target <em>operation numbers</em>, the sequence numbers with which the group deduplicates a
 * client's commands.
 */
@API(status = API.Status.STABLE)
public enum ClientFaultKind {
    /** Equivocates: sends different commands with the same operation number to different replicas. */
    CONFLICTING,
    /** Sends each request only once, and to only one replica. */
    PARTIAL,
    /** Attempts a denial of service: sends each request many times, along with many additional requests. */
    FLOODING,
    /** Makes a replay attack: sends old signed requests again. */
    REPLAYING,
    /** Impersonates a replica, but signs with its own key. */
    FORGING,
    /** Sends random bytes, and signs operations that no service can decode. */
    GARBAGE,
    /** Stops sending. */
    VANISHING,
    /** Skips operation numbers, returns to earlier ones, and acknowledges answers that it has not received. */
    GAPS,
    /** Uses operation numbers below 1 or close to the maximum value. */
    ABSURD_NUMBERS,
    /** Uses operation numbers beyond the window that the group currently accepts from it. */
    FAR_AHEAD,
    /**
     * Makes a Sybil attack: uses many new keys, or many instances of its own key, to evict other clients from the
     * deduplication table.
     */
    CROWD,
    /**
     * Sends internal commands, such as those reserved for replicas or the authority, built from data seen in the run.
     */
    CORE_COMMANDS
}
