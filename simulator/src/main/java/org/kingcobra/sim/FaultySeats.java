package org.kingcobra.sim;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.model.Digest;

/** Which seats count against f: those that lie, for ever, and those that have forgotten votes, until another life has the seat. */
final class FaultySeats {
    private final BitSet lying = new BitSet();
    /**
     * The lives that have forgotten something, whether or not they have noticed: a life that a crash takes back leaves the seat to the
     * one before.
     */
    private final SetMultimap<Integer, Digest> forgetful = HashMultimap.create(); // never iterated

    /** Of these, those that cannot know. */
    private final BitSet deceived = new BitSet();

    private final IntFunction<Optional<Digest>> seatedForGood;

    /** @param seatedForGood the life that has a seat for good */
    FaultySeats(IntFunction<Optional<Digest>> seatedForGood) {
        this.seatedForGood = seatedForGood;
    }

    void lies(int seat) {
        lying.set(seat);
    }

    void forgets(int seat, Digest life) {
        forgetful.put(seat, life);
    }

    /** Its disk has kept less than it says; told after {@link #forgets}. */
    void isDeceived(int seat) {
        deceived.set(seat);
    }

    /** Whether it keeps its promises as far as it can know of them: it neither lies nor was deceived by its disk. */
    boolean isAccountable(int seat) {
        return !lying.get(seat) && !(deceived.get(seat) && isForgetful(seat));
    }

    /** Whether it will never be judged, whatever happens. */
    boolean isLying(int seat) {
        return lying.get(seat);
    }

    boolean contains(int seat) {
        return lying.get(seat) || isForgetful(seat);
    }

    private boolean isForgetful(int seat) {
        if (!forgetful.containsKey(seat)) {
            return false;
        }
        Optional<Digest> seated = seatedForGood.apply(seat);
        if (seated.isEmpty() || forgetful.containsEntry(seat, seated.get())) {
            return true;
        }
        forgetful.removeAll(seat);
        deceived.clear(seat); // what the next life forgets it may know of
        return false;
    }

    int count(int seats) {
        int count = 0;
        for (int seat = 0; seat < seats; seat++) {
            count += contains(seat) ? 1 : 0;
        }
        return count;
    }
}
