package org.kingcobra.sim.internal.group;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;

/**
 * Checks {@code one-snapshot} for one run of a replica: it fetches no state while f+1 honest peers serve its next batch,
 * unless they have supplied nothing for a long time. A replica that breaks this rule can install states for ever. The
 * load of a simulation ends, so {@code liveness} would not show that.
 */
final class CatchUpCheck {
    private static final int STALLED_TIMEOUTS = 8;

    private final long stalledMicros;

    /** For each peer, the highest sequence that it has named as its oldest. */
    private final TreeMap<Integer, Long> firstServed = new TreeMap<>();

    private long progressMicros;

    CatchUpCheck(long leaderTimeoutMicros, long nowMicros) {
        this.stalledMicros = STALLED_TIMEOUTS * leaderTimeoutMicros;
        this.progressMicros = nowMicros;
    }

    void received(int peer, Message.Status status) {
        firstServed.merge(peer, status.firstServed(), Math::max);
    }

    /** The replica has executed a batch, or has installed a state. */
    void progressed(long nowMicros) {
        progressMicros = nowMicros;
    }

    /** The reason why the replica must not begin a state transfer for this batch. */
    Optional<String> objection(long sequence, Membership membership, IntPredicate isHonest, long nowMicros) {
        List<Integer> sources = membership.chain().newest().voters().stream()
                .filter(peer -> isHonest.test(peer) && firstServed.getOrDefault(peer, Long.MAX_VALUE) <= sequence)
                .toList();
        return sources.size() > membership.size().f() && nowMicros - progressMicros < stalledMicros
                ? Optional.of(
                        "it fetches a state, although the replicas " + sources + " serve its next batch " + sequence)
                : Optional.empty();
    }
}
