package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Reply;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.internal.ledger.Coins;

/** The refusals that only a very old coin or a very large ledger meets. */
class LargeLedgerTest {
    private static final int COINS_A_MINT = 32_768;

    private final List<LedgerState> states = new ArrayList<>();
    private final PureLedger ledger =
            new PureLedger(new LedgerConfiguration(MINT.id(), 10_000_000, List.of(1L)), state -> {
                states.add(state);
                return new TransferRule(state);
            });

    private static void assertStatus(LedgerStatus expected, Reply reply) {
        assertEquals(expected, LedgerStatus.of(reply), reply::toString);
    }

    /** Raises a coin's position without the half gigabyte of hops that real transfers would leave. */
    private void age(int serial, int moves) {
        Coins coins = states.get(0).coins;
        for (int move = 0; move < moves; move++) {
            coins.move(serial, coins.holder(serial), Coins.hop(coins.newest(serial)), 0);
            if (move % 4_096 == 0) {
                ledger.advanceTo(MINT.id(), 1);
            }
        }
    }

    @Test
    void theLargestPaymentFitsIntoOneCommandAndALargerOneIsToldToMergeItsCoins() {
        MeteredLedger metered = new MeteredLedger(new LedgerConfiguration(MINT.id(), 10_000, List.of(1L, 100L)), 4_096);
        int most = ChangeMaker.COINS_MAX;
        metered.mint(1, most + 1, ALICE.id());

        Reply refused = metered.send(ALICE.id(), new Money.Pay(BOB.id(), most + 1));
        assertStatus(LedgerStatus.AMOUNT_NOT_PAYABLE, refused);
        assertEquals(LedgerReason.COINS_TOO_SMALL.with(most), refused.result().toStringUtf8());
        assertEquals(
                most, metered.run(ALICE.id(), new Money.Pay(BOB.id(), most)).coins());
        assertEquals(most, metered.pure.ledger.balance(BOB.id()));
        assertEquals(1, metered.pure.ledger.balance(ALICE.id()));
    }

    @Test
    void aWornCoinMovesOnlyByAmountWhichReplacesIt() {
        ledger.execute(MINT.id(), new Mint(1, 1, ALICE.id())).orThrow();
        int last = LedgerState.WORN_POSITION;
        age(1, last - 1);

        assertStatus(
                LedgerStatus.DONE,
                ledger.execute(ALICE.id(), LedgerCommands.transfer(List.of(spend(1, last - 1, BOB)))));
        assertStatus(
                LedgerStatus.COIN_WORN_OUT,
                ledger.execute(BOB.id(), LedgerCommands.transfer(List.of(spend(1, last, ALICE)))));
        assertEquals(1, ledger.ledger.balance(BOB.id()));
        assertStatus(LedgerStatus.DONE, ledger.execute(BOB.id(), new Money.Pay(ALICE.id(), 1)));
        assertEquals(Optional.of(ALICE.id()), ledger.ledger.owner(new CoinId(2)));
    }

    @Test
    @Tag("full")
    void aVeryLargeLedgerProvesOneTrailASecond() {
        for (long coins = 0; coins <= StateRootProofs.STEPS_MAX; coins += COINS_A_MINT) {
            ledger.execute(MINT.id(), new Mint(1, COINS_A_MINT, ALICE.id())).orThrow();
        }
        ProveTrail prove = new ProveTrail(new CoinId(StateRootProofs.STEPS_MAX), 0);
        ledger.advanceTo(MINT.id(), 1);

        assertStatus(LedgerStatus.DONE, ledger.execute(BOB.id(), prove));
        assertStatus(LedgerStatus.OPENED_A_MOMENT_AGO, ledger.execute(ALICE.id(), prove));
        ledger.advanceTo(MINT.id(), 1 + StateRootProofs.INTERVAL_MICROS);
        assertStatus(LedgerStatus.DONE, ledger.execute(ALICE.id(), prove));
    }
}
