package org.kingcobra.bft.internal.order;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * Which incarnation of each replica votes in a membership (rules 11 and 17).
 *
 * @param membership its number, from 0
 * @param firstSequence the first sequence that it decides; it ends where the next one begins
 * @param lives the nonce for each seat; {@link Digest#ZERO} for a first incarnation
 */
public record Roster(long membership, long firstSequence, List<Digest> lives) {
    public Roster {
        lives = ImmutableList.copyOf(lives);
    }

    /** Before anything was executed. */
    public static Roster genesis(int replicas) {
        return new Roster(0, 1, Collections.nCopies(replicas, Digest.ZERO));
    }

    /** The next roster, with a new incarnation in one seat. */
    public Roster replaced(int seat, Digest life, long from) {
        List<Digest> changed = new ArrayList<>(lives);
        changed.set(seat, life);
        return new Roster(membership + 1, from, changed);
    }

    boolean holds(int seat, Digest life) {
        return lives.get(seat).equals(life);
    }
}
