package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.kernel.ReplicaSet;
import org.kingcobra.sim.random.RandomStream;

/**
 * The shared plan of a run's colluders. For each slot that one of them leads, it says which of two batches each replica
 * gets.
 */
public final class CollusionPlan {
    private static final int SLOTS_KEPT = 512;
    private static final long SOON_MICROS = 3_000;

    /**
     * Two proposals for one slot.
     *
     * @param deceived the replicas that get the second; all others and the colluders get the first
     * @param writes the replicas that get the colluders' WRITEs
     * @param accepts the replicas that get their ACCEPTs
     */
    record Split(
            Message.Propose first, Message.Propose second, ReplicaSet deceived, ReplicaSet writes, ReplicaSet accepts) {
        Slot slot() {
            return first.vote().slot();
        }

        Message.Propose proposalFor(int peer) {
            return deceived.has(peer) ? second : first;
        }

        Digest digest(int peer) {
            return proposalFor(peer).vote().digest();
        }

        boolean hears(int peer, SignedKind kind) {
            return (kind == SignedKind.WRITE ? writes : accepts).has(peer);
        }

        /** Whether only one correct replica gets the colluders' ACCEPTs. */
        boolean isForOne() {
            return !accepts.equals(ReplicaSet.ALL);
        }
    }

    /** The replicas that starve their successors together. */
    final Set<Integer> starvers = new TreeSet<>();

    private final RandomStream random;
    private final TreeMap<Integer, Collusion> colluders = new TreeMap<>();
    private final Map<Slot, Split> splits = new LinkedHashMap<>();

    public CollusionPlan(RandomStream random) {
        this.random = random;
    }

    void join(int replicaId, Collusion colluder) {
        colluders.put(replicaId, colluder);
    }

    /** Forgets all colluders, because their ids may pass to honest replicas. */
    public void clearColluders() {
        starvers.clear();
        colluders.clear();
    }

    Collection<Collusion> colluders() {
        return colluders.values();
    }

    Optional<Collusion> colluder(int replicaId) {
        return Optional.ofNullable(colluders.get(replicaId));
    }

    Optional<Split> at(Slot slot) {
        return Optional.ofNullable(splits.get(slot));
    }

    /** Runs an action after about the time of a few messages. */
    void soon(BehaviorContext colluder, Runnable action) {
        colluder.environment.after(random.exponential(SOON_MICROS), action);
    }

    /** Splits the correct replicas between the honest proposal and another one; empty if there is no other. */
    Optional<Split> divide(BehaviorContext leader, Message.Propose honest) {
        List<Integer> correct = shuffledCorrect(leader.replicas());
        Batch other = other(leader, honest.batch());
        if (correct.size() < 2 || other.equals(honest.batch())) {
            return Optional.empty();
        }
        int needed = leader.environment.membership().size().quorum() - colluders.size();
        int enough = Math.max(1, Math.min(needed, correct.size() - 1));
        int firstSide = random.below(4) > 0 ? enough : 1 + random.below(correct.size() - 1);
        boolean isFirst = random.below(2) == 0;
        List<Integer> getSecond = isFirst ? correct.subList(firstSide, correct.size()) : correct.subList(0, firstSide);
        boolean isWon = 2 * needed <= correct.size(); // Both sides decide, so there is nothing to hide.
        int only = isWon ? 2 : random.below(4);
        ReplicaSet one = ReplicaSet.NONE.with(correct.get(0));
        Slot slot = honest.vote().slot();
        Split split = new Split(
                honest,
                leader.propose(slot, other),
                set(getSecond),
                only == 0 ? one : ReplicaSet.ALL,
                only <= 1 ? one : ReplicaSet.ALL);
        splits.put(slot, split);
        if (splits.size() > SLOTS_KEPT) {
            splits.remove(splits.keySet().iterator().next());
        }
        return Optional.of(split);
    }

    private List<Integer> shuffledCorrect(int replicas) {
        List<Integer> correct = new ArrayList<>();
        for (int replicaId = 0; replicaId < replicas; replicaId++) {
            if (!colluders.containsKey(replicaId)) {
                correct.add(random.below(correct.size() + 1), replicaId);
            }
        }
        return correct;
    }

    private static ReplicaSet set(List<Integer> replicaIds) {
        ReplicaSet set = ReplicaSet.NONE;
        for (int replicaId : replicaIds) {
            set = set.with(replicaId);
        }
        return set;
    }

    /** A different batch, which is mostly as valid as the honest one. */
    private Batch other(BehaviorContext leader, Batch honest) {
        List<ByteString> envelopes = new ArrayList<>(honest.envelopes());
        if (envelopes.isEmpty()) {
            leader.envelopes.any(random).ifPresent(envelopes::add);
        } else if (envelopes.size() > 1 && random.below(2) == 0) {
            Collections.reverse(envelopes);
        } else {
            envelopes.remove(0);
        }
        return Batch.of(envelopes);
    }
}
