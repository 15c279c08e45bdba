package org.kingcobra.sim.internal.group;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.model.Digest;

/** Which seats count against f: those that misbehave, for ever, and those that have forgotten votes, until another incarnation has the seat. */
final class FaultBudget {
    private final BitSet byzantine = new BitSet();
    private final BitSet replacing = new BitSet();
    /**
     * The incarnations that have forgotten something, whether or not they have noticed: an incarnation that a crash takes back leaves the seat to the
     * one before.
     */
    private final SetMultimap<Integer, Digest> amnesiac = HashMultimap.create(); // never iterated

    /** Of these, those that cannot know. */
    private final BitSet deceived = new BitSet();

    private final IntFunction<Optional<Digest>> durableMember;

    /** @param durableMember the incarnation that has a seat for good */
    FaultBudget(IntFunction<Optional<Digest>> durableMember) {
        this.durableMember = durableMember;
    }

    void setByzantine(int replicaId) {
        byzantine.set(replicaId);
    }

    /** A seat has no vote from the command that replaces its key until the new key has joined. */
    void setReplacing(int replicaId, boolean isSo) {
        replacing.set(replicaId, isSo);
        forgets(replicaId, Roster.VACANT); // It counts until its seat is on its disk, too.
    }

    void forgets(int replicaId, Digest incarnation) {
        amnesiac.put(replicaId, incarnation);
    }

    /** Its disk has kept less than it says; told after {@link #forgets}. */
    void isDeceived(int replicaId) {
        deceived.set(replicaId);
    }

    /** Whether it keeps its promises as far as it can know of them: it neither misbehaves nor was deceived by its disk. */
    boolean isAccountable(int replicaId) {
        return !byzantine.get(replicaId) && !(deceived.get(replicaId) && isAmnesiac(replicaId));
    }

    /** Whether it will never be judged, whatever happens. */
    boolean isByzantine(int replicaId) {
        return byzantine.get(replicaId);
    }

    boolean contains(int replicaId) {
        return byzantine.get(replicaId) || replacing.get(replicaId) || isAmnesiac(replicaId);
    }

    private boolean isAmnesiac(int replicaId) {
        if (amnesiac.isEmpty() || !amnesiac.containsKey(replicaId)) {
            return false;
        }
        Optional<Digest> seated = durableMember.apply(replicaId);
        if (seated.isEmpty() || amnesiac.containsEntry(replicaId, seated.get())) {
            return true;
        }
        amnesiac.removeAll(replicaId);
        deceived.clear(replicaId); // what the next incarnation forgets it may know of
        return false;
    }

    int count(int seats) {
        int count = 0;
        for (int replicaId = 0; replicaId < seats; replicaId++) {
            count += contains(replicaId) ? 1 : 0;
        }
        return count;
    }
}
