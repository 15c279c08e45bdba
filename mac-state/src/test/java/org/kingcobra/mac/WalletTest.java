package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientFolder;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NoQuorumReplyException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.ResultForgottenException;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.MacClient.Outcome;
import org.kingcobra.mac.MacClient.Settled;
import org.kingcobra.mac.MacTransaction.Moves;
import org.kingcobra.testing.FailingClient;

class WalletTest {
    /** A disk that works. */
    private static final class Disk implements ClientMemory {
        private final List<ByteString> entries = new ArrayList<>();
        private int entriesMax = Integer.MAX_VALUE;

        @Override
        public List<ByteString> read() {
            return List.copyOf(entries);
        }

        @Override
        public void append(ByteString entry) {
            if (entries.size() == entriesMax) {
                throw new UncheckedIOException(new IOException("the disk is full"));
            }
            entries.add(entry);
        }

        @Override
        public void replace(List<ByteString> replacing) {
            entries.clear();
            entries.addAll(replacing);
        }
    }

    private final Cast cast = Cast.withThreeCoins();
    private final Disk disk = new Disk();

    private FailingClient program() {
        return new FailingClient(cast.harness, ALICE);
    }

    /** A shop whose every request handler makes its own {@link MacClient} on the shop's one client. */
    @Test
    void allPaymentsThroughOneClientShareItsWallet() {
        Client shop = program();
        MacCoin inOne = new MacClient(shop).coins().join().orThrow().get(0);
        MacCoin inTwo = new MacClient(shop).coins().join().orThrow().get(0);
        Wallet.of(shop).take(List.of(inOne.id()), "an order that has no answer yet");
        assertThrows(IllegalStateException.class, () -> inTwo.move(BOB.id()));
        assertEquals(
                new CoinId(2),
                new MacClient(shop).coins().join().orThrow().get(0).id());
        Wallet.of(shop).release(List.of(inOne.id()), "an order that has no answer yet");
        assertTrue(inOne.move(BOB.id()).join().allDone());
    }

    @Test
    void aPaymentThatNeverLeftIsMadeAfterTheRestart() {
        ByteString payment = LedgerCommands.transfer(List.of(spend(1, 0, BOB), spend(2, 0, CAROL)));
        Wallet.open(program(), disk).sign(Ledger.TAG, List.of(new CoinId(1), new CoinId(2)), payment);
        Client restarted = program();
        Wallet.open(restarted, disk);
        MacClient alice = new MacClient(restarted);
        assertEquals(List.of(), alice.coins().join().orThrow());
        Settled settled = alice.settle().join().orThrow().get(0);
        assertEquals(List.of(spend(1, 0, BOB), spend(2, 0, CAROL)), settled.spends());
        assertEquals(Outcome.PAID, settled.outcome());
        assertEquals(10, cast.ledger().balance(CAROL.id()));
    }

    @Test
    void aPaymentThatWasMadeIsNotMadeAgain() {
        Client client = program();
        Wallet.open(client, disk);
        assertTrue(new MacClient(client)
                .coins()
                .join()
                .orThrow()
                .get(0)
                .move(BOB.id())
                .join()
                .allDone());
        Client restarted = program();
        Wallet.open(restarted, disk);
        MacClient alice = new MacClient(restarted);
        assertEquals(
                List.of(new Settled(List.of(spend(1, 0, BOB)), List.of(LedgerStatus.ALREADY_TRANSFERRED))),
                alice.settle().join().orThrow());
        assertEquals(List.of(), alice.settle().join().orThrow());
        assertEquals(10, cast.ledger().balance(ALICE.id()));
    }

    /** She hears no answer, and the coin moves on further than the ledger looks back. */
    @Test
    void aPaymentThatTheLedgerNoLongerKnowsIsNotReportedAsNotPaid() {
        Client client = program();
        Wallet.open(client, disk);
        MacCoin coin = new MacClient(client).coins().join().orThrow().get(0);
        assertTrue(coin.move(BOB.id()).join().allDone());
        for (int hop = 1; hop <= TransferRule.LOOKED_BACK_MAX; hop++) {
            if (hop % 200 == 1) {
                cast.harness.advanceTo(
                        (1 + hop / 200) * Cast.CONFIGURATION.budget().periodMicros());
            }
            Reply reply = cast.harness.execute(
                    BOB, Ledger.TAG, LedgerCommands.transfer(List.of(new Spend(coin.id(), hop, BOB.id()))));
            assertTrue(reply.isDone(), reply::text);
        }
        Client restarted = program();
        Wallet.open(restarted, disk);
        Settled settled = new MacClient(restarted).settle().join().orThrow().get(0);
        assertEquals(List.of(LedgerStatus.HOP_TOO_LONG_AGO), settled.statuses());
        assertEquals(Outcome.NOT_KNOWN, settled.outcome());
    }

    /** To pay all of it again would pay for one coin twice. */
    @Test
    void aPaymentOfWhichOnlySomeCoinsWentIsNotReportedAsNotPaid() {
        List<Spend> spends = List.of(spend(1, 0, BOB), spend(2, 0, BOB));
        List<LedgerStatus> some = List.of(LedgerStatus.DONE, LedgerStatus.HOP_GONE_BY);
        assertEquals(Outcome.NOT_KNOWN, new Settled(spends, some).outcome());
        List<LedgerStatus> none = List.of(LedgerStatus.NOT_THE_OWNER, LedgerStatus.HOP_GONE_BY);
        assertEquals(Outcome.NOT_PAID, new Settled(spends, none).outcome());
        List<LedgerStatus> refusedUnread = List.of(LedgerStatus.LEDGER_FULL, LedgerStatus.LEDGER_FULL);
        assertEquals(Outcome.NOT_KNOWN, new Settled(spends, refusedUnread).outcome());
    }

    static List<RuntimeException> nothingWasSent() {
        return List.of(
                new NotSentException("no room"),
                new GroupStoppedException("three replicas have stopped"),
                new GroupClosedException(),
                new IllegalArgumentException("expected a smaller payload"));
    }

    /**
     * She learns that nothing was sent and pays with the other coin; the first payment must not follow, not even after
     * a restart.
     */
    @ParameterizedTest
    @MethodSource("nothingWasSent")
    void aPaymentThatWasNeverSentIsNotMadeLater(RuntimeException reason) {
        FailingClient client = program();
        Wallet.open(client, disk);
        MacClient alice = new MacClient(client);
        List<MacCoin> coins = alice.coins().join().orThrow();
        client.refusal = Optional.of(reason);
        assertSame(
                reason, assertThrows(RuntimeException.class, () -> coins.get(0).move(BOB.id())));
        assertEquals(2, alice.coins().join().orThrow().size());
        assertTrue(coins.get(1).move(CAROL.id()).join().allDone());
        assertEquals(List.of(), alice.settle().join().orThrow());
        Client restarted = program();
        Wallet.open(restarted, disk);
        new MacClient(restarted).settle().join().orThrow();
        assertEquals(100, cast.ledger().balance(BOB.id()));
        assertEquals(10, cast.ledger().balance(ALICE.id()));
    }

    @Test
    void aPaymentThatIsWithdrawnFromTheQueueIsNotMadeLater() {
        FailingClient client = program();
        MacClient alice = new MacClient(client);
        MacCoin coin = alice.coins().join().orThrow().get(0);
        client.loss = Optional.of(new NotSentException("the timeout has passed"));
        assertTrue(coin.move(BOB.id()).isCompletedExceptionally());
        assertEquals(List.of(), alice.settle().join().orThrow());
        assertEquals(2, alice.coins().join().orThrow().size());
    }

    @Test
    void coinsOfAnEscrowThatWasNeverAskedForAreFree() {
        FailingClient client = program();
        MacClient alice = new MacClient(client);
        List<MacCoin> coins = alice.coins().join().orThrow();
        client.refusal = Optional.of(new GroupStoppedException("three replicas have stopped"));
        assertThrows(GroupStoppedException.class, () -> alice.hold(coins, BOB.id(), 5_000_000));
        assertEquals(2, alice.coins().join().orThrow().size());
    }

    static List<RuntimeException> theOutcomeIsOpen() {
        OperationId operation = new OperationId(ALICE.id(), 1);
        return List.of(
                IndeterminateOutcomeException.unanswered(operation, 1_000),
                new NoQuorumReplyException(operation, 4),
                new GroupStoppedException("three replicas have stopped"),
                new GroupClosedException());
    }

    @ParameterizedTest
    @MethodSource("theOutcomeIsOpen")
    void aPaymentWhoseOutcomeIsOpenStaysUntilItIsSettled(RuntimeException reason) {
        FailingClient client = program();
        Wallet.open(client, disk);
        MacClient alice = new MacClient(client);
        MacCoin coin = alice.coins().join().orThrow().get(0);
        client.loss = Optional.of(reason);
        CompletableFuture<Moves> payment = coin.move(BOB.id());
        assertThrows(CompletionException.class, payment::join);
        assertEquals(1, alice.coins().join().orThrow().size());
        client.refusal = Optional.of(new NotSentException("no room")); // it may have been sent before
        assertThrows(NotSentException.class, alice::settle);
        client.loss = Optional.of(new NotSentException("the timeout has passed"));
        assertTrue(alice.settle().isCompletedExceptionally());
        Client restarted = program();
        Wallet.open(restarted, disk);
        assertEquals(
                Outcome.PAID,
                new MacClient(restarted).settle().join().orThrow().get(0).outcome());
        assertEquals(110, cast.ledger().balance(BOB.id()));
    }

    /** The ledger knows its outcome. */
    @Test
    void aPaymentThatWasExecutedIsOverThoughItsResultIsForgotten() {
        FailingClient client = program();
        MacClient alice = new MacClient(client);
        MacCoin coin = alice.coins().join().orThrow().get(0);
        client.loss = Optional.of(new ResultForgottenException(new OperationId(ALICE.id(), 1), false));
        CompletableFuture<Moves> payment = coin.move(BOB.id());
        assertThrows(CompletionException.class, payment::join);
        assertEquals(2, alice.coins().join().orThrow().size());
        assertEquals(List.of(), alice.settle().join().orThrow());
    }

    /** Then it cannot be promised that the payment is never made. */
    @Test
    void aPaymentThatCannotBeTakenBackIsNotReportedAsNeverSent() {
        FailingClient client = program();
        Wallet.open(client, disk);
        MacClient alice = new MacClient(client);
        MacCoin coin = alice.coins().join().orThrow().get(0);
        disk.entriesMax = 1;
        client.refusal = Optional.of(new NotSentException("no room"));
        assertThrows(UncheckedIOException.class, () -> coin.move(BOB.id()));
        assertEquals(1, alice.coins().join().orThrow().size());
        assertEquals(Outcome.PAID, alice.settle().join().orThrow().get(0).outcome());
    }

    @Test
    void aPaymentOutlivesACrashInAFolder(@TempDir Path folder) throws IOException {
        FailingClient client = program();
        try (ClientFolder memory = ClientFolder.in(folder)) {
            Wallet.open(client, memory);
            MacCoin coin = new MacClient(client).coins().join().orThrow().get(0);
            client.loss = Optional.of(new GroupClosedException());
            assertThrows(CompletionException.class, coin.move(BOB.id())::join);
        }
        Client restarted = program();
        try (ClientFolder memory = ClientFolder.in(folder)) {
            Wallet.open(restarted, memory);
            assertEquals(
                    Outcome.PAID,
                    new MacClient(restarted).settle().join().orThrow().get(0).outcome());
        }
        assertEquals(110, cast.ledger().balance(BOB.id()));
    }

    /** An embedded group starts with new coins each time. The old payment would be made again with them. */
    @Test
    void aFolderOfAnotherGroupIsRefusedAndKept(@TempDir Path folder) throws IOException {
        FailingClient client = program();
        client.groupId = Digest.of(ByteString.copyFromUtf8("the group before"));
        try (ClientFolder memory = ClientFolder.in(folder)) {
            Wallet.open(client, memory).sign(Ledger.TAG, List.of(new CoinId(1)), payBob());
        }
        Client restarted = program();
        try (ClientFolder memory = ClientFolder.in(folder)) {
            assertRefused(restarted, memory);
            assertEquals(List.of(), new MacClient(restarted).settle().join().orThrow());
            FailingClient again = program();
            again.groupId = client.groupId;
            assertEquals(1, Wallet.open(again, memory).unanswered(Ledger.TAG).size());
        }
        assertEquals(100, cast.ledger().balance(BOB.id()));
    }

    /** Carol would be told that she has not paid, and Alice's payment would be forgotten. */
    @Test
    void aMemoryOfAnotherClientIsRefused() {
        Wallet.open(program(), disk).sign(Ledger.TAG, List.of(new CoinId(1)), payBob());
        assertRefused(new FailingClient(cast.harness, CAROL), disk);
    }

    /** This holds even if the memory only records that nothing is left to send. */
    @Test
    void aMemoryWithoutPaymentsBelongsToItsGroupToo() {
        FailingClient client = program();
        Wallet.open(client, disk);
        MacCoin coin = new MacClient(client).coins().join().orThrow().get(0);
        client.refusal = Optional.of(new NotSentException("no room"));
        assertThrows(NotSentException.class, () -> coin.move(BOB.id()));
        disk.replace(List.of(disk.entries.get(1)));
        FailingClient other = program();
        other.groupId = Digest.ZERO;
        assertRefused(other, disk);
        assertEquals(0, Wallet.open(program(), disk).unanswered(Ledger.TAG).size());
    }

    private static ByteString payBob() {
        return LedgerCommands.transfer(List.of(spend(1, 0, BOB)));
    }

    private static void assertRefused(Client client, ClientMemory memory) {
        RuntimeException refusal = assertThrows(IllegalStateException.class, () -> Wallet.open(client, memory));
        assertTrue(refusal.toString().contains("open the wallet with another folder"), refusal::toString);
    }

    @Test
    void answeredPaymentsAreEventuallyForgotten() {
        Wallet wallet = Wallet.open(program(), disk);
        wallet.sign(Ledger.TAG, List.of(new CoinId(9)), LedgerCommands.transfer(List.of(spend(9, 0, BOB))));
        ByteString payment = LedgerCommands.transfer(List.of(spend(1, 0, BOB)));
        for (int i = 0; i < 30_000; i++) {
            wallet.answered(wallet.sign(Ledger.TAG, List.of(new CoinId(1)), payment));
        }
        long bytes = disk.entries.stream().mapToLong(ByteString::size).sum();
        assertTrue(bytes < 2 << 20, () -> bytes + " bytes");
        Client restarted = program();
        assertEquals(2, Wallet.open(restarted, disk).unanswered(Ledger.TAG).size());
    }

    @Test
    void aWalletIsOpenedBeforeItIsUsed() {
        Client client = program();
        Wallet.of(client);
        assertThrows(IllegalStateException.class, () -> Wallet.open(client, disk));
    }
}
