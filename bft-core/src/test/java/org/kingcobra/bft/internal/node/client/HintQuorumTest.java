package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.membership.Configuration;

class HintQuorumTest {
    private static final Configuration FOUR = Configuration.first(Replies.GENESIS.replicas());

    private final HintQuorum quorum = new HintQuorum();

    private boolean hint(int replica, long sequence) {
        return quorum.add(replica, new ReplicaNotice.EventHint("news", sequence), FOUR);
    }

    @Test
    void aBatchCausesOneReadAlthoughAReplicaWithholdsItsHint() {
        assertFalse(hint(1, 7));
        assertTrue(hint(2, 7));
        assertFalse(hint(3, 7));
    }

    @Test
    void aFloodOfOneVoterAndAStandbyNeitherCausesAReadNorPreventsOne() {
        for (long sequence = 1_000; sequence < 1_100; sequence++) {
            assertFalse(hint(0, sequence));
            assertFalse(hint(9, sequence));
        }
        assertTrue(hint(1, 7));
        assertFalse(hint(2, 7));
        assertTrue(hint(2, 8));
    }
}
