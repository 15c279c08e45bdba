package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.mac.Cast.Run;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.HoldCoins;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.Refund;
import org.kingcobra.mac.Money.Release;
import org.kingcobra.mac.Money.ReleasePart;

class EscrowTest {
    private final Cast cast = Cast.withThreeCoins();

    private EscrowId held() {
        return cast.viaShop(BOB, new Hold(CAROL.id(), 37, "tea")).escrow();
    }

    private OpenedEscrow opened() {
        return cast.done(BOB, new OpenEscrow(CAROL.id(), 37, DEADLINE));
    }

    @Test
    void moneyInEscrowIsThePayersStakeButCannotBeSpent() {
        Coin coin = opened().coin();
        assertEquals(List.of(new Balance(63, 37)), cast.call(BOB, new BalancesOf(List.of(BOB.id()))));
        assertEquals(100, cast.ledger().stake(BOB.id()));
        cast.refused(LedgerStatus.COIN_IN_ESCROW, BOB, transfer(coin.to(ALICE.id())));
        cast.refused(LedgerStatus.COIN_IN_ESCROW, BOB, new Retire(List.of(coin.id())));
        cast.refusedViaShop(LedgerStatus.COIN_IN_ESCROW, BOB, new HoldCoins(ALICE.id(), List.of(coin.id())));
        cast.refused(LedgerStatus.INSUFFICIENT_FUNDS, BOB, new Pay(ALICE.id(), 64));
    }

    @Test
    void onlyThePayerReleasesAndOnlyOnce() {
        EscrowId id = opened().escrow();
        cast.refused(LedgerStatus.NOT_THE_PAYER, CAROL, new Release(id));
        cast.refusedViaShop(LedgerStatus.HELD_BY_A_SERVICE, CAROL, new ReleasePart(id, CAROL.id(), 1));
        assertEquals(37, cast.done(BOB, new Release(id)));
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, BOB, new Release(id));
        cast.harness.advance(HOUR);
        cast.assertBalances(20, 63, 37);
        assertEquals(List.of(new EscrowReleased(id, BOB.id(), CAROL.id(), 37, Asset.FIRST)), cast.heard);
    }

    @Test
    void onlyThePayeeRefundsAndNoStatementShowsIt() {
        EscrowId id = opened().escrow();
        cast.refused(LedgerStatus.NOT_THE_PAYEE, BOB, new Refund(id));
        assertEquals(37, cast.done(CAROL, new Refund(id)));
        cast.assertBalances(20, 100, 0);
        assertEquals(1, cast.call(BOB, new StatementOf(BOB.id(), 0)).lineCount());
    }

    @Test
    void theDeadlineRefundsAClientsEscrow() {
        EscrowId id = opened().escrow();
        cast.harness.advanceTo(DEADLINE - 1);
        cast.assertBalances(20, 63, 0);
        cast.harness.advanceTo(DEADLINE);
        cast.assertBalances(20, 100, 0);
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, BOB, new Release(id));
    }

    @Test
    void aBacklogNeitherKeepsAnExpiredEscrowLockedNorExtendsIt() {
        EscrowId id = opened().escrow();
        Run backlog = cast.script(call -> cast.work.count(EnvelopeWork.CLIENT_STEPS_MAX));
        cast.repeat(
                ALICE, 3, (call, i) -> call.advanced().inQueueOf(Ledger.NAME).at(call.now(), backlog));
        cast.harness.advanceTo(DEADLINE);

        cast.refused(LedgerStatus.DEADLINE_PASSED, BOB, new Release(id));
        cast.refused(LedgerStatus.NOT_THE_PAYEE, ALICE, new Refund(id));
        assertEquals(37, cast.done(BOB, new Refund(id)));
        cast.harness.advance(HOUR);
        cast.assertBalances(20, 100, 0);
    }

    @Test
    void aDeadlineMustLieAheadButNotTooFar() {
        cast.harness.advanceTo(DEADLINE);
        cast.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE, BOB, new OpenEscrow(CAROL.id(), 1, DEADLINE));
        cast.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE, BOB, new OpenEscrow(CAROL.id(), 1, Long.MIN_VALUE));
        cast.refused(LedgerStatus.DEADLINE_TOO_FAR, BOB, new OpenEscrow(CAROL.id(), 1, Long.MAX_VALUE));
        long latest = DEADLINE + CONFIGURATION.timeoutMax().toNanos() / 1_000;
        cast.done(BOB, new OpenEscrow(CAROL.id(), 1, latest));
    }

    @Test
    void onlyTheServiceClosesItsEscrow() {
        EscrowId id = held();
        cast.harness.advance(Duration.ofDays(3_650));
        cast.refused(LedgerStatus.HELD_BY_A_SERVICE, BOB, new Release(id));
        cast.refused(LedgerStatus.HELD_BY_A_SERVICE, BOB, new Refund(id));
        cast.refused(LedgerStatus.HELD_BY_A_SERVICE, CAROL, new Refund(id));
        assertEquals(37, cast.viaShop(ALICE, new Release(id)));
        cast.assertBalances(20, 63, 37);
    }

    @Test
    void aRefundAnswersWhatItReturnedAndRefusesAnEscrowThatNeverExisted() {
        EscrowId id = held();
        assertEquals(37, cast.viaShop(BOB, new Refund(id)));
        assertEquals(0, cast.viaShop(BOB, new Refund(id)));
        for (long never : new long[] {-1, 0, 2}) {
            cast.refusedViaShop(LedgerStatus.ESCROW_UNKNOWN, BOB, new Refund(new EscrowId(SHOP, never)));
        }
    }

    @Test
    void anEscrowIsReleasedInPartsWithItsReferenceAndStaysOpen() {
        EscrowId id = held();
        assertEquals(
                Optional.of("tea"),
                cast.viaShop(BOB, new ReleasePart(id, ALICE.id(), 7)).reference());
        cast.refusedViaShop(LedgerStatus.INSUFFICIENT_FUNDS, BOB, new ReleasePart(id, CAROL.id(), 31));
        cast.viaShop(BOB, new ReleasePart(id, CAROL.id(), 30));
        assertEquals(0, cast.viaShop(BOB, new Release(id)));
        cast.assertBalances(27, 63, 30);
    }

    @Test
    void aHoldOfZeroNeedsNoMoneyAndEndsInEachWay() {
        Hold nothing = new Hold(BOB.id(), 0);
        assertEquals(
                0, cast.viaShop(CAROL, new Release(cast.viaShop(CAROL, nothing).escrow())));
        assertEquals(
                0, cast.viaShop(CAROL, new Refund(cast.viaShop(CAROL, nothing).escrow())));
        EscrowId id = cast.viaShop(CAROL, nothing).escrow();
        cast.done(MINT, new RefundEscrows(SHOP, id.number(), id.number()));
        assertEquals(List.of(), cast.call(MINT, new EscrowsOf(SHOP, 0)).escrows());
        assertEquals(List.of(), cast.ledger().hopsAfter(2));
    }

    @Test
    void theMintRefundsTheRestOfAnEscrowAndTheServiceCannotPayItAgain() {
        EscrowId id = held();
        cast.viaShop(BOB, new ReleasePart(id, CAROL.id(), 7));
        assertEquals(
                List.of(new EscrowState(id, BOB.id(), CAROL.id(), 30, Optional.empty(), Optional.empty(), Asset.FIRST)),
                cast.call(MINT, new EscrowsOf(SHOP, 0)).escrows());
        cast.refused(LedgerStatus.NOT_THE_MINT, BOB, new RefundEscrows(SHOP, 1, 1));
        cast.done(MINT, new RefundEscrows(SHOP, 1, 1));

        cast.refusedViaShop(LedgerStatus.ESCROW_UNKNOWN, BOB, new Release(id));
        cast.refusedViaShop(LedgerStatus.ESCROW_UNKNOWN, BOB, new ReleasePart(id, CAROL.id(), 1));
        assertEquals(0, cast.viaShop(BOB, new Refund(id)));
        cast.assertBalances(20, 93, 7);
    }

    @Test
    void theMintCanRefundNeitherAClientsEscrowNorAnEmptyRange() {
        opened();
        held();
        cast.refused(LedgerStatus.NOT_THE_PAYEE, MINT, new RefundEscrows(Ledger.TAG, 1, 1));
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, MINT, new RefundEscrows(SHOP + 1, 1, 1));
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, MINT, new RefundEscrows(SHOP, 2, 1));
    }

    @Test
    void aLongRefundContinuesInStepsWithoutStorageAndSparesLaterEscrows() {
        Hold cent = new Hold(CAROL.id(), 1);
        cast.repeat(BOB, 60, (call, i) -> call.call(cent));
        assertEquals(50, cast.call(MINT, new EscrowsOf(SHOP, 0)).escrows().size());
        assertEquals(10, cast.call(MINT, new EscrowsOf(SHOP, 50)).escrows().size());
        cast.storage().limitTo(1);
        cast.done(MINT, new RefundEscrows(SHOP, 2, Long.MAX_VALUE));
        cast.assertBalances(20, 40 + 16, 0);

        cast.done(BOB, cast.script(call -> call.withoutQuota(() -> call.call(cent))));
        cast.harness.advance(Duration.ofSeconds(1));
        assertEquals(
                List.of(new EscrowId(SHOP, 1), new EscrowId(SHOP, 61)),
                Lists.transform(cast.call(MINT, new EscrowsOf(SHOP, 0)).escrows(), EscrowState::id));
        cast.assertBalances(20, 98, 0);
    }
}
