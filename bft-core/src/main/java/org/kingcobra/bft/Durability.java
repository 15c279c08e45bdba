package org.kingcobra.bft;

/** What a replica's promises outlive (rule 10). */
public enum Durability {
    /** A vote leaves when the disk holds it; a crash of all replicas at once loses nothing that was acknowledged. */
    DURABLE,
    /** The disk is told, nobody waits for it: after a crash the replica has forgotten its votes, after a stop in good order it has not. */
    ASYNC,
    /** Nothing is written. */
    MEMORY
}
