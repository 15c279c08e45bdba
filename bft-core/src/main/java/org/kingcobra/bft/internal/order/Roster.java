package org.kingcobra.bft.internal.order;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * What the executed order says about a membership: which life of each replica takes part in it, and from where on
 * (rules 11 and 17).
 *
 * @param membership its number, from 0
 * @param firstSequence the first sequence that it decides; it ends where the next one begins
 * @param lives for each seat the nonce of the life that votes; {@link Digest#ZERO} for a first life
 */
public record Roster(long membership, long firstSequence, List<Digest> lives) {
    public Roster {
        lives = ImmutableList.copyOf(lives);
    }

    /** Before anything was executed. */
    public static Roster genesis(int replicas) {
        return new Roster(0, 1, Collections.nCopies(replicas, Digest.ZERO));
    }

    /** The membership that follows, in which a replica takes part with another life. */
    public Roster replaced(int seat, Digest life, long from) {
        List<Digest> changed = new ArrayList<>(lives);
        changed.set(seat, life);
        return new Roster(membership + 1, from, changed);
    }

    boolean holds(int seat, Digest life) {
        return lives.get(seat).equals(life);
    }
}
