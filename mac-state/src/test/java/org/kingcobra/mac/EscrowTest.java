package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.SHOP;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.mac.Cast.Run;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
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
        return cast.viaShop(BOB, new Hold(CAROL.id(), 37, HOUR, "tea")).escrow();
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
        cast.refusedViaShop(LedgerStatus.COIN_IN_ESCROW, BOB, new HoldCoins(ALICE.id(), List.of(coin.id()), HOUR));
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
        assertEquals(List.of(new EscrowReleased(id, BOB.id(), CAROL.id(), 37)), cast.heard);
    }

    @Test
    void onlyThePayeeRefundsAndNoStatementShowsIt() {
        EscrowId id = opened().escrow();
        cast.refused(LedgerStatus.NOT_THE_PAYEE, BOB, new Refund(id));
        assertEquals(37, cast.done(CAROL, new Refund(id)));
        cast.assertBalances(20, 100, 0);
        assertEquals(1, cast.call(BOB, new StatementOf(BOB.id(), 0)).lineCount());
        assertEquals(List.of(new EscrowRefunded(id, BOB.id(), CAROL.id(), 37, false)), cast.heard);
    }

    @Test
    void theDeadlineRefundsWhatIsLeft() {
        EscrowId id = held();
        cast.viaShop(BOB, new ReleasePart(id, CAROL.id(), 7));
        cast.harness.advance(HOUR.minusNanos(1_000));
        cast.assertBalances(20, 63, 7);
        cast.harness.advance(Duration.ofNanos(1_000));
        cast.assertBalances(20, 93, 7);
        cast.refusedViaShop(LedgerStatus.ESCROW_UNKNOWN, BOB, new Release(id));
        cast.harness.advance(HOUR);
        assertEquals(List.of(new EscrowRefunded(id, BOB.id(), CAROL.id(), 30, true)), cast.heard);
    }

    @Test
    void aDeadlineMustLieAheadButNotTooFar() {
        cast.harness.advanceTo(DEADLINE);
        cast.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE, BOB, new OpenEscrow(CAROL.id(), 1, DEADLINE));
        cast.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE, BOB, new OpenEscrow(CAROL.id(), 1, Long.MIN_VALUE));
        cast.refused(LedgerStatus.DEADLINE_TOO_FAR, BOB, new OpenEscrow(CAROL.id(), 1, Long.MAX_VALUE));
        cast.viaShop(BOB, new Hold(CAROL.id(), 1, CONFIGURATION.timeoutMax()));
    }

    @Test
    void onlyTheServiceClosesItsEscrow() {
        EscrowId id = held();
        cast.refused(LedgerStatus.HELD_BY_A_SERVICE, BOB, new Release(id));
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
        Hold nothing = new Hold(BOB.id(), 0, HOUR);
        assertEquals(
                0, cast.viaShop(CAROL, new Release(cast.viaShop(CAROL, nothing).escrow())));
        assertEquals(
                0, cast.viaShop(CAROL, new Refund(cast.viaShop(CAROL, nothing).escrow())));
        EscrowId id = cast.viaShop(CAROL, nothing).escrow();
        cast.harness.advance(HOUR.plus(HOUR));
        assertEquals(List.of(new EscrowRefunded(id, CAROL.id(), BOB.id(), 0, true)), cast.heard);
        assertEquals(List.of(), cast.ledger().hopsAfter(2));
    }

    @Test
    void afterAnOutageNobodyOvertakesATimerThatReleasesInTime() {
        EscrowId id = held();
        Run backlog = cast.script(call -> cast.work.count(EnvelopeWork.CLIENT_STEPS_MAX));
        Run release = cast.script(call -> call.call(new Release(id)));
        cast.done(BOB, cast.script(call -> {
            call.after(Duration.ofMinutes(10), backlog);
            call.after(Duration.ofMinutes(30), release);
        }));
        cast.harness.advanceTo(Instant.EPOCH.plus(HOUR));

        cast.refused(LedgerStatus.HELD_BY_A_SERVICE, BOB, new Refund(id));
        cast.refusedViaShop(LedgerStatus.DEADLINE_PASSED, BOB, new Release(id));
        cast.refusedViaShop(LedgerStatus.DEADLINE_PASSED, BOB, new ReleasePart(id, BOB.id(), 1));
        cast.harness.advance(Duration.ofSeconds(1));
        cast.assertBalances(20, 63, 37);
    }

    @ParameterizedTest
    @ValueSource(strings = {"refuses", "throws", "runs out of work"})
    void aFailingRefundListenerKeepsNoMoneyLocked(String failure) {
        cast.listener = event -> {
            cast.heard.add(event);
            switch (failure) {
                case "refuses" -> throw new RefusedException(Cast.Refusal.CHANGED_ITS_MIND);
                case "throws" -> throw new IllegalStateException("a bug in the shop");
                default -> cast.work.spend(EnvelopeWork.CLIENT_STEPS_MAX + 1);
            }
        };
        held();
        cast.viaShop(ALICE, new Hold(CAROL.id(), 5, HOUR.plusSeconds(1)));
        cast.harness.expectingFailures().advance(HOUR.plusSeconds(3));
        cast.assertBalances(20, 100, 0);
        assertEquals(2, cast.heard.stream().distinct().count());
    }
}
