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
 * @param incarnations the nonce for each seat; {@link Digest#ZERO} for a first incarnation
 */
public record Roster(long membership, long firstSequence, List<Digest> incarnations) {
    public Roster {
        incarnations = ImmutableList.copyOf(incarnations);
    }

    /** Before anything was executed. */
    public static Roster genesis(int replicas) {
        return new Roster(0, 1, Collections.nCopies(replicas, Digest.ZERO));
    }

    /** The next roster, with a new incarnation in one seat. */
    public Roster replaced(int seat, Digest incarnation, long from) {
        List<Digest> changed = new ArrayList<>(incarnations);
        changed.set(seat, incarnation);
        return new Roster(membership + 1, from, changed);
    }

    boolean holds(int seat, Digest incarnation) {
        return incarnations.get(seat).equals(incarnation);
    }
}
