package org.kingcobra.bft.internal.order;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.message.Membership;

/**
 * Tracks the fsync latency of each replica, so that the group can avoid a leader with a slow disk.
 *
 * <p>Every proposal waits for the leader's disk, whereas votes are required only from the fastest quorum. Each replica
 * therefore times its own disk, and reports the result in its ECHO messages. A disk counts as <i>slow</i> only relative
 * to a quorum of Q replicas, so at most n-Q voters can be slow.
 *
 * <p>A faulty replica can falsify only its own disk latency, and no timer depends on these values. This class is not
 * thread-safe. See {@code docs/internals/failover.md}.
 */
public final class FsyncLatencies {
    private static final int SAMPLES = 5;

    /** A disk is slow beyond this multiple of the quorum's sync time, plus a round trip and a margin for noise. */
    private static final int SLOW_FACTOR = 3;

    private static final int MARGINS_PER_TIMEOUT = 32;
    private static final long NEVER = Long.MAX_VALUE;

    private final int me;
    private final long timeoutMicros;
    private final Supplier<Membership> membership;
    private final RoundTrips roundTrips;
    private final TreeMap<Integer, Long> reportedMicros = new TreeMap<>();
    private final long[] samples = new long[SAMPLES];
    private int nextSample;
    private long medianMicros;
    private long historyMicros;
    private long begunMicros = NEVER;
    private boolean votesWait = true;

    FsyncLatencies(int me, OrderSettings settings, Supplier<Membership> membership, RoundTrips roundTrips) {
        this.me = me;
        this.timeoutMicros = settings.leaderTimeoutMicros();
        this.membership = membership;
        this.roundTrips = roundTrips;
    }

    /** A sync of the log begins. Only one runs at a time. */
    public void onSyncBegun(long nowMicros) {
        begunMicros = nowMicros;
    }

    /** That sync has ended. The median of the latest ones counts, so a single stall changes nothing. */
    public void onSynced(long tookMicros) {
        begunMicros = NEVER;
        samples[nextSample] = tookMicros;
        nextSample = (nextSample + 1) % SAMPLES;
        long[] sorted = samples.clone();
        Arrays.sort(sorted);
        medianMicros = sorted[SAMPLES / 2];
    }

    /** Sets the time that a sync of the history folder takes now. */
    public void setHistoryMicros(long micros) {
        historyMicros = micros;
    }

    /** Sets whether this replica's votes wait for their sync, which they do by default. */
    public void setVotesWait(boolean wait) {
        votesWait = wait;
    }

    /** The time that the disk adds to each of this replica's votes. */
    long voteDelayMicros(long nowMicros) {
        return votesWait ? ownMicros(nowMicros) : 0;
    }

    void onEcho(int from, long syncMicros) {
        reportedMicros.put(from, Math.max(0, syncMicros));
    }

    void onUnlinked(int peer) {
        reportedMicros.remove(peer);
    }

    public boolean isSyncing() {
        return begunMicros != NEVER;
    }

    /** The age of the unfinished sync; 0 if there is none. */
    public long pendingMicros(long nowMicros) {
        return isSyncing() ? nowMicros - begunMicros : 0;
    }

    /** This replica's sync time. An unfinished sync counts once it has lasted a leader timeout. */
    public long ownMicros(long nowMicros) {
        long pendingMicros = pendingMicros(nowMicros);
        return Math.max(Math.max(medianMicros, historyMicros), pendingMicros >= timeoutMicros ? pendingMicros : 0);
    }

    /** Whether a quorum answers whose disks are all much faster than that of this voter, which may be this replica. */
    public boolean isSlow(int replicaId, long nowMicros) {
        return exceedsQuorum(micros(replicaId, nowMicros), nowMicros);
    }

    /** Whether this replica's own disk explains why it waits. Here even one stall counts. */
    boolean explainsDelay(long nowMicros) {
        return exceedsQuorum(Math.max(ownMicros(nowMicros), pendingMicros(nowMicros)), nowMicros);
    }

    private long micros(int replicaId, long nowMicros) {
        return replicaId == me ? ownMicros(nowMicros) : reportedMicros.getOrDefault(replicaId, 0L);
    }

    private boolean exceedsQuorum(long syncMicros, long nowMicros) {
        long fastMicros =
                (syncMicros - roundTrips.toQuorumMicros() - timeoutMicros / MARGINS_PER_TIMEOUT) / SLOW_FACTOR;
        return fastMicros > 0
                && membership.get().voters().stream()
                                .filter(voter -> (voter == me || roundTrips.answers(voter))
                                        && micros(voter, nowMicros) < fastMicros)
                                .count()
                        >= membership.get().size().quorum();
    }
}
