package org.kingcobra.sim.fault;

/** The contents of a replica's disk when it restarts. */
public enum DiskOutcome {
    /** The disk holds exactly the synced data. */
    SYNCED_PREFIX(Memory.WHOLE),
    /**
     * The disk holds all written data, because only the process has died. The next crash may still lose the unsynced
     * part.
     */
    KILLED(Memory.WHOLE),
    /** The disk holds the synced data and some of the rest, with a damaged end. */
    TORN(Memory.WHOLE),
    /** One bit of the synced data has flipped. */
    ROT(Memory.PERHAPS_LESS_THAN_IT_SEEMS),
    /** The disk confirmed syncs that it had not done. */
    LOST_FSYNC(Memory.PERHAPS_LESS_THAN_IT_SEEMS),
    /** The disk is empty. */
    LOST_DIRECTORY(Memory.GONE),
    /** The disk holds the synced data, and is full until the faults end. */
    FULL(Memory.WHOLE),
    /**
     * The disk holds a copy from a random earlier time. Only replicas that begin with empty folders are copied. Without
     * a copy, the disk holds the synced data.
     */
    OLD_COPY(Memory.PERHAPS_LESS_THAN_IT_SEEMS),
    /**
     * Only the process has died, because the sync of some files has failed. As on Linux, their unsynced data stays
     * cached, and no later sync writes it.
     */
    FAILED_SYNC(Memory.WHOLE);

    /** The votes that the replica still has. */
    private enum Memory {
        WHOLE,
        GONE,
        /** The end may be missing without a trace. */
        PERHAPS_LESS_THAN_IT_SEEMS
    }

    private final Memory memory;

    DiskOutcome(Memory memory) {
        this.memory = memory;
    }

    /** Whether the replica may have lost votes, so that it counts against f (docs/internals/protocol.md, rules 10 and 11). */
    public boolean forgetsVotes() {
        return memory != Memory.WHOLE;
    }

    /**
     * Whether the replica may have lost votes without noticing. No protocol can then keep it from contradicting them.
     */
    public boolean deceives() {
        return memory == Memory.PERHAPS_LESS_THAN_IT_SEEMS;
    }
}
