package org.kingcobra.bft.internal.bftsmart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import bftsmart.consensus.messages.ConsensusMessage;
import bftsmart.consensus.messages.MessageFactory;
import bftsmart.tom.leaderchange.CertifiedDecision;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.bftsmart.ArtifactBatch.EnvelopeId;
import org.kingcobra.bft.internal.bftsmart.ArtifactDelivery.ReplicaControl;
import org.kingcobra.bft.model.GroupSize;

/** The last check before execution. */
class DeliveryTest {
    private static final GroupSize SIZE = new GroupSize(4);
    private static final int SELF = 3;

    private final Recorder recorder = new Recorder();
    private final ArtifactDelivery delivery = new ArtifactDelivery(
            recorder, new ArtifactBatch.Limits(10, 1_000), new Certificates(SIZE, SELF), new ReplicaControl() {
                @Override
                public boolean isHalted() {
                    return recorder.halts() > 0;
                }

                @Override
                public void halt(String reason) {
                    recorder.halted(reason);
                }
            });

    /** A decision with this value and this number of ACCEPTs. */
    private static CertifiedDecision decision(int instance, byte[] value, int votes) {
        HashSet<ConsensusMessage> accepts = new HashSet<>();
        for (int voter = 0; voter < votes; voter++) {
            ConsensusMessage accept =
                    new ConsensusMessage(MessageFactory.ACCEPT, instance, 0, voter, EnvelopeId.sha256(value));
            accept.authenticated = true;
            accepts.add(accept);
        }
        return new CertifiedDecision(0, instance, value, accepts);
    }

    @Test
    void batchesThatAQuorumAcceptedAreExecutedInOrder() {
        delivery.execute(decision(0, TestGroup.batch("a"), SIZE.quorum()));
        delivery.execute(decision(1, TestGroup.batch("b", "c"), SIZE.quorum()));
        assertEquals(List.of("a", "b", "c"), recorder.executed());
        assertEquals(0, recorder.halts());
    }

    @Test
    void aBatchThatNoQuorumAcceptedStopsTheReplicaAndIsNotExecuted() {
        delivery.execute(decision(0, TestGroup.batch("a"), SIZE.quorum() - 1));
        delivery.execute(decision(0, TestGroup.batch("a"), SIZE.quorum()));
        assertEquals(List.of(), recorder.executed());
        assertTrue(recorder.haltReason().startsWith("no quorum has accepted"), recorder.haltReason());
    }

    @Test
    void aGapInTheOrderStopsTheReplica() {
        delivery.execute(decision(1, TestGroup.batch("b"), SIZE.quorum()));
        assertEquals(List.of(), recorder.executed());
        assertTrue(recorder.haltReason().contains("skipped"), recorder.haltReason());
    }
}
