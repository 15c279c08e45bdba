package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;

class FaultBudgetTest {
    private static final Digest FIRST = Digest.ZERO;
    private static final Digest SECOND = Digest.hasher().add(2).digest();
    private static final Digest THIRD = Digest.hasher().add(3).digest();

    private final TreeMap<Integer, Digest> member = new TreeMap<>();
    private final FaultBudget faulty = new FaultBudget(replicaId -> Optional.ofNullable(member.get(replicaId)));

    @Test
    void aByzantineReplicaStaysFaulty() {
        faulty.setByzantine(1);
        member.put(1, SECOND);
        assertTrue(faulty.isFaulty(1) && faulty.isByzantine(1));
        assertEquals(1, faulty.count(4));
    }

    @Test
    void anAmnesiacCountsUntilAnotherIncarnationIsAMember() {
        faulty.forgets(1, FIRST);
        assertTrue(faulty.isFaulty(1));
        member.put(1, FIRST); // it has not noticed
        assertTrue(faulty.isFaulty(1));
        member.put(1, SECOND);
        assertFalse(faulty.isFaulty(1));
        member.remove(1);
        assertFalse(faulty.isFaulty(1), "mended is mended");
    }

    @Test
    void aLaterIncarnationThatForgetsIsNoBetterThanTheFirst() {
        member.put(1, SECOND);
        faulty.forgets(1, SECOND);
        assertTrue(faulty.isFaulty(1));
        assertFalse(faulty.isByzantine(1));
        member.put(1, THIRD);
        assertEquals(0, faulty.count(4));
    }

    /** The second incarnation crashed before it was on the disk, so the amnesiac first one is back. */
    @Test
    void anIncarnationThatForgotIsNoBetterOnceTheNextOneIsForgotten() {
        faulty.forgets(1, FIRST);
        faulty.isDeceived(1);
        faulty.forgets(1, SECOND);
        member.put(1, FIRST);
        assertTrue(faulty.isFaulty(1));
        assertFalse(faulty.isAccountable(1));
        member.put(1, THIRD);
        assertTrue(faulty.isAccountable(1));
    }
}
