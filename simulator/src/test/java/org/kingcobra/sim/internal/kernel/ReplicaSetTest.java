package org.kingcobra.sim.internal.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.GroupSize;

class ReplicaSetTest {
    @Test
    void everyReplicaOfTheLargestGroupHasItsOwnBit() {
        ReplicaSet set = ReplicaSet.NONE;
        for (int replicaId = 0; replicaId < GroupSize.MAX_REPLICAS; replicaId++) {
            assertFalse(set.has(replicaId), set::toString);
            set = set.with(replicaId);
            assertTrue(set.has(replicaId), set::toString);
            assertEquals(replicaId + 1, set.size());
        }
        assertEquals(set, set.with(GroupSize.MAX_REPLICAS - 1));
        assertTrue(ReplicaSet.REPLICAS_MAX >= GroupSize.MAX_REPLICAS);
    }

    @Test
    void removingAReplicaLeavesTheOthers() {
        ReplicaSet set = ReplicaSet.NONE.with(3).with(35).with(67).with(99);
        assertEquals(ReplicaSet.NONE.with(3).with(67).with(99), set.without(35));
        assertEquals(set, set.without(36));
    }

    @Test
    void aSetIsWithinAnotherIfThatHasAllOfIt() {
        ReplicaSet both = ReplicaSet.NONE.with(1).or(ReplicaSet.NONE.with(70));
        assertEquals(2, both.size());
        assertTrue(ReplicaSet.NONE.with(70).isWithin(both));
        assertFalse(both.isWithin(ReplicaSet.NONE.with(70)));
        assertTrue(both.isWithin(ReplicaSet.ALL));
    }
}
