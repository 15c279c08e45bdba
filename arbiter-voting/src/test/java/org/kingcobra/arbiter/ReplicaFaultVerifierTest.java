package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.arbiter.EvidenceVerifier.Conclusion;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.wire.EnvelopeReply;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.internal.wire.OperationResult;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.SeatHolder;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

class ReplicaFaultVerifierTest {
    private static final List<Identity> REPLICAS = IntStream.range(0, 5)
            .mapToObj(number -> ServiceHarness.identity("replica " + number))
            .toList();
    private static final Genesis GENESIS = new Genesis(
            Digest.ZERO.bytes(), REPLICAS.stream().limit(4).map(Identity::id).toList());

    private ReplicaFaultVerifier verifier = new ReplicaFaultVerifier(GENESIS, Ed25519.fastest());

    @Test
    void aReplicaThatContradictsTwoOfFourIsFaulty() {
        Conclusion conclusion = verify(3, answer(3, 7, "lie"), answer(0, 7, "truth"), answer(1, 7, "truth"));
        assertEquals(Finding.PROVES_A_FAULT, conclusion.finding());
        assertEquals(new Subject("replica 3 at sequence 7"), conclusion.subject());
    }

    @Test
    void nonsenseThatAReplicaSignedNeedsNoOthers() {
        SignedReply nonsense = answer(3, 7, List.of(ByteString.copyFromUtf8("no answer at all")), 0);
        assertEquals(Finding.PROVES_A_FAULT, verify(3, nonsense).finding());
        notGenuine(2, nonsense);
    }

    @Test
    void onlyPresentVotersContradictButEveryKeyAnswersForWhatItSigned() {
        ConfigurationChain first = ConfigurationChain.of(GENESIS);
        Configuration learning =
                first.newest().with(4, new SeatHolder(REPLICAS.get(4).id(), "", false));
        Configuration voting = learning.with(4, new SeatHolder(REPLICAS.get(4).id(), "", true));
        ConfigurationChain second = first.trusting(List.of(ChainLink.unsigned(learning)));
        verifier = verifier.knowing(second);
        notProven(3, answer(3, 7, "truth"), answer(4, 7, "false"), answer(1, 7, "false"));

        verifier = verifier.knowing(
                second.trusting(List.of(ChainLink.unsigned(voting), ChainLink.unsigned(voting.without(0)))));
        notProven(3, answer(3, 7, "truth"), answer(0, 7, "false"), answer(1, 7, "false"));
        for (int retiredOrNew : List.of(0, 4)) {
            assertEquals(
                    Finding.PROVES_A_FAULT,
                    verify(retiredOrNew, answer(retiredOrNew, 7, "lie"), answer(1, 7, "truth"), answer(2, 7, "truth"))
                            .finding());
        }
    }

    @Test
    void oneContradictionMayBeTheOthersLie() {
        notProven(3, answer(3, 7, "lie"), answer(0, 7, "truth"));
        notProven(3, answer(3, 7, "lie"), answer(0, 7, "truth"), answer(0, 7, "truth"));
    }

    @Test
    void twoWhoDisagreeAmongThemselvesContradictNobody() {
        notProven(3, answer(3, 7, "a"), answer(0, 7, "b"), answer(1, 7, "c"));
    }

    @Test
    void anAnswerAtAnotherSequenceIsNoContradiction() {
        notProven(3, answer(3, 7, "before"), answer(0, 8, "after"), answer(1, 8, "after"));
    }

    /** A client that was given an answer to another question holds this, and may report it. */
    @Test
    void anAnswerThatNobodyContradictsIsGenuineAndProvesNothing() {
        notProven(3, answer(3, 7, "an answer to something else"));
        notProven(3, answer(3, SignedReplies.NO_BATCH, "from memory"), answer(0, 7, "truth"), answer(1, 7, "truth"));
    }

    @Test
    void somebodyElsesLieIsNotHers() {
        notGenuine(2, answer(3, 7, "lie"), answer(0, 7, "truth"), answer(1, 7, "truth"));
    }

    @Test
    void aForgedSignatureProvesNothing() {
        SignedReply forged = answer(3, 7, "lie").toBuilder()
                .setSignature(answer(2, 7, "lie").getSignature())
                .build();
        notGenuine(3, forged, answer(0, 7, "truth"), answer(1, 7, "truth"));
    }

    /** Every honest replica signs both: a client can have one envelope answered twice in one batch. */
    @Test
    void twoAnswersOfOneBatchConvictNoHonestReplica() {
        List<ByteString> batch = List.of(leaf("done"), leaf("conflict"));
        notProven(3, answer(3, 7, batch, 0), answer(0, 7, batch, 1), answer(1, 7, batch, 1));
    }

    @Test
    void aLieAmongTrueAnswersIsFound() {
        List<ByteString> truth = List.of(leaf("truth"), leaf("also true"));
        List<ByteString> lie = List.of(leaf("lie"), leaf("also true"));
        Conclusion conclusion = verify(3, answer(3, 7, lie, 1), answer(0, 7, truth, 0), answer(1, 7, truth, 1));
        assertEquals(Finding.PROVES_A_FAULT, conclusion.finding());
    }

    /** Each is a signature to verify: a report has room for hundreds. */
    @Test
    void moreAnswersThanThereAreReplicasAreNotLookedAt() {
        SignedReply[] many = new SignedReply[5];
        Arrays.setAll(many, i -> answer(i % 2, 7, "truth"));
        notProven(3, answer(3, 7, "lie"), many);
    }

    /** The accused signed it: who shows it has forged nothing. */
    private void notProven(int accused, SignedReply answer, SignedReply... others) {
        assertEquals(Conclusion.UNPROVEN, verify(accused, answer, others));
    }

    private void notGenuine(int accused, SignedReply answer, SignedReply... others) {
        assertEquals(Conclusion.NOTHING, verify(accused, answer, others));
    }

    private Conclusion verify(int accused, SignedReply answer, SignedReply... others) {
        return verifier.verify(
                REPLICAS.get(accused).id(),
                ReplicaFaultVerifier.content(
                        answer.toByteString(),
                        Stream.of(others).map(SignedReply::toByteString).toList()));
    }

    private SignedReply answer(int replica, long sequence, String result) {
        return answer(replica, sequence, List.of(leaf(result)), 0);
    }

    private static ByteString leaf(String result) {
        return Leaf.newBuilder()
                .setReply(EnvelopeReply.newBuilder()
                        .setClient(ServiceHarness.identity("alice").id().key())
                        .setFirstOperation(1)
                        .addResults(OperationResult.newBuilder().setResult(ByteString.copyFromUtf8(result))))
                .build()
                .toByteString();
    }

    private SignedReply answer(int replica, long sequence, List<ByteString> batch, int leaf) {
        return answer(GENESIS, replica, sequence, batch, leaf);
    }

    /** What the only replica of the harness signs. */
    static SignedReply ofTheOnlyReplica(long sequence, String result) {
        return answer(ServiceHarness.genesis(), 0, sequence, List.of(leaf(result)), 0);
    }

    private static SignedReply answer(Genesis genesis, int replica, long sequence, List<ByteString> batch, int leaf) {
        List<Execution.Answer> answers = batch.stream()
                .map(each -> new Execution.Answer(Optional.empty(), Optional.empty(), each))
                .toList();
        Execution execution =
                new Execution(sequence, Digest.ZERO, answers, Execution.tree(genesis.groupId(), sequence, answers));
        ByteString attestation = SignedReplies.attestation(genesis, replica, execution);
        return SignedReplies.reply(
                execution, leaf, attestation, SignedReplies.sign(REPLICAS.get(replica), attestation));
    }
}
