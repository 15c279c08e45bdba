package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Redeemed;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;

/**
 * A payer that promises a coin in a slip and gives it to somebody else is convicted, with evidence that verifies
 * offline (invariant {@code faults-are-reported}). Nobody else is convicted (invariant {@code no-false-accusation}).
 */
class DoubleSpendTest {
    private static final long DEADLINE_MICROS = 1_000_000;

    private final Listener listener = new Listener();
    private final Cast cast = Cast.withThreeCoins(listener.mount());

    /** Alice gives Carol a slip, and the same coin to Bob. */
    private DoubleSpend evidenceAgainstAlice() {
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL));
        cast.transfers(ALICE, spend(1, 0, BOB));
        return convicted(slip);
    }

    private DoubleSpend convicted(PaymentSlip slip) {
        return Evidence.doubleSpend(cast.does(CAROL, new Redeem(slip)));
    }

    @Test
    void theEvidenceProvesOfflineWhoPaidTwice() {
        DoubleSpend evidence = evidenceAgainstAlice();
        assertEquals("", Evidence.reasonAgainst(evidence));
        assertEquals(ALICE.id(), evidence.accused());
        assertEquals(new CoinId(1), evidence.coin());
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
    }

    @Test
    void twoSlipsForOneCoinConvictAsWell() {
        PaymentSlip toBob = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, BOB));
        PaymentSlip toCarol = Evidence.slip(ALICE, DEADLINE_MICROS, spend(2, 0, CAROL), spend(1, 0, CAROL));
        cast.done(BOB, new Redeem(toBob));
        assertEquals("", Evidence.reasonAgainst(convicted(toCarol)));
        assertEquals(Optional.of(ALICE.id()), cast.ledger().owner(new CoinId(2)));
    }

    @Test
    void aPaymentByAmountConvictsUnlessItBreaksThePromisedCoin() {
        cast.done(ALICE, new Money.Pay(BOB.id(), 20));
        assertEquals("", Evidence.reasonAgainst(convicted(Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL)))));

        cast.done(BOB, new Money.Pay(ALICE.id(), 30));
        cast.refused(
                LedgerStatus.HOP_GONE_BY, CAROL, new Redeem(Evidence.slip(BOB, DEADLINE_MICROS, spend(3, 0, CAROL))));
    }

    @Test
    void takingTheCoinBackIsNoWayOut() {
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL));
        cast.transfers(ALICE, spend(1, 0, ALICE));
        assertEquals("", Evidence.reasonAgainst(convicted(slip)));
    }

    @Test
    void movingTheCoinOnManyTimesDoesNotHideWhereItWent() {
        PaymentSlip slip = Evidence.slip(ALICE, 100_000_000_000L, spend(1, 0, CAROL));
        long period = Cast.CONFIGURATION.budget().periodMicros();
        cast.transfers(ALICE, spend(1, 0, BOB));
        for (int hop = 1; hop <= 2 * TransferRule.LOOKED_BACK_MAX; hop++) {
            if (hop % 200 == 0) {
                cast.harness.advanceTo(hop / 200 * period);
            }
            cast.harness.execute(BOB, Ledger.TAG, LedgerCommands.transfer(List.of(spend(1, hop, BOB))));
        }
        assertEquals("", Evidence.reasonAgainst(convicted(slip)));
    }

    @Test
    @Tag("full")
    void buryingHopsInTileFilesDoesNotHideADoubleSpend() {
        PaymentSlip slip = Evidence.slip(ALICE, EscrowCommands.SLIP_MICROS_MAX, spend(2, 0, CAROL), spend(1, 0, CAROL));
        cast.transfers(ALICE, spend(1, 0, BOB));
        for (int period = 0; period < 17; period++) {
            cast.harness.advanceTo((period + 1) * Cast.CONFIGURATION.budget().periodMicros());
            List<Spend> renewals = IntStream.rangeClosed(250 * period + 1, 250 * period + 250)
                    .mapToObj(hop -> spend(1, hop, BOB))
                    .toList();
            cast.done(BOB, LedgerCommands.transfer(renewals));
        }
        cast.done(Cast.MINT, new Mint(1, 1 << 18, BOB.id()));
        assertTrue(cast.does(CAROL, new Redeem(slip)).is(CoreStatus.TOO_MUCH_WORK));

        Redeemed redeemed = client(CAROL).redeem(slip).join().orThrow();

        assertEquals(
                "",
                Evidence.reasonAgainst(
                        assertInstanceOf(Redeemed.DoubleSpent.class, redeemed).evidence()));
    }

    @Test
    void noHopThatTheReceiverNamesFramesThePayer() {
        cast.transfers(ALICE, spend(1, 0, ALICE));
        cast.transfers(ALICE, spend(2, 0, ALICE));
        cast.transfers(ALICE, spend(2, 1, BOB));
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 1, CAROL));
        cast.done(CAROL, new Redeem(slip.encode(), 4));
        cast.transfers(CAROL, spend(1, 2, BOB));

        for (long hop = -1; hop <= 9; hop++) {
            cast.refused(LedgerStatus.ALREADY_TRANSFERRED, CAROL, new Redeem(slip.encode(), hop));
        }
    }

    @Test
    void servicesAboveReceiveTheDoubleSpendWithItsEvidence() {
        DoubleSpend evidence = evidenceAgainstAlice();
        assertEquals(
                List.of(new DoubleSpendAttempted(ALICE.id(), CAROL.id(), new CoinId(1), evidence.encode())),
                listener.heard());
    }

    @Test
    void aValidSlipIsPaid() {
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL), spend(2, 0, CAROL));
        cast.done(CAROL, new Redeem(slip));
        assertEquals(20, cast.ledger().balance(CAROL.id()));
        cast.refused(LedgerStatus.ALREADY_TRANSFERRED, CAROL, new Redeem(slip));
        assertEquals(List.of(), listener.heard());
    }

    /** After two devices, a lost answer or a changed mind, the ledger only refuses the second spend. */
    @Test
    void spendsThatTheOrderRefusesConvictNobody() {
        cast.transfers(ALICE, spend(1, 0, BOB));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, LedgerCommands.transfer(List.of(spend(1, 0, CAROL))));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, new OpenEscrow(List.of(spend(1, 0, CAROL)), 1_000));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, Retire.of(List.of(spend(1, 0, ALICE))));
        assertEquals(List.of(), listener.heard());
    }

    @Test
    void onlyItsReceiverRedeemsASlipAndOnlyBeforeTheDeadline() {
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL));
        cast.transfers(ALICE, spend(1, 0, BOB));
        cast.refused(LedgerStatus.NOT_THE_RECEIVER, BOB, new Redeem(slip));
        cast.harness.advanceTo(DEADLINE_MICROS);
        cast.refused(LedgerStatus.DEADLINE_PASSED, CAROL, new Redeem(slip));
    }

    @Test
    void aSlipForAnotherGroupOrWithoutASignatureIsRefused() {
        List<Spend> spends = List.of(spend(1, 0, CAROL));
        PaymentSlip elsewhere = PaymentSlip.sign(Digest.ZERO, ALICE, 0, spends, DEADLINE_MICROS);
        cast.refused(LedgerStatus.SLIP_NOT_SIGNED, CAROL, new Redeem(elsewhere));
        byte[] forged = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL))
                .encode()
                .toByteArray();
        forged[forged.length - 1] ^= 1;
        PaymentSlip unsigned = Evidence.valid(PaymentSlip.decode(ByteString.copyFrom(forged)));
        cast.refused(LedgerStatus.SLIP_NOT_SIGNED, CAROL, new Redeem(unsigned));
    }

    @Test
    void aCoinTakenByAServiceConvictsNobody() {
        PaymentSlip slip = Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, CAROL));
        cast.does(ALICE, Listener.calling(new Money.Pay(BOB.id(), 20)), Listener.TAG)
                .orThrow();
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
        cast.refused(LedgerStatus.HOP_GONE_BY, CAROL, new Redeem(slip));
    }

    /** An honest payer reserves the coins, which protects them from all her devices. */
    @Test
    void reservedCoinsLeaveByTheSlipAlone() {
        MacClient alice = client(ALICE);
        BlankSlip blank = alice.reserve(alice.coins().join().orThrow(), DEADLINE_MICROS)
                .join()
                .value()
                .orElseThrow();
        EscrowId escrow = EscrowId.of(new org.kingcobra.bft.OperationId(ALICE.id(), 1));
        cast.refused(LedgerStatus.COIN_IN_ESCROW, ALICE, LedgerCommands.transfer(List.of(spend(1, 0, BOB))));
        cast.refused(LedgerStatus.RESERVED_FOR_SLIPS, ALICE, new Money.Release(escrow));
        cast.refused(LedgerStatus.RESERVED_FOR_SLIPS, ALICE, new Money.Refund(escrow));
        PaymentSlip slip = blank.payTo(CAROL.id(), ALICE);
        assertThrows(IllegalStateException.class, () -> blank.payTo(BOB.id(), ALICE));
        PaymentSlip handedOver = Evidence.valid(PaymentSlip.decode(slip.encode()));
        assertTrue(client(CAROL).redeem(handedOver).join().orThrow().isPaid());
        assertEquals(20, cast.ledger().balance(CAROL.id()));
        assertEquals(0, cast.ledger().supply().escrowed());
    }

    @Test
    void reservedCoinsComeBackAtTheDeadlineAndCanBePaidToAnybodyThen() {
        MacClient alice = client(ALICE);
        PaymentSlip slip = alice.reserve(alice.coins().join().orThrow(), DEADLINE_MICROS)
                .join()
                .value()
                .orElseThrow()
                .payTo(CAROL.id(), ALICE);
        cast.harness.advanceTo(DEADLINE_MICROS);
        assertTrue(alice.coins().join().orThrow().get(0).move(BOB.id()).join().allDone());
        assertEquals(
                LedgerStatus.DEADLINE_PASSED, client(CAROL).redeem(slip).join().status());
        assertTrue(listener.heard().stream().noneMatch(event -> event instanceof DoubleSpendAttempted));
    }

    @Test
    void coinsAreReservedNoLongerThanTheLedgerCanLookBack() {
        MacClient alice = client(ALICE);
        assertEquals(
                LedgerStatus.DEADLINE_TOO_FAR,
                alice.reserve(alice.coins().join().orThrow(), EscrowCommands.SLIP_MICROS_MAX + 1)
                        .join()
                        .status());
        assertTrue(alice.reserve(alice.coins().join().orThrow(), EscrowCommands.SLIP_MICROS_MAX)
                .join()
                .isDone());
    }

    @Test
    void aSlipToOneselfTakesTheCoinsBack() {
        MacClient alice = client(ALICE);
        BlankSlip blank = alice.reserve(alice.coins().join().orThrow(), DEADLINE_MICROS)
                .join()
                .value()
                .orElseThrow();
        assertTrue(alice.redeem(blank.payTo(ALICE.id(), ALICE)).join().orThrow().isPaid());
        assertEquals(20, cast.ledger().balance(ALICE.id()));
    }

    private MacClient client(Identity sender) {
        return new MacClient(cast.harness.client(sender));
    }

    @Test
    void noByteOfTheEvidenceCanBeChanged() {
        ByteString encoded = evidenceAgainstAlice().encode();
        List<Integer> survivors = new ArrayList<>();
        for (int at = 0; at < encoded.size(); at += 7) {
            byte[] forged = encoded.toByteArray();
            forged[at] ^= 1;
            Decoded<DoubleSpend> read = DoubleSpend.decode(ByteString.copyFrom(forged));
            boolean proves = read.toOptional()
                    .filter(evidence -> Evidence.reasonAgainst(evidence).isEmpty())
                    .isPresent();
            if (proves) {
                survivors.add(at);
            }
        }
        assertEquals(List.of(), survivors);
    }

    @Test
    void aSlipThatWasHonouredOrIsForAnotherCoinIsNoEvidence() {
        DoubleSpend evidence = evidenceAgainstAlice();
        assertEquals(
                "expected a coin that went to somebody else than the slip says",
                with(evidence, Evidence.slip(ALICE, DEADLINE_MICROS, spend(1, 0, BOB))));
        assertEquals(
                "expected a slip for this coin and hop",
                with(evidence, Evidence.slip(ALICE, DEADLINE_MICROS, spend(2, 0, CAROL), spend(1, 1, CAROL))));
        assertEquals(
                "expected a slip signed by the holder",
                with(evidence, Evidence.slip(BOB, DEADLINE_MICROS, spend(1, 0, CAROL))));
        assertFalse(evidence.reasonAgainst(Digest.ZERO, org.kingcobra.bft.crypto.Ed25519.fastest())
                .isEmpty());
    }

    private static String with(DoubleSpend evidence, PaymentSlip slip) {
        return Evidence.reasonAgainst(new DoubleSpend(
                slip, evidence.owned(), evidence.spent(), evidence.payer(), evidence.receiver(), evidence.roots()));
    }
}
