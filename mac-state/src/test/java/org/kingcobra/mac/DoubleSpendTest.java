package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.proven;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Cast.valid;
import static org.kingcobra.mac.Cast.withOneByteChanged;
import static org.kingcobra.mac.Trades.DEADLINE;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.Pay;

class DoubleSpendTest {
    private static final Digest GROUP = ServiceHarness.groupId();
    private static final Redeem REDEEM = redeem(ALICE, spend(1, 0, CAROL));

    private final Cast cast = Cast.withThreeCoins();

    private static Redeem redeem(Identity payer, Spend spend) {
        return new Redeem(PaymentSlip.sign(GROUP, payer, spend, DEADLINE));
    }

    private DoubleSpend convictAlice() {
        ByteString receipt = cast.harness.client(CAROL).receipt(REDEEM).file();
        DoubleSpend evidence = assertInstanceOf(
                        Redeemed.DoubleSpent.class, proven(REDEEM, receipt).orElseThrow())
                .evidence();
        assertEquals("", evidence.reasonAgainst(GROUP, ALICE.id()));
        assertEquals(ALICE.id(), evidence.accused());
        assertEquals(List.of(new DoubleSpendAttempted(evidence)), cast.heard);
        return evidence;
    }

    @Test
    void aValidSlipIsPaidOnce() {
        assertTrue(cast.done(
                        CAROL, new Redeem(valid(PaymentSlip.decode(REDEEM.slip().encode()))))
                .isPaid());
        cast.refused(LedgerStatus.ALREADY_TRANSFERRED, CAROL, REDEEM);
        cast.assertBalances(10, 100, 10);
    }

    @Test
    void aReceiptProvesOfflineWhoPaidTwiceEvenAfterTheCoinIsGone() {
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        cast.done(BOB, new Retire(List.of(new CoinId(1))));
        DoubleSpend evidence = convictAlice();
        assertEquals(evidence, valid(DoubleSpend.decode(evidence.encode())));
        assertNotEquals("", evidence.reasonAgainst(Digest.ZERO, ALICE.id()));
        cast.assertBalances(10, 100, 0);
    }

    @Test
    void twoSlipsForOneCoinConvict() {
        cast.done(BOB, redeem(ALICE, spend(1, 0, BOB)));
        convictAlice();
    }

    @Test
    void takingTheCoinBackConvicts() {
        cast.done(ALICE, transfer(spend(1, 0, ALICE)));
        convictAlice();
    }

    @Test
    void aPaymentByAmountAccusesNobodyWhateverItLeavesThePayer() {
        for (long amount : List.of(9L, 10L, 11L, 20L)) {
            for (Identity payee : List.of(BOB, CAROL)) {
                Cast group = Cast.withThreeCoins();
                group.done(ALICE, new Pay(payee.id(), amount));

                group.refused(LedgerStatus.HOP_GONE_BY, CAROL, REDEEM);
                assertEquals(List.of(), group.heard);
            }
        }
    }

    @Test
    void aCoinThatAServiceTookConvictsNobody() {
        cast.viaShop(ALICE, new Pay(BOB.id(), 10));
        cast.refused(LedgerStatus.HOP_GONE_BY, CAROL, REDEEM);
        assertNotEquals(
                "", new DoubleSpend(REDEEM.slip(), cast.ledger().hopsAfter(2).get(0)).reasonAgainst(GROUP, ALICE.id()));
    }

    @Test
    void aMergeThatAGiftCausedConvictsNobody() {
        cast.done(MINT, new Mint(20, Ledger.COINS_MAX, ALICE.id()));
        cast.refused(LedgerStatus.HOP_GONE_BY, CAROL, REDEEM);
    }

    @Test
    void aSlipForAnothersCoinTakesNothingAndConvictsNobody() {
        cast.refused(LedgerStatus.NOT_THE_OWNER, CAROL, redeem(BOB, spend(1, 0, CAROL)));
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        cast.refused(LedgerStatus.HOP_GONE_BY, CAROL, redeem(BOB, spend(1, 0, CAROL)));
    }

    @Test
    void onlyItsReceiverRedeemsASlipInItsGroupAndBeforeItsDeadline() {
        cast.refused(LedgerStatus.NOT_THE_RECEIVER, BOB, REDEEM);
        cast.refused(
                LedgerStatus.SLIP_NOT_SIGNED,
                CAROL,
                new Redeem(PaymentSlip.sign(Digest.ZERO, ALICE, spend(1, 0, CAROL), DEADLINE)));
        cast.harness.advanceTo(DEADLINE);
        cast.refused(LedgerStatus.DEADLINE_PASSED, CAROL, REDEEM);
    }

    @Test
    void noByteOfASlipCanBeChanged() {
        withOneByteChanged(REDEEM.slip().encode())
                .flatMap(bytes -> PaymentSlip.decode(bytes).toOptional().stream())
                .forEach(forged -> assertFalse(forged.isSigned(GROUP), forged::toString));
    }

    @Test
    void aReceiptWithAnotherHopProvesNothing() {
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        byte[] receipt = cast.harness.client(CAROL).receipt(REDEEM).file().toByteArray();
        receipt[Bytes.indexOf(receipt, BOB.id().key().toByteArray())] ^= 1;
        assertEquals(Optional.empty(), proven(REDEEM, ByteString.copyFrom(receipt)));
    }

    @Test
    void aHopThatDoesNotContradictTheSlipIsNoEvidence() {
        cast.harness.advanceTo(1);
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        Hop spent = convictAlice().spent();
        for (PaymentSlip innocent : List.of(
                redeem(ALICE, spend(1, 0, BOB)).slip(),
                redeem(ALICE, spend(2, 0, CAROL)).slip(),
                redeem(ALICE, spend(1, 2, CAROL)).slip(),
                redeem(BOB, spend(1, 0, CAROL)).slip(),
                PaymentSlip.sign(GROUP, ALICE, spend(1, 0, CAROL), 1))) {
            assertNotEquals(
                    "",
                    new DoubleSpend(innocent, spent)
                            .reasonAgainst(GROUP, innocent.signer().asId()));
        }
    }

    @Test
    void aSlipCannotTakeACoinOutOfAnEscrow() {
        cast.viaShop(ALICE, new Hold(ALICE.id(), 10));
        cast.refused(LedgerStatus.COIN_IN_ESCROW, CAROL, REDEEM);
        Coin forBob = cast.done(ALICE, new OpenEscrow(BOB.id(), 10, DEADLINE)).coin();
        cast.refused(LedgerStatus.COIN_IN_ESCROW, CAROL, redeem(ALICE, forBob.to(CAROL.id())));
    }

    @Test
    void aPaymentWithChangeIsNoEvidenceOffline() {
        cast.done(ALICE, new Pay(BOB.id(), 11));

        assertNotEquals(
                "", new DoubleSpend(REDEEM.slip(), cast.ledger().hopsAfter(2).get(0)).reasonAgainst(GROUP, ALICE.id()));
    }

    @Test
    void aPayerWhoseOtherMoneyAServiceHasTakenIsNotAccusedOfTheLedgersChoice() {
        cast.viaShop(ALICE, new Money.PayCoins(BOB.id(), List.of(new CoinId(2))));
        cast.done(ALICE, new Pay(BOB.id(), 3));
        cast.refused(LedgerStatus.HOP_GONE_BY, CAROL, REDEEM);
        assertEquals(List.of(), cast.heard);
    }

    @Test
    void aCoinIsPromisedOnceAndLaterCoinsLeaveItAlone() {
        MacClient bob = new MacClient(cast.harness.client(BOB));
        MacCoin coin = bob.coin(7).join().orThrow();
        PaymentSlip first = coin.promise(CAROL.id(), BOB, DEADLINE);
        assertThrows(IllegalStateException.class, () -> coin.promise(ALICE.id(), BOB, DEADLINE));
        PaymentSlip second = bob.coin(7).join().orThrow().promise(CAROL.id(), BOB, DEADLINE);

        List.of(first, second).forEach(slip -> cast.done(CAROL, new Redeem(slip)));

        cast.assertBalances(20, 86, 14);
    }

    @Test
    void noMergeTakesANewCoinFromAFullAccount() {
        cast.done(MINT, new Mint(100, Ledger.COINS_MAX - 1, BOB.id()));
        MacCoin coin = new MacClient(cast.harness.client(BOB)).coin(1).join().orThrow();
        assertTrue(cast.done(CAROL, new Redeem(coin.promise(CAROL.id(), BOB, DEADLINE)))
                .isPaid());
    }
}
