package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.ReplyReceived;

/**
 * Tests {@code faults-are-reported}: the replicas that a client must blame. A false reply needs a valid signature, and
 * f+1 replies against it.
 */
class BlameTest {
    private static final int CLIENT = 4;

    private final CheckFixture fixture = new CheckFixture();

    private SignedReply reply(int replica, long sequence, String leaf) {
        ByteString bytes = ByteString.copyFromUtf8(leaf);
        BatchOutcome.Answer answer = new BatchOutcome.Answer(Optional.empty(), Optional.empty(), bytes);
        BatchOutcome execution = new BatchOutcome(
                sequence,
                Digest.of(bytes),
                List.of(answer),
                BatchOutcome.tree(fixture.genesis.groupId(), sequence, List.of(answer)));
        ByteString attestation = BatchReplies.attestation(fixture.genesis, replica, execution);
        return BatchReplies.reply(
                execution, 0, attestation, SignedReplies.sign(fixture.replicas.get(replica), attestation));
    }

    private void receive(int replica, SignedReply reply) {
        fixture.checks.on(
                new ReplyReceived(fixture.nowMicros, CLIENT, replica, new OperationId(fixture.alice.id(), 1), reply));
    }

    private void receive(int replica, long sequence, String leaf) {
        receive(replica, reply(replica, sequence, leaf));
    }

    private void believe() {
        fixture.executeEverywhere(fixture.signed(fixture.alice, 1, 1));
        fixture.checks.on(new Answered(
                fixture.nowMicros,
                CLIENT,
                new OperationId(fixture.alice.id(), 1),
                List.of(Reply.DONE),
                ByteString.EMPTY));
    }

    private void blame(int replica) {
        OperationId operation = new OperationId(fixture.alice.id(), 1);
        fixture.checks.on(new Blamed(
                fixture.nowMicros,
                CLIENT,
                new ReplicaFault(
                        ReplicaFault.Kind.CONTRADICTS_ITS_BATCH,
                        new ReplicaKey(
                                Identities.wellKnown("replica " + replica).id(), replica, "", false),
                        Optional.of(operation),
                        ByteString.EMPTY,
                        List.of())));
    }

    private boolean isOwed() {
        return CheckFixture.ids(fixture.end()).contains(FAULTS_ARE_REPORTED);
    }

    private void expectOwed(boolean expected) {
        if (isOwed() != expected) {
            throw new AssertionError("expected that blame is " + (expected ? "" : "not ") + "owed: " + fixture.end());
        }
    }

    @Test
    void aFalseReplyBeforeOrAfterTheAcceptedOneMustBeBlamed() {
        receive(CheckFixture.FAULTY, 1, "false");
        receive(0, 1, "truth");
        receive(1, 1, "truth");
        believe();
        expectOwed(true);
    }

    @Test
    void blamingTheReplicaSatisfiesTheCheck() {
        receive(0, 1, "truth");
        receive(1, 1, "truth");
        believe();
        receive(CheckFixture.FAULTY, 1, "false");
        blame(CheckFixture.FAULTY);
        expectOwed(false);
    }

    @Test
    void nobodyNeedBeBlamedForAnAnswerThatNobodyBelieves() {
        receive(0, 1, "truth");
        receive(1, 1, "truth");
        receive(CheckFixture.FAULTY, 1, "false");
        expectOwed(false);
    }

    @Test
    void aReplyThatIsUnsignedOrOfAnotherBatchOrContradictedByTooFewProvesNothing() {
        receive(0, 1, "truth");
        believe();
        receive(CheckFixture.FAULTY, 1, "false");
        receive(1, 2, "truth of another batch");
        receive(1, reply(CheckFixture.FAULTY, 1, "truth"));
        expectOwed(false);
        receive(1, 1, "truth");
        expectOwed(true);
    }
}
