package org.kingcobra.sim.internal.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.internal.check.VoteSafetyCheck.VoteCounts;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

class VoteCountsTest {
    private static final GroupSize LARGEST = new GroupSize(GroupSize.MAX_REPLICAS);

    private final VoteCounts counts = new VoteCounts();

    private static Vote vote(int replicaId, SignedKind kind, long regency, String value) {
        Digest digest = Digest.of(ByteString.copyFromUtf8(value));
        return new Vote(kind, new Slot(0, regency, 1), digest, replicaId, ByteString.EMPTY);
    }

    @Test
    void everyReplicaOfTheLargestGroupCounts() {
        for (int replicaId = 0; replicaId < LARGEST.n(); replicaId++) {
            counts.add(vote(replicaId, SignedKind.WRITE, 0, "a"));
        }
        assertEquals(
                LARGEST.n(), counts.writers(vote(0, SignedKind.ACCEPT, 0, "a")).size());
    }

    @Test
    void aQuorumOfTheLargestGroupIsOverruledByOneCorrectWriteInALaterRegency() {
        Slot slot = new Slot(0, 1, 1);
        for (int replicaId = 0; replicaId < LARGEST.quorum() - 1; replicaId++) {
            counts.add(vote(replicaId, SignedKind.ACCEPT, 0, "a"));
        }
        counts.add(vote(LARGEST.n() - 1, SignedKind.WRITE, 1, "b"));
        assertEquals(Optional.empty(), counts.overruled(slot, ReplicaSet.NONE, LARGEST.quorum()));
        assertEquals(Optional.empty(), counts.overruled(slot, ReplicaSet.NONE.with(LARGEST.n() - 1), LARGEST.quorum()));
        ReplicaSet faulty = ReplicaSet.NONE.with(LARGEST.n() - 2);
        assertEquals(Optional.of(0L), counts.overruled(slot, faulty, LARGEST.quorum()));
    }
}
