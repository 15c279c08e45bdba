package org.kingcobra.bft;

/** Which crashes a replica's votes survive (rule 10). */
public enum Durability {
    /** A vote leaves when the disk holds it; a crash of all replicas at once loses nothing that was acknowledged. */
    DURABLE,
    /** Writes are not awaited. The replica is amnesiac after a crash, but not after a clean stop. */
    ASYNC,
    /** Nothing is written. */
    MEMORY
}
