package org.kingcobra.bft.internal.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.wire.EnvelopeReply;
import org.kingcobra.bft.internal.wire.OperationResult;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.verify.ProofFile;

/** What clients make of a replica that answers wrongly. */
abstract class FaultyReplicaContract extends ContractSupport {
    @Test
    void oneLyingReplicaIsOutvotedAndNamedWithEvidenceThatVerifiesOffline() {
        int liar = replicas() - 1;
        try (ContractGroup contract = start(engine(), Lies.inReplies(liar));
                Client client = contract.client()) {
            Reply reply = client.execute(Chronicle.TAG, Chronicle.line("truth"));
            if (contract.f() == 0) {
                assertEquals("a lie", reply.text());
                declined(contract, "with f = 0 a replica that lies is believed");
                return;
            }
            assertEquals("0", reply.text());
            Awaitility.await()
                    .atMost(ContractGroup.PATIENCE)
                    .until(() -> !client.faults().isEmpty());
            ReplicaFault fault = client.faults().get(0);
            assertEquals(liar, fault.replica());
            assertEquals(Optional.of(reply), fault.accepted());
            SignedReply evidence = parse(fault);
            var verified = SignedReplies.verify(evidence, contract.group.genesis(), Ed25519.fastest())
                    .toOptional();
            assertEquals(liar, verified.orElseThrow().replica());
            ConfigurationChain chain = ConfigurationChain.of(contract.group.genesis());
            Receipt<ByteString> receipt = client.receipt(Chronicle.TAG, Chronicle.line("with a receipt"));
            assertEquals("", ProofFile.verify(receipt.file(), chain).match(proven -> "", reason -> reason));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> ProofFile.of(fault, chain),
                    "only the group judges a false reply");
            assertEquals(
                    List.of(liar),
                    client.faults().stream()
                            .map(ReplicaFault::replica)
                            .distinct()
                            .toList());
        }
    }

    @Test
    void aReplicaThatSignsNonsenseIsNamedAndNobodyElse() {
        int liar = replicas() - 1;
        ByteString stranger = Identities.generate().id().key();
        OperationResult again =
                OperationResult.newBuilder().setStatus(CoreStatus.AHEAD.code()).build();
        Map<String, FaultyAnswers> lies = Map.of(
                "no answer", Lies.inEveryReply(liar, leaf -> ByteString.copyFromUtf8("no answer")),
                "an empty answer", Lies.inEveryReply(liar, leaf -> ByteString.EMPTY),
                "an answer to a stranger", Lies.about(liar, reply -> reply.setClient(stranger)),
                "an answer to another question", Lies.about(liar, reply -> reply.setFirstOperation(Long.MAX_VALUE)),
                "an answer too many", Lies.about(liar, reply -> reply.addResults(again)),
                "no results", Lies.about(liar, EnvelopeReply.Builder::clearResults),
                "no room, ever", Lies.about(liar, reply -> reply.clearResults().addResults(again)),
                "a batch that cannot be", Lies.ofABatchThatCannotBe(liar));
        AtomicReference<FaultyAnswers> now = new AtomicReference<>((replica, leaf) -> leaf);
        try (ContractGroup contract = start(engine(), Lies.changing(now::get))) {
            lies.forEach((lie, misbehaviour) -> {
                now.set(misbehaviour);
                if (replicas() > 1) { // else nobody answers
                    assertIsNamed(contract, liar, lie);
                }
            });
        }
    }

    private static void assertIsNamed(ContractGroup contract, int liar, String lie) {
        try (Client client = contract.client()) {
            Awaitility.await(lie).atMost(ContractGroup.PATIENCE).until(() -> {
                client.execute(Chronicle.TAG, Chronicle.line("truth"));
                return !client.faults().isEmpty();
            });
            assertTrue(client.faults().stream().allMatch(fault -> fault.replica() == liar), lie);
        }
    }

    @Test
    void aReplicaThatLiesAboutTheBatchAsWellIsNamedAllTheSame() {
        int liar = replicas() - 1;
        try (ContractGroup contract = start(engine(), Lies.inRepliesOfAnotherBatch(liar));
                Client client = contract.client()) {
            if (contract.f() == 0) {
                declined(contract, "with f = 0 a replica that lies is believed");
                return;
            }
            assertEquals(
                    "0", client.execute(Chronicle.TAG, Chronicle.line("truth")).text());
            Awaitility.await()
                    .atMost(ContractGroup.PATIENCE)
                    .until(() -> !client.faults().isEmpty());
            ReplicaFault fault = client.faults().get(0);
            assertEquals(liar, fault.replica());
            assertEquals(ReplicaFault.Kind.LEFT_OUT_A_BATCH, fault.kind());
        }
    }
}
