package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.contract.FalseAnswers;
import org.kingcobra.bft.internal.contract.FaultyAnswers;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;

class ReceiptGatheringTest {
    private static final ByteString COUNT = ByteString.copyFromUtf8("count");

    private static Proven.Answered verified(Receipt<?> receipt, Genesis genesis) {
        return ProofFile.verify(receipt.file(), ConfigurationChain.of(genesis))
                .match(proven -> assertInstanceOf(Proven.Answered.class, proven), reason -> {
                    throw new AssertionError(reason);
                });
    }

    private static ContractGroup group(ClientOptions clients, FaultyAnswers answers) {
        return new ContractGroup(4, GroupOptions.DEFAULT.withClient(clients), FaultyAnswers.links(answers));
    }

    @Test
    void commandsQueriesAndRefusalsGetTheReceiptOfTheCorrectReplicas() {
        try (ContractGroup contract = group(ClientOptions.DEFAULT, FalseAnswers.inReplies(1));
                Client client = contract.client()) {
            Genesis genesis = contract.group.genesis();
            Receipt<ByteString> receipt = untyped(client).receipt(Chronicle.TAG, Chronicle.line("first"));
            Proven.Answered command = verified(receipt, genesis);
            assertEquals(
                    List.of(new RequestedOperation(Chronicle.TAG, Chronicle.line("first")), Reply.done("0"), false),
                    List.of(
                            new RequestedOperation(command.service(), command.payload()),
                            command.reply(),
                            command.isQuery()));
            assertEquals(List.of(command.reply(), command.sequence()), List.of(receipt.reply(), receipt.sequence()));
            assertEquals(
                    IntStream.of(0, 2, 3).mapToObj(genesis.replicas()::get).toList(),
                    command.signers().keys());

            Proven.Answered query = verified(untyped(client).readReceipt(Chronicle.TAG, COUNT), genesis);
            assertEquals(
                    List.of(new RequestedOperation(Chronicle.TAG, COUNT), Reply.done("1"), true),
                    List.of(new RequestedOperation(query.service(), query.payload()), query.reply(), query.isQuery()));
            assertTrue(verified(untyped(client).receipt(Chronicle.TAG, COUNT), genesis)
                    .reply()
                    .is(CoreStatus.MALFORMED_COMMAND));
        }
    }

    @Test
    void aReceiptShowsNoOtherOperationOfItsClient() {
        ClientOptions lingering = ClientOptions.DEFAULT.withLinger(Duration.ofMillis(100));
        try (ContractGroup contract = new ContractGroup(4, GroupOptions.DEFAULT.withClient(lingering));
                Client client = contract.client()) {
            CompletableFuture<Reply> secret = untyped(client).submit(Chronicle.TAG, Chronicle.line("secret"));
            Receipt<ByteString> receipt = untyped(client).receipt(Chronicle.TAG, Chronicle.line("public"));
            assertTrue(secret.join().isDone());
            assertEquals(
                    Chronicle.line("public"),
                    verified(receipt, contract.group.genesis()).payload());
            assertEquals(-1, receipt.file().toStringUtf8().indexOf("secret"));
        }
    }

    @Test
    @Tag("full")
    void withoutAQuorumACommandKeepsItsReplyAndAQueryIsOrderedAgain() {
        Identity alice = Identities.generate();
        AtomicIntegerArray sent = new AtomicIntegerArray(4);
        // Replicas 2 and 3 each lose the command's answer, and that of the query's first try.
        FaultyAnswers losing = (replica, leaf) -> replica >= 2
                        && Bytes.indexOf(leaf.toByteArray(), alice.id().key().toByteArray()) >= 0
                        && sent.getAndIncrement(replica) < 2
                ? ByteString.EMPTY
                : leaf;
        try (ContractGroup contract = group(
                        ClientOptions.DEFAULT
                                .withRetryInterval(Duration.ofSeconds(3))
                                .withTimeout(Duration.ofSeconds(3)),
                        losing);
                Client client = contract.group.client(alice)) {
            NoReceiptException thrown = assertThrows(
                    NoReceiptException.class, () -> untyped(client).receipt(Chronicle.TAG, Chronicle.line("first")));
            assertEquals(Reply.done("0"), thrown.reply());
            assertTrue(String.valueOf(thrown.getMessage()).contains("only 2 of the 3"), thrown.getMessage());
            assertEquals(
                    Reply.done("1"),
                    verified(untyped(client).readReceipt(Chronicle.TAG, COUNT), contract.group.genesis())
                            .reply());
        }
    }

    @Test
    void aHarnessGivesReceiptsToo() {
        Client client = ServiceHarness.with(Chronicle.MOUNT).client("alice");
        assertEquals(
                Reply.done("0"),
                verified(untyped(client).receipt(Chronicle.TAG, Chronicle.line("first")), ServiceHarness.genesis())
                        .reply());
        assertTrue(verified(untyped(client).readReceipt(Chronicle.TAG, COUNT), ServiceHarness.genesis())
                .isQuery());
    }
}
