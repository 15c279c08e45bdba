package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;

class MembershipTest {
    @Test
    void aSignatureIsForOneSlotAndOneValueAlthoughItWasJustVerified() {
        Vote signed = vote(2, SignedKind.WRITE, 0, 1, ONE);
        assertTrue(MEMBERSHIP.verifies(signed));
        assertFalse(MEMBERSHIP.verifies(moved(signed, new Slot(0, 1, 1), ONE)));
        assertTrue(MEMBERSHIP.verifies(signed));
        assertFalse(MEMBERSHIP.verifies(
                moved(signed, new Slot(0, 0, 9), ONE))); // This slot has the same index in the cache.
        assertTrue(MEMBERSHIP.verifies(signed));
        assertFalse(MEMBERSHIP.verifies(moved(signed, signed.slot(), TWO)));
    }

    private static Vote moved(Vote vote, Slot slot, Batch batch) {
        return new Vote(vote.kind(), slot, batch.digest(), vote.replica(), vote.signature());
    }
}
