package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The crashes that a replica's votes survive (docs/explanation/protocol.md, rule 10). */
@API(status = API.Status.STABLE)
public enum Durability {
    /** A vote is sent only after it is on disk. A crash of all replicas at once loses no acknowledged command. */
    DURABLE,
    /** Writes are not awaited. The replica is amnesiac after a crash, but not after a clean stop. */
    ASYNC,
    /** Nothing is written. */
    MEMORY
}
