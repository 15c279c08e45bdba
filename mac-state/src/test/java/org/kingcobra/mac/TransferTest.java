package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/** One example for each way in which a transfer ends, in the order of precedence of {@link LedgerStatus}. */
class TransferTest {
    private final Cast cast = Cast.withThreeCoins();

    @Test
    void aTransferMovesTheCoinAndItsValue() {
        assertTrue(cast.transfers(ALICE, spend(1, 0, BOB)).isDone());
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
        assertEquals(10, cast.ledger().balance(ALICE.id()));
        assertEquals(110, cast.ledger().balance(BOB.id()));
    }

    @Test
    void aTransferOfSeveralCoinsMovesThemAll() {
        assertTrue(cast.transfers(ALICE, spend(1, 0, BOB), spend(2, 0, CAROL)).isDone());
        assertEquals(0, cast.ledger().balance(ALICE.id()));
        assertEquals(10, cast.ledger().balance(CAROL.id()));
    }

    @Test
    void aTransferOfSeveralCoinsIsAllOrNothing() {
        refused(LedgerStatus.NOT_THE_OWNER, spend(1, 0, CAROL), spend(3, 0, CAROL));
        assertEquals(20, cast.ledger().balance(ALICE.id()));
        assertEquals(0, cast.ledger().balance(CAROL.id()));
    }

    @Test
    void aCoinThatWasNeverMintedIsUnknown() {
        refused(LedgerStatus.COIN_UNKNOWN, spend(4, 0, BOB));
        refused(LedgerStatus.COIN_UNKNOWN, spend(1L << 40, 0, BOB));
    }

    @Test
    void aReceiverWithoutANumberCannotBeNamedByNumber() {
        for (int nobody : List.of(0, 3, Integer.MAX_VALUE)) {
            cast.refused(LedgerStatus.RECEIVER_UNKNOWN, ALICE, toNumber(1, 0, nobody));
        }
        assertTrue(cast.does(ALICE, toNumber(1, 0, 2)).isDone());
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
    }

    @Test
    void anIndexOutsideTheTableIsAnUnknownReceiver() {
        Transfer columns = Transfer.newBuilder()
                .addCoins(1)
                .addHops(0)
                .addReceivers(1)
                .addReceiverTable(BOB.id().key())
                .build();
        cast.refused(LedgerStatus.RECEIVER_UNKNOWN, ALICE, command(columns));
    }

    @Test
    void aHopThatTheCoinHasNotReachedIsRefused() {
        refused(LedgerStatus.HOP_NOT_REACHED, spend(1, 1, BOB));
    }

    @Test
    void somebodyElsesCoinCannotBeTransferred() {
        refused(LedgerStatus.NOT_THE_OWNER, spend(3, 0, ALICE));
        cast.refused(LedgerStatus.NOT_THE_OWNER, CAROL, LedgerCommands.transfer(List.of(spend(1, 0, CAROL))));
    }

    @Test
    void aNonHoldersSpendOfAPastHopConvictsNobody() {
        cast.transfers(ALICE, spend(1, 0, BOB));
        cast.refused(LedgerStatus.NOT_THE_OWNER, CAROL, LedgerCommands.transfer(List.of(spend(1, 0, CAROL))));
    }

    @Test
    void anHonestRetryUnderANewNumberConvictsNobody() {
        cast.transfers(ALICE, spend(1, 0, BOB));
        refused(LedgerStatus.ALREADY_TRANSFERRED, spend(1, 0, BOB));
        cast.transfers(BOB, spend(1, 1, CAROL));
        refused(LedgerStatus.ALREADY_TRANSFERRED, spend(1, 0, BOB));
        cast.refused(LedgerStatus.ALREADY_TRANSFERRED, ALICE, toNumber(1, 0, 2));
    }

    @Test
    void ofThreeTransfersOfOneCoinByOneOwnerExactlyOneSucceeds() {
        List<LedgerStatus> statuses = Stream.of(BOB, BOB, CAROL)
                .map(receiver -> LedgerStatus.of(cast.transfers(ALICE, spend(1, 0, receiver))))
                .toList();
        assertEquals(List.of(LedgerStatus.DONE, LedgerStatus.ALREADY_TRANSFERRED, LedgerStatus.HOP_GONE_BY), statuses);
    }

    @Test
    void secondTransferOfASpentCoinIsRefusedWithoutAnAccusation() {
        cast.transfers(ALICE, spend(1, 0, BOB));
        refused(LedgerStatus.HOP_GONE_BY, spend(1, 0, CAROL));
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
    }

    @Test
    void renewingACoinThatIsGoneConvictsNobody() {
        cast.transfers(ALICE, spend(1, 0, BOB));
        refused(LedgerStatus.HOP_GONE_BY, spend(1, 0, ALICE));
    }

    @Test
    void spendingAHopThatWasRenewedConvictsNobody() {
        cast.transfers(ALICE, spend(1, 0, ALICE));
        refused(LedgerStatus.HOP_GONE_BY, spend(1, 0, BOB));
    }

    @Test
    void aRetiredCoinCannotBeTransferredNotEvenAfterTheReaperCame() {
        cast.done(ALICE, Retire.of(List.of(spend(1, 0, ALICE))));
        refused(LedgerStatus.COIN_RETIRED, spend(1, 0, BOB));
        cast.done(CAROL, new Reap());
        refused(LedgerStatus.COIN_RETIRED, spend(1, 0, BOB));
    }

    @Test
    void aCoinInEscrowCannotBeTransferred() {
        cast.done(ALICE, new OpenEscrow(List.of(spend(1, 0, BOB)), 1));
        refused(LedgerStatus.COIN_IN_ESCROW, spend(1, 0, CAROL));
    }

    @Test
    void aCoinNamedTwiceInOneTransferIsRefused() {
        refused(LedgerStatus.COIN_NAMED_TWICE, spend(1, 0, BOB), spend(1, 0, CAROL));
        refused(LedgerStatus.COIN_NAMED_TWICE, spend(1, 0, BOB), spend(1, 0, BOB));
    }

    @Test
    void eachTransferOfABatchHasItsOwnStatus() {
        Reply reply = cast.does(
                ALICE,
                LedgerCommands.transferBatch(
                        List.of(spend(1, 0, BOB), spend(3, 0, CAROL), spend(9, 0, BOB), spend(2, 0, CAROL))));
        assertEquals(
                List.of(LedgerStatus.DONE, LedgerStatus.NOT_THE_OWNER, LedgerStatus.COIN_UNKNOWN, LedgerStatus.DONE),
                MacClient.statuses(reply, 4));
        assertEquals(0, cast.ledger().balance(ALICE.id()));
    }

    @Test
    void aBatchThatSpendsACoinTwicePaysTheFirst() {
        Reply reply = cast.does(ALICE, LedgerCommands.transferBatch(List.of(spend(1, 0, BOB), spend(1, 0, CAROL))));
        assertEquals(List.of(LedgerStatus.DONE, LedgerStatus.HOP_GONE_BY), MacClient.statuses(reply, 2));
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
    }

    @Test
    void aNewcomerListedTwiceIsOneReceiver() {
        Transfer columns = Transfer.newBuilder()
                .addCoins(1)
                .addCoins(1)
                .addHops(0)
                .addHops(0)
                .addReceivers(0)
                .addReceivers(1)
                .addReceiverTable(CAROL.id().key())
                .addReceiverTable(CAROL.id().key())
                .build();
        Reply reply = cast.does(
                ALICE,
                LedgerCommand.newBuilder().setTransferBatch(columns).build().toByteString());
        assertEquals(List.of(LedgerStatus.DONE, LedgerStatus.ALREADY_TRANSFERRED), MacClient.statuses(reply, 2));
    }

    @Test
    void columnsOfDifferentLengthAreMalformed() {
        Transfer columns = Transfer.newBuilder()
                .addCoins(1)
                .addCoins(2)
                .addHops(0)
                .addReceivers(1)
                .build();
        Reply reply = cast.does(ALICE, command(columns));
        assertTrue(reply.is(CoreStatus.MALFORMED_COMMAND), reply::text);
        assertEquals("expected a command of the ledger: expected as many hops as coins", reply.explanation());
    }

    @Test
    void aRefusedPaymentNamesItsStatus() {
        Reply reply = cast.transfers(CAROL, spend(1, 0, BOB));
        assertEquals("NOT_THE_OWNER, without effect: transfer 0 of coin 1", reply.toString());
        RefusedException thrown = assertThrows(RefusedException.class, reply::orThrow);
        assertEquals("NOT_THE_OWNER: transfer 0 of coin 1", thrown.getMessage());
    }

    /** Replies are state: a text of Protocol Buffers would make replicas diverge that use two versions of it. */
    @Test
    void noReplyContainsALibrarysText() {
        ByteString cutShort = LedgerCommands.transfer(List.of(spend(1, 0, BOB))).substring(0, 9);
        assertEquals(
                "expected a command of the ledger", cast.does(ALICE, cutShort).explanation());
        Redeem slip = new Redeem(ByteString.copyFromUtf8("no slip"), 0);
        assertEquals("expected a payment slip", cast.does(ALICE, slip).explanation());
    }

    /** A trail is followed only so far, and each step is charged: anybody can name a very old hop. */
    @Test
    void hopsTooFarBackAreNotFollowed() {
        int hops = TransferRule.LOOKED_BACK_MAX + 1;
        for (int first = 0; first < hops; first += 200) {
            cast.harness.advanceTo(
                    (1 + first / 200) * Cast.CONFIGURATION.budget().periodMicros());
            cast.done(
                    ALICE,
                    LedgerCommands.transfer(IntStream.range(first, Math.min(first + 200, hops))
                            .mapToObj(hop -> spend(1, hop, ALICE))
                            .toList()));
        }
        cast.refused(LedgerStatus.HOP_TOO_LONG_AGO, BOB, LedgerCommands.transfer(List.of(spend(1, 0, CAROL))));
        cast.refused(LedgerStatus.NOT_THE_OWNER, BOB, LedgerCommands.transfer(List.of(spend(1, 1, CAROL))));
        Reply many = cast.does(BOB, LedgerCommands.transferBatch(Collections.nCopies(1_000, spend(1, 1, CAROL))));
        assertTrue(many.is(CoreStatus.TOO_MUCH_WORK), many::toString);
    }

    private void refused(LedgerStatus status, Spend... spends) {
        cast.refused(status, ALICE, LedgerCommands.transfer(List.of(spends)));
    }

    private static ByteString toNumber(long coin, int hop, int receiver) {
        return command(Transfer.newBuilder()
                .addCoins(coin)
                .addHops(hop)
                .addReceivers(receiver)
                .build());
    }

    private static ByteString command(Transfer columns) {
        return LedgerCommand.newBuilder().setTransfer(columns).build().toByteString();
    }
}
