package org.kingcobra.bft.internal.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.ProofFile;

/** The clients' reaction to a replica that answers wrongly. */
abstract class FaultyReplicaContract extends ContractSupport {
    @Test
    void oneFaultyReplicaIsOutvotedAndNamedWithEvidenceThatVerifiesOffline() {
        int faulty = replicas() - 1;
        try (ContractGroup contract = start(engine(), FalseAnswers.inReplies(faulty));
                Client client = contract.client()) {
            Reply reply = untyped(client).execute(Chronicle.TAG, Chronicle.line("truth"));
            if (contract.f() == 0) {
                assertEquals("a lie", reply.text());
                declined(contract, "with f = 0 a false reply is accepted");
                return;
            }
            assertEquals("0", reply.text());
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> client.faults().stream().anyMatch(ReplicaFault::isProof));
            ReplicaFault fault = client.faults().get(0);
            assertEquals(faulty, fault.replica());
            SignedReply evidence = parse(fault);
            var verified = SignedReplies.verify(
                            evidence,
                            contract.group.genesis().groupId(),
                            Configuration.first(contract.group.genesis().replicas()),
                            Ed25519.fastest())
                    .toOptional();
            assertEquals(faulty, verified.orElseThrow().replica());
            ConfigurationChain chain = ConfigurationChain.of(contract.group.genesis());
            Receipt<ByteString> receipt = untyped(client).receipt(Chronicle.TAG, Chronicle.line("with a receipt"));
            assertEquals("", ProofFile.verify(receipt.file(), chain).match(proven -> "", reason -> reason));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> ProofFile.of(fault, chain),
                    "only the group judges a false reply");
            assertEquals(
                    List.of(faulty),
                    client.faults().stream()
                            .map(ReplicaFault::replica)
                            .distinct()
                            .toList());
        }
    }

    @Test
    void aReplicaThatSignsNonsenseIsNamedAndNobodyElse() {
        int faulty = replicas() - 1;
        ByteString outsider = Identities.generate().id().key();
        OperationResult again =
                OperationResult.newBuilder().setStatus(CoreStatus.AHEAD.code()).build();
        Map<String, FaultyAnswers> falsehoods = Map.of(
                "no answer", FalseAnswers.inEveryReply(faulty, leaf -> ByteString.copyFromUtf8("no answer")),
                "an empty answer", FalseAnswers.inEveryReply(faulty, leaf -> ByteString.EMPTY),
                "an answer to a stranger", FalseAnswers.about(faulty, reply -> reply.setClient(outsider)),
                "an answer to another question",
                        FalseAnswers.about(faulty, reply -> reply.setFirstOperation(Long.MAX_VALUE)),
                "an answer too many", FalseAnswers.about(faulty, reply -> reply.addResults(again)),
                "no results", FalseAnswers.about(faulty, EnvelopeReply.Builder::clearResults),
                "no result ever fits",
                        FalseAnswers.about(faulty, reply -> reply.clearResults().addResults(again)),
                "a batch that cannot be", FalseAnswers.ofABatchThatCannotBe(faulty));
        AtomicReference<FaultyAnswers> now = new AtomicReference<>((replica, leaf) -> leaf);
        try (ContractGroup contract = start(engine(), FalseAnswers.changing(now::get))) {
            falsehoods.forEach((falsehood, misbehavior) -> {
                now.set(misbehavior);
                if (replicas() > 1) { // Otherwise no replica answers.
                    assertIsNamed(contract, faulty, falsehood);
                }
            });
        }
    }

    private static void assertIsNamed(ContractGroup contract, int faulty, String falsehood) {
        try (Client client = contract.client()) {
            Awaitility.await(falsehood)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> {
                        untyped(client).execute(Chronicle.TAG, Chronicle.line("truth"));
                        return !client.faults().isEmpty();
                    });
            assertTrue(client.faults().stream().allMatch(fault -> fault.replica() == faulty), falsehood);
        }
    }

    @Test
    void aReplicaThatAlsoFalsifiesTheBatchIsStillConvicted() {
        int faulty = replicas() - 1;
        try (ContractGroup contract = start(engine(), FalseAnswers.inRepliesOfAnotherBatch(faulty));
                Client client = contract.client()) {
            if (contract.f() == 0) {
                declined(contract, "with f = 0 a false reply is accepted");
                return;
            }
            assertEquals(
                    "0",
                    untyped(client)
                            .execute(Chronicle.TAG, Chronicle.line("truth"))
                            .text());
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> !client.faults().isEmpty());
            ReplicaFault fault = client.faults().get(0);
            assertEquals(faulty, fault.replica());
            assertEquals(ReplicaFault.Kind.LEFT_OUT_A_BATCH, fault.kind());
            Awaitility.await()
                    .atMost(ContractGroup.TIMEOUT)
                    .until(() -> client.faultRecord().convictedVoters().equals(List.of(faulty)));
        }
    }
}
