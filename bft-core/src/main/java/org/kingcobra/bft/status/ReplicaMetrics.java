package org.kingcobra.bft.status;

import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import org.kingcobra.bft.model.Usage;

/**
 * The health and the counters of one replica (docs/reference/metrics.md). No method waits for the replica's thread.
 * {@code org.kingcobra.bft.metrics.ReplicaMeters} binds them to Micrometer.
 */
public interface ReplicaMetrics {
    /** In {@link #storage}: all services together, within the group setting {@code storedMebibytesMax}. */
    String ALL_SERVICES = "all services";

    /** In {@link #storage}: the file system of the replica's folder. */
    String FILE_SYSTEM = "file system";

    /** In {@link #storage}: the file system of the history folder, if the replica keeps one. */
    String HISTORY_FILE_SYSTEM = "history file system";

    /** The replica's id. */
    int replica();

    /** The replica's health now. */
    Health health();

    /** The value of a counter, since the process started. */
    long count(Count count);

    /**
     * The current value of a gauge, which is at most about a second old. While the replica is busy, stuck, stopped or out of
     * disk space, only {@link Level#FAULTS_TOLERATED} and {@link Level#PENDING_ENVELOPES} show that.
     */
    long level(Level level);

    /** How often a peer has shown this misbehavior, since the process started. */
    long count(int peer, Conduct conduct);

    /**
     * How full each store is, at most about a second ago. A typed service has its name, with {@code /events} or {@code /ids} for
     * its retained events and request ids. The others are {@link #ALL_SERVICES}, {@link #FILE_SYSTEM} and {@link #HISTORY_FILE_SYSTEM}.
     */
    SortedMap<String, Usage> storage();

    /** What each party uses, by its name. It is empty in a group of one owner. */
    Map<String, PartyUsage> parties();

    /** When each share of the storage will be full, by its name. */
    Map<String, ShareForecast> shares();

    /** How long this replica's thread has worked for each party since its start, by the party's name. */
    Map<String, Duration> threadTime();

    /** Its circuit breakers, at most about a second ago. */
    BreakerStatus breakers();

    /** Adds a listener, which cannot be removed. Phases and requests are measured only if there is a listener. */
    void listen(MetricsListener listener);

    /** The replica's health. The first constant that applies counts. */
    enum Health {
        /** The replica was closed, or has failed. Read its log. */
        STOPPED,
        /**
         * The replica loads its files and replays its log, or waits for absent voters because its folder is empty or
         * stale. Wait, and start its peers.
         */
        STARTING,
        /**
         * A sync of the replica's log or history has lasted three seconds, or its syncs take over 100 ms and much longer
         * than those of a quorum. It does not lead, and resumes by itself when the disk recovers. Check the disks of its
         * log and its history.
         */
        SLOW_DISK,
        /**
         * For a minute, the replica's thread has not finished a turn of its loop, executed a batch, or read or written a
         * file. While it installs a snapshot, that time is ten minutes. A handler that is still within its time limit does
         * not count. Take a thread dump, and then restart the replica.
         */
        STUCK,
        /**
         * The replica's thread has not finished a turn of its loop for five seconds, and does not install a snapshot. Look
         * for a slow service or a full heap.
         */
        BUSY,
        /**
         * The replica's log has no space, or its history cannot be written. Free some space, and the replica resumes by
         * itself.
         */
        DISK_FULL,
        /**
         * The replica's own history has no quorum, because too many voters are in another history. It stops once it sees
         * their certificate. See docs/how-to/recover.md.
         */
        OTHER_HISTORY,
        /**
         * The replica's state differs from the state of a quorum, so it fetches the quorum's state. See
         * docs/reference/determinism.md.
         */
        DIVERGED,
        /**
         * The replica's checkpoint gets no quorum because the states differ, or more than f voters have other results for
         * the same batches. Only replicas on the network compare results between checkpoints. See
         * docs/how-to/handle-an-incident.md#repair-diverged-replicas-a-split.
         */
        SPLIT,
        /**
         * The replica has voted for a circuit breaker, and does not execute that batch until all voters agree, f+1 have
         * finished the batch, or the authority decides. Start the other voters, or see
         * docs/how-to/handle-an-incident.md#decide-without-all-voters.
         */
        AWAITING_BREAKER,
        /** The replica has not heard from a quorum for five seconds. Run {@code kingcobra status}. */
        NO_QUORUM,
        /**
         * The replica installs a snapshot, lacks batches that f+1 replicas had executed five seconds ago, or lacks pages
         * or files that its disk has lost. Check its CPU, disk and links, and see
         * docs/how-to/monitor.md#watch-a-replica-catch-up.
         */
        LAGGING,
        /**
         * The replica is new or amnesiac, and the group has not admitted it as a voter yet. It may lag too. Wait, but if
         * more than f voters are in this state, follow the advice of {@code kingcobra status}.
         */
        NOT_VOTING,
        /**
         * The replica votes, but withholds its clock reading, which is over 21 days ahead of agreed time. See
         * docs/how-to/handle-an-incident.md#handle-clock-skew-and-long-downtime.
         */
        CLOCK_AHEAD,
        /** The replica votes or stands by, and executes what the group decides. */
        READY;

        /** False only where a restart of this process can help. It never depends on the peers. */
        public boolean isLive() {
            return this != STOPPED && this != STUCK;
        }
    }

    /** Counters, which only grow while the process runs. */
    enum Count {
        BATCHES,
        ENVELOPES,
        /** The bytes of those envelopes. */
        ORDERED_BYTES,
        BUSY_ANSWERS,
        /** Leaders that were replaced because this replica suspected them of a fault. A healthy group has none. */
        LEADER_CHANGES,
        /** Leaders that handed over without such a suspicion: at the end of their term, or at a planned stop. */
        COMPLETED_TERMS,
        STATE_TRANSFERS,
        DIVERGENCES,
        /** Files that it found damaged or gone, and replaces. A log that it quarantines counts once. */
        DAMAGED_FILES
    }

    /** Gauges, which have a current value. */
    enum Level {
        SEQUENCE,
        LEADER,
        VOTERS,
        /** How many voters the group needs to order anything. */
        QUORUM,
        /** 1 if this replica is one of the voters, and 0 if it stands by or has not joined yet. */
        IS_VOTER,
        /** Envelopes in its pool. While it is busy or stuck in a batch, at least those of that batch. */
        PENDING_ENVELOPES,
        LAG_BATCHES,
        /** The bytes that it has fetched of the snapshot that it downloads or installs; 0 if there is none. */
        TRANSFER_FETCHED_BYTES,
        /** An estimate of all bytes that it must fetch for that snapshot; 0 until a page has arrived. */
        TRANSFER_TOTAL_BYTES,
        /** Its last clock reading less agreed time. It is negative if agreed time is ahead, and 0 until both exist. */
        CLOCK_OFFSET_SECONDS,
        /**
         * f, less the voters that are silent, lagging, convicted or proved faulty, in this replica's view. It may be negative.
         * A replica that is busy, stuck, stopped or out of disk space counts all voters as silent.
         * A voter that runs, but does not answer at its recorded address, lowers it too, though not below 0.
         */
        FAULTS_TOLERATED,
        /** All convictions of the group so far, lifted ones included. */
        CONVICTIONS,
        /** Voters whose conviction was not lifted. */
        CONVICTED_VOTERS,
        /** Standbys that are listed and not convicted, whether or not they run. */
        STANDBYS,
        /** How many more convicted voters standbys may replace before the authority must resume that. */
        REPLACEMENTS_LEFT,
        /** The age of the oldest unfinished sync of its log or write to its history; 0 if there is none. It is always current. */
        DISK_PENDING_SYNC_SECONDS,
        /** The size of its history's files, without those of a group before a recovery. */
        HISTORY_BYTES,
        /** The oldest batch that the retention has left in its history; 0 if it keeps no history. */
        HISTORY_FIRST_BATCH,
        /** The batches in the newest hole of its history folder. It is 0 if no hole is known, or it keeps no history. */
        HISTORY_MISSING_BATCHES
    }

    /** The kinds of misbehavior that this replica has seen of a peer. Only the first can convince others. */
    enum Conduct {
        /** The peer signed something that no correct replica signs. */
        PROOF,
        /** A message was malformed, or had an invalid signature or certificate. */
        INVALID_MESSAGE,
        /** Any other suspicion, such as a false piece of a state. */
        SUSPICION
    }

    /** The timed phases of a batch. */
    enum Phase {
        /** From a proposal until this replica sends its ACCEPT. */
        WRITE,
        /** From that ACCEPT until the batch begins to execute. */
        ACCEPT,
        EXECUTE,
        /** One sync of the log. It overlaps the first two phases. */
        SYNC
    }

    /** The cause of a piece of work in a service. */
    enum RequestKind {
        COMMAND,
        QUERY,
        /** A timer, an expiry, a migration or a callback, for which no client waits. */
        BACKGROUND
    }

    /** Receives the measurements of one type of request. The replica's thread calls it, so it must neither block nor throw. */
    @FunctionalInterface
    interface RequestRecorder {
        /** Reports one execution, with its duration in nanoseconds. A replay of the replica's own log is not reported. */
        void record(RequestOutcome outcome, long nanos);

        /** Reports the metered steps of that execution, and the bytes by which it has grown the state, if a listener wants costs. */
        default void recordCost(long steps, long storedBytes) {}
    }

    /** Receives measurements. The replica's threads call it, so it must neither block nor throw. */
    interface MetricsListener {
        /** Is called at least once for each of the {@link #parties}. */
        default void partyKnown(String party) {}

        /** Is called at least once for each of the {@link #shares}. */
        default void shareKnown(String share) {}

        /** Is called once for each type of request, at its first execution. The names come from the services, never from a client. */
        default RequestRecorder requestKnown(RequestKind kind, String service, String request) {
            return (outcome, nanos) -> {};
        }

        /** Whether the replica should measure for {@link RequestRecorder#recordCost} now. It asks before each request. */
        default boolean wantsCosts() {
            return false;
        }

        /** Reports the duration of one phase, in microseconds. */
        void phaseEnded(Phase phase, long micros);

        /** Announces a peer. It is called at least once for each peer, including those known before. */
        void peerKnown(int peer);

        /** Announces a key of {@link #storage}, likewise. */
        default void storeKnown(String store) {}

        /** Announces the replicas and their convictions, at first and after each change of this replica's record. */
        default void faultRecordKnown(FaultRecord record) {}

        /** Announces the {@link #breakers}, at first and after each change. */
        default void breakersKnown(BreakerStatus status) {}
    }
}
