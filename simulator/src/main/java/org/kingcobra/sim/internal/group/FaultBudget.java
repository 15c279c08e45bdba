package org.kingcobra.sim.internal.group;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.model.Digest;

/**
 * The replicas that count against f. A Byzantine replica counts for ever, unless a script ends its episode. An amnesiac replica counts until a new
 * incarnation is a member.
 */
public final class FaultBudget {
    private final BitSet byzantine = new BitSet();
    /** The Byzantine replicas that behave until the next episode. Their earlier messages may still arrive. */
    private final BitSet dormant = new BitSet();
    /**
     * The incarnations that have lost votes, whether or not they have noticed. If a crash undoes a new incarnation, the
     * one before it counts again.
     */
    private final SetMultimap<Integer, Digest> amnesiac = HashMultimap.create(); // never iterated

    /** The amnesiac replicas that cannot know of their loss. */
    private final BitSet deceived = new BitSet();

    private final IntFunction<Optional<Digest>> durableMember;

    /** @param durableMember the incarnation of a replica whose membership is on its disk */
    FaultBudget(IntFunction<Optional<Digest>> durableMember) {
        this.durableMember = durableMember;
    }

    /** Marks the replica as Byzantine. It counts against f, and no invariant judges it. */
    public void setByzantine(int replicaId) {
        byzantine.set(replicaId);
        dormant.clear(replicaId);
    }

    public void endEpisode() {
        dormant.or(byzantine);
    }

    /** The id has passed to a new member. */
    public void reset(int replicaId) {
        byzantine.clear(replicaId);
        amnesiac.removeAll(replicaId);
        deceived.clear(replicaId);
    }

    public void forgets(int replicaId, Digest incarnation) {
        amnesiac.put(replicaId, incarnation);
    }

    /** Notes that the replica's disk has lost data unnoticed. Call it after {@link #forgets}. */
    void isDeceived(int replicaId) {
        deceived.set(replicaId);
    }

    /** Whether the replica is bound by its earlier votes: it is honest, and its disk has lost nothing unnoticed. */
    public boolean isAccountable(int replicaId) {
        return !byzantine.get(replicaId) && !(deceived.get(replicaId) && isAmnesiac(replicaId));
    }

    /** Whether the replica misbehaves at any time of the run. No invariant applies to it. */
    public boolean isByzantine(int replicaId) {
        return byzantine.get(replicaId);
    }

    /** Whether the replica counts against f at present. */
    public boolean isFaulty(int replicaId) {
        return (byzantine.get(replicaId) && !dormant.get(replicaId)) || isAmnesiac(replicaId);
    }

    private boolean isAmnesiac(int replicaId) {
        if (amnesiac.isEmpty() || !amnesiac.containsKey(replicaId)) {
            return false;
        }
        Optional<Digest> member = durableMember.apply(replicaId);
        if (member.isEmpty() || amnesiac.containsEntry(replicaId, member.get())) {
            return true;
        }
        amnesiac.removeAll(replicaId);
        deceived.clear(replicaId); // The next incarnation may notice its own losses.
        return false;
    }

    public int count(int replicas) {
        int count = 0;
        for (int replicaId = 0; replicaId < replicas; replicaId++) {
            count += isFaulty(replicaId) ? 1 : 0;
        }
        return count;
    }
}
