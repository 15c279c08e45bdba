package org.kingcobra.bft;

/**
 * The health and the counters of one replica (docs/operations.md). No method waits for the replica's thread.
 * {@code org.kingcobra.bft.metrics.ReplicaMeters} binds them to Micrometer.
 */
public interface ReplicaMetrics {
    /** Its seat in the group. */
    int replica();

    Health health();

    long count(Count count);

    /** At most about a second old while the replica is live. */
    long level(Level level);

    long count(int peer, Conduct conduct);

    /** Adds a listener for good. Phases are timed only if there is one. */
    void listen(MetricsListener listener);

    /** How the replica stands. The first that applies counts. */
    enum Health {
        /** It was closed, or has failed. */
        STOPPED,
        /** It loads its files, or waits for its peers with an empty folder. */
        STARTING,
        /** Its thread has not finished a turn for a minute. */
        STUCK,
        /** Its thread has not finished a turn for five seconds. */
        BUSY,
        /** Its log has no room. It goes on by itself when there is some. */
        DISK_FULL,
        /** Its own history has no quorum, because too many voters are in another. */
        OTHER_HISTORY,
        /** Its state differs from that of a quorum. It fetches theirs. */
        DIVERGED,
        /** More than f voters have executed the same batches with other results. Only replicas on the network compare that. */
        SPLIT,
        /** It has not heard from a quorum for five seconds. */
        NO_QUORUM,
        /** It lacks batches that f+1 replicas had executed five seconds ago, or files of its archive. */
        LAGGING,
        /** It is new or amnesiac, and the group has not seated it yet. */
        NOT_VOTING,
        /** It votes, but withholds its clock: the reading is so far ahead of agreed time that the jump needs consent. */
        CLOCK_AHEAD,
        /** It votes or stands by, and executes what the group decides. */
        READY;

        /** False only where a restart of this process can help. It never depends on the peers. */
        public boolean isLive() {
            return this != STOPPED && this != STUCK;
        }
    }

    /** What only grows while the process runs. */
    enum Count {
        BATCHES,
        ENVELOPES,
        BUSY_ANSWERS,
        /** Leaders that were replaced because this replica suspected them of a fault. A healthy group has none. */
        LEADER_CHANGES,
        /** Leaders that were left without such a suspicion: at the end of their term, or at a planned stop. */
        COMPLETED_TERMS,
        STATE_TRANSFERS,
        DIVERGENCES,
        /** Files that it found damaged or gone, and replaces. A log that it sets aside counts once. */
        DAMAGED_FILES
    }

    /** What has a current value. */
    enum Level {
        SEQUENCE,
        LEADER,
        VOTERS,
        PENDING_ENVELOPES,
        LAG_BATCHES,
        /** Its last clock reading less agreed time. It is negative if agreed time is ahead, and 0 until both exist. */
        CLOCK_OFFSET_SECONDS,
        /** f, less the voters that are silent, lagging, convicted or proved faulty, in this replica's view. It may be negative. */
        FAULTS_TOLERATED,
        /** All convictions of the group so far, lifted ones included. */
        CONVICTIONS,
        /** Voters whose conviction was not lifted. */
        CONVICTED_VOTERS,
        /** Standbys that are listed and not convicted, whether or not they run. */
        STANDBYS,
        /** How many more convicted voters standbys may replace before the authority must resume that. */
        REPLACEMENTS_LEFT
    }

    /** What this replica holds against a peer. Only the first can convince others. */
    enum Conduct {
        /** The peer signed what no correct replica signs. */
        PROOF,
        /** A message was malformed, or had an invalid signature or certificate. */
        INVALID_MESSAGE,
        /** Any other suspicion, such as a false piece of a state. */
        SUSPICION
    }

    /** What is timed. */
    enum Phase {
        /** From a proposal until this replica sends its ACCEPT. */
        WRITE,
        /** From that ACCEPT until the batch begins to execute. */
        ACCEPT,
        EXECUTE,
        /** One sync of the log. It overlaps the first two phases. */
        SYNC
    }

    /** Called on the replica's threads. It must neither block nor throw. */
    interface MetricsListener {
        void phaseEnded(Phase phase, long micros);

        /** At least once for each peer, including those known before. */
        void peerKnown(int peer);
    }
}
