package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Retire;

class EscrowTest {
    private static final long DEADLINE_MICROS = 1_000_000;
    private static final OpenEscrow HOLD = new OpenEscrow(List.of(spend(1, 0, BOB)), DEADLINE_MICROS);
    private static final EscrowId FIRST_OF_ALICE = EscrowId.of(new OperationId(ALICE.id(), 1));

    private final Cast cast = Cast.withThreeCoins();

    @Test
    void aCoinInEscrowIsStillThePayersButNotHersToSpend() {
        cast.done(ALICE, HOLD);
        assertEquals(Optional.of(ALICE.id()), cast.ledger().owner(new CoinId(1)));
        assertEquals(10, cast.ledger().balance(ALICE.id()));
        assertEquals(new Supply(1_000_000, 120, 110, 10, 0, 0), cast.ledger().supply());
    }

    /** Otherwise an old slip could free the coins that another instance has reserved for a new one. */
    @Test
    void twoInstancesThatUseOneNumberOpenTwoEscrows() {
        cast.done(ALICE, HOLD);
        OpenEscrow hold = new OpenEscrow(List.of(spend(2, 0, BOB)), DEADLINE_MICROS);
        cast.harness
                .order(new EnvelopeSigner(ServiceHarness.groupId(), ALICE, -77)
                        .sign(1, 1, List.of(RequestedOperation.of(hold))))
                .get(0)
                .orThrow();

        cast.done(ALICE, new Money.Release(FIRST_OF_ALICE));
        assertEquals(10, cast.ledger().supply().escrowed());
    }

    @Test
    void releasingPaysThePayeeByOneHop() {
        cast.done(ALICE, HOLD);
        cast.done(ALICE, new Money.Release(FIRST_OF_ALICE));
        assertEquals(110, cast.ledger().balance(BOB.id()));
        assertEquals(List.of(BOB.id(), ALICE.id()), trailOfCoinOne().holders());
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, ALICE, new Money.Release(FIRST_OF_ALICE));
    }

    @Test
    void refundingLeavesNoHop() {
        cast.done(ALICE, HOLD);
        cast.done(BOB, new Money.Refund(FIRST_OF_ALICE));
        assertEquals(20, cast.ledger().balance(ALICE.id()));
        assertEquals(List.of(ALICE.id()), trailOfCoinOne().holders());
        assertTrue(cast.transfers(ALICE, spend(1, 0, CAROL)).isDone());
    }

    @Test
    void theDeadlineRefundsThePayer() {
        cast.done(ALICE, HOLD);
        cast.harness.advanceTo(DEADLINE_MICROS - 1);
        assertEquals(10, cast.ledger().balance(ALICE.id()));
        cast.harness.advanceTo(DEADLINE_MICROS);
        assertEquals(20, cast.ledger().balance(ALICE.id()));
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, ALICE, new Money.Release(FIRST_OF_ALICE));
    }

    @Test
    void aDeadlineRefundsABoundedNumberAtATimeAndTheLateOnesCannotBeReleased() {
        int escrows = 1_000;
        cast.done(Cast.MINT, new Mint(1, escrows, CAROL.id()));
        for (int i = 0; i < escrows; i++) {
            cast.harness
                    .execute(CAROL, new OpenEscrow(List.of(spend(4 + i, 0, BOB)), DEADLINE_MICROS))
                    .orThrow();
        }
        assertEquals(List.of(), cast.ledger().audit());
        cast.harness.advanceTo(DEADLINE_MICROS);
        assertTrue(cast.ledger().supply().escrowed() > 0);
        EscrowId last = EscrowId.of(new OperationId(CAROL.id(), escrows));
        cast.refused(LedgerStatus.DEADLINE_PASSED, CAROL, new Money.Release(last));
        cast.refused(LedgerStatus.NOT_THE_PAYEE, CAROL, new Money.Refund(last));
        cast.harness.advanceTo(DEADLINE_MICROS + 1);
        assertEquals(0, cast.ledger().supply().escrowed());
    }

    @Test
    void onlyThePayerReleases() {
        cast.done(ALICE, HOLD);
        cast.refused(LedgerStatus.NOT_THE_PAYER, BOB, new Money.Release(FIRST_OF_ALICE));
    }

    @Test
    void onlyThePayeeRefundsBeforeTheDeadline() {
        cast.done(ALICE, HOLD);
        cast.refused(LedgerStatus.NOT_THE_PAYEE, ALICE, new Money.Refund(FIRST_OF_ALICE));
    }

    @Test
    void anEscrowThatIsNotOpenIsUnknown() {
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, ALICE, new Money.Release(FIRST_OF_ALICE));
        cast.refused(LedgerStatus.ESCROW_UNKNOWN, ALICE, new Money.Refund(FIRST_OF_ALICE));
    }

    @Test
    void aDeadlineThatHasPassedIsRefused() {
        cast.harness.advanceTo(DEADLINE_MICROS);
        cast.refused(LedgerStatus.DEADLINE_NOT_IN_THE_FUTURE, ALICE, HOLD);
    }

    @Test
    void moreCoinsThanAnEscrowHoldsAreRefused() {
        List<Spend> spends = java.util.Collections.nCopies(Escrows.COINS_MAX + 1, spend(1, 0, BOB));
        cast.refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, ALICE, new OpenEscrow(spends, DEADLINE_MICROS));
    }

    @Test
    void anEscrowHasOnePayee() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new OpenEscrow(List.of(spend(1, 0, BOB), spend(2, 0, CAROL)), DEADLINE_MICROS));
    }

    @Test
    void aCoinCannotBePromisedTwice() {
        cast.done(ALICE, HOLD);
        cast.refused(LedgerStatus.COIN_IN_ESCROW, ALICE, new OpenEscrow(List.of(spend(1, 0, CAROL)), DEADLINE_MICROS));
        cast.refused(
                LedgerStatus.COIN_IN_ESCROW,
                ALICE,
                new OpenEscrow(List.of(spend(2, 0, CAROL), spend(2, 0, CAROL)), DEADLINE_MICROS));
    }

    @Test
    void aCoinInEscrowCannotBeRetired() {
        cast.done(ALICE, HOLD);
        cast.refused(LedgerStatus.COIN_IN_ESCROW, ALICE, Retire.of(List.of(spend(1, 0, ALICE))));
    }

    @Test
    void nothingStaysInEscrowForEver() {
        long latest = Cast.CONFIGURATION.budget().escrowMicros();
        cast.refused(LedgerStatus.DEADLINE_TOO_FAR, ALICE, new OpenEscrow(List.of(spend(1, 0, BOB)), latest + 1));
        cast.done(ALICE, new OpenEscrow(List.of(spend(1, 0, BOB)), latest));
    }

    private static List<MacCoin> coins(Cast cast, Identity holder) {
        return new MacClient(cast.harness.client(holder)).coins().join().orThrow();
    }

    /**
     * The table holds a hundred escrows. Carol has a thousand pennies and would fill it, under as many keys as she
     * likes. Dave, who has 45, can still put one in escrow.
     */
    @Test
    void smallCoinsCannotFillTheTableOfEscrows() {
        var budget = new LedgerConfiguration.Budget(250, 1_000, 100, 1_000_000);
        Cast crowded = new Cast(ServiceHarness.with(
                Ledger.mount(new LedgerConfiguration(Cast.MINT.id(), 1_000_000, List.of(1L, 100L), budget))));
        Identity dave = ServiceHarness.identity("dave");
        crowded.done(Cast.MINT, new Mint(1, 1_000, CAROL.id()));
        crowded.done(Cast.MINT, new Mint(1, 45, dave.id()));
        crowded.done(Cast.MINT, new Mint(1, 955, ALICE.id()));
        for (int i = 0; i < 50; i++) {
            crowded.done(CAROL, new OpenEscrow(List.of(spend(1 + i, 0, BOB)), DEADLINE_MICROS));
        }
        int opened = 0;
        Identity key = CAROL;
        for (List<MacCoin> left = coins(crowded, key); !left.isEmpty(); left = coins(crowded, key)) {
            MacClient carol = new MacClient(crowded.harness.client(key));
            if (!carol.hold(left.subList(0, 1), BOB.id(), DEADLINE_MICROS)
                    .join()
                    .isDone()) {
                break;
            }
            opened++;
            Identity next = ServiceHarness.identity("key " + opened + " of carol");
            MacTransaction rest = carol.transaction();
            coins(crowded, key).forEach(coin -> rest.pay(coin, next.id()));
            assertTrue(rest.submit().join().allDone());
            key = next;
        }
        assertEquals(23, opened, "her 950 coins, 41 for each place");
        OpenEscrow penny = new OpenEscrow(List.of(spend(1_001, 0, BOB)), DEADLINE_MICROS);
        crowded.done(dave, penny);
        assertEquals(4, crowded.ledger().balance(dave.id()));
        OpenEscrow another = new OpenEscrow(List.of(spend(1_045, 0, BOB)), DEADLINE_MICROS);
        crowded.refused(LedgerStatus.TOO_MANY_ESCROWS, dave, another);
        assertEquals(
                "an escrow currently requires a deposit of coins worth 41, which the payer does not have",
                crowded.does(dave, another).explanation());
        crowded.done(dave, new Money.Release(EscrowId.of(new OperationId(dave.id(), 1))));
        assertEquals(44, crowded.ledger().balance(dave.id()), "the deposit comes back");
        assertEquals(1, crowded.ledger().balance(BOB.id()));
        crowded.harness.advanceTo(DEADLINE_MICROS);
        crowded.harness.advanceTo(DEADLINE_MICROS + 1);
        assertEquals(0, crowded.ledger().supply().escrowed());
    }

    @Test
    void coinsInEscrowStillCountAsStake() {
        cast.done(ALICE, HOLD);
        assertEquals(20, cast.ledger().stake(ALICE.id()));
        cast.done(ALICE, new Money.Release(FIRST_OF_ALICE));
        assertEquals(10, cast.ledger().stake(ALICE.id()));
        assertEquals(110, cast.ledger().stake(BOB.id()));
        assertEquals(0, cast.ledger().stake(CAROL.id()));
    }

    private Trail trailOfCoinOne() {
        return cast.ledger().trail(new CoinId(1)).orElseThrow();
    }
}
