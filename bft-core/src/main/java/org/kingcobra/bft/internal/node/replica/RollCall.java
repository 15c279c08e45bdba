package org.kingcobra.bft.internal.node.replica;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;

/**
 * Decides whether a replica with an empty or stale folder has heard enough voters to rely on that folder.
 *
 * <p><b>Problem.</b> A quorum may start without its volumes, or from last night's snapshots. Its members then agree with
 * each other, and only an absent voter knows the later batches.
 *
 * <p><b>Rule.</b> The call is complete if every voter has answered or is declared lost. It is also complete if more than
 * n-Q voters already order in the replica's history, because every quorum that has decided a batch includes one of them.
 * {@code docs/internals/network.md} has the argument. This class is deterministic and not thread-safe.
 */
public final class RollCall {
    /** A folder whose agreed time is further than this from the clock is stale. An idle group stays within seconds. */
    public static final Duration FOLDER_AGE_MAX = Duration.ofMinutes(15);

    private final int replicaId;
    private final IntPredicate isDeclaredLost;

    /** The history in which each linked peer orders; empty for a peer that has answered, but does not order yet. */
    private final Map<Integer, Optional<Digest>> answers = new TreeMap<>();

    private boolean isComplete;

    RollCall(int replicaId, IntPredicate isDeclaredLost) {
        this.replicaId = replicaId;
        this.isDeclaredLost = isDeclaredLost;
    }

    /** A folder from the future is stale too, because then the clock cannot tell its age. */
    static boolean isStale(long ageMicros) {
        return Math.abs(ageMicros) > TimeUnit.MICROSECONDS.convert(FOLDER_AGE_MAX);
    }

    void hear(int peer, Optional<Digest> ordersIn) {
        answers.put(peer, ordersIn);
    }

    void forget(int peer) {
        answers.remove(peer);
    }

    /** The voters that have not answered, and that the operator has not given up. */
    List<Integer> missing(Configuration group) {
        return group.voters().stream()
                .filter(peer -> peer != replicaId && !answers.containsKey(peer) && !isDeclaredLost.test(peer))
                .toList();
    }

    /**
     * Whether the call is complete. It then stays so, and the caller must first have acted on all answers.
     *
     * @param own the replica's history, if it has one
     */
    boolean complete(Configuration group, Optional<Digest> own) {
        if (!isComplete) {
            long ordering = group.voters().stream()
                    .filter(peer -> own.isPresent() && own.equals(answers.get(peer)))
                    .count();
            isComplete = missing(group).isEmpty()
                    || ordering > group.size().n() - group.size().quorum();
        }
        return isComplete;
    }
}
