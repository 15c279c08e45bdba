package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.MacTransaction.Moves;

class MacClientTest {
    private final Cast cast = Cast.withThreeCoins();
    private final MacClient alice = wallet(ALICE);
    private final MacClient bob = wallet(BOB);

    private MacClient wallet(Identity sender) {
        return new MacClient(cast.harness.client(sender));
    }

    @Test
    void aCoinThatWasMovedCannotBeTouchedAgain() {
        MacCoin coin = alice.coins().join().orThrow().get(0);
        assertTrue(coin.move(BOB.id()).join().allDone());
        assertThrows(IllegalStateException.class, () -> coin.move(CAROL.id()));
        assertThrows(IllegalStateException.class, () -> coin.move(BOB.id()));
        assertThrows(IllegalStateException.class, coin::retire);
        assertEquals("coin 1 of 10, moved", coin.toString());
    }

    @Test
    void theReceiverGetsAHandleForTheCoin() {
        alice.coins().join().orThrow().get(0).move(BOB.id()).join();
        MacCoin received = bob.receive(new CoinId(1)).join().orThrow();
        assertEquals(1, received.hop());
        assertEquals(10, received.denomination());
        assertEquals(
                LedgerStatus.NOT_THE_OWNER, alice.receive(new CoinId(1)).join().status());
        assertEquals(
                LedgerStatus.COIN_UNKNOWN, alice.receive(new CoinId(99)).join().status());
    }

    @Test
    void aTransactionPaysWithChange() {
        MacCoin note = bob.coins().join().orThrow().get(0);
        MacCoin change = alice.coins().join().orThrow().get(0);
        Moves moves = bob.transaction().pay(note, ALICE.id()).submit().join();
        assertTrue(moves.allDone());
        assertTrue(alice.transaction().pay(change, BOB.id()).submit().join().allDone());
        assertEquals(110, alice.balance(ALICE.id()).join().orThrow());
    }

    @Test
    void aTransactionThatFailsGivesTheCoinsBackThatDidNotMove() {
        List<MacCoin> coins = alice.coins().join().orThrow();
        cast.done(ALICE, Retire.of(List.of(spend(2, 0, ALICE))));
        Moves moves = alice.transaction()
                .pay(coins.get(1), BOB.id())
                .pay(coins.get(0), BOB.id())
                .submit()
                .join();
        assertEquals(LedgerStatus.COIN_RETIRED, moves.statuses().get(0));
        assertEquals(List.of(), moves.inHand());
        assertEquals(
                List.of(new CoinId(1)),
                alice.coins().join().orThrow().stream().map(MacCoin::id).toList());
    }

    @Test
    void aCancelledTransactionReturnsItsCoins() {
        MacTransaction transaction =
                alice.transaction().pay(alice.coins().join().orThrow().get(0), BOB.id());
        MacCoin coin = transaction.cancel().get(0);
        assertThrows(IllegalStateException.class, transaction::submit);
        assertTrue(coin.move(CAROL.id()).join().allDone());
    }

    @Test
    void aBatchMovesEachCoinIndependently() {
        List<MacCoin> coins = alice.coins().join().orThrow();
        cast.done(ALICE, new OpenEscrow(List.of(spend(1, 0, CAROL)), 1_000));
        Moves moves = alice.transaction()
                .pay(coins.get(0), BOB.id())
                .pay(coins.get(1), CAROL.id())
                .submitEach()
                .join();
        assertEquals(List.of(LedgerStatus.COIN_IN_ESCROW, LedgerStatus.DONE), moves.statuses());
        assertEquals(1, moves.inHand().size());
    }

    @Test
    void aCoinThatWasRefusedCanGoToAnybodyElse() {
        MacCoin coin = alice.coins().join().orThrow().get(0);
        cast.done(ALICE, new OpenEscrow(List.of(spend(1, 0, CAROL)), 1_000));
        MacCoin again = coin.move(BOB.id()).join().inHand().get(0);
        cast.harness.advanceTo(1_000);
        assertTrue(again.move(CAROL.id()).join().allDone());
    }

    @Test
    void twoDevicesOfOneOwnerPayWithOneCoinAndExactlyOneWins() {
        MacClient otherDevice = wallet(ALICE);
        MacCoin here = alice.coins().join().orThrow().get(0);
        MacCoin there = otherDevice.coins().join().orThrow().get(0);
        assertEquals(List.of(LedgerStatus.DONE), here.move(BOB.id()).join().statuses());
        assertEquals(
                List.of(LedgerStatus.HOP_GONE_BY), there.move(CAROL.id()).join().statuses());
        assertEquals(Optional.of(BOB.id()), cast.ledger().owner(new CoinId(1)));
    }

    @Test
    void anEscrowIsHeldReleasedAndRefunded() {
        List<MacCoin> coins = alice.coins().join().orThrow();
        EscrowId one = alice.hold(List.of(coins.get(0)), BOB.id(), 1_000)
                .join()
                .value()
                .orElseThrow();
        EscrowId other = alice.hold(List.of(coins.get(1)), BOB.id(), 1_000)
                .join()
                .value()
                .orElseThrow();
        alice.client().call(new Money.Release(one));
        bob.client().call(new Money.Refund(other));
        assertEquals(110, bob.balance(BOB.id()).join().orThrow());
    }

    @Test
    void theMintIssuesAndTheReaperReaps() {
        Answer<CoinId> minted =
                wallet(MINT).client().submit(new Mint(1, 3, ALICE.id())).join().map(LedgerCommands.Minted::first);
        assertEquals(Optional.of(new CoinId(4)), minted.value());
        assertEquals(
                LedgerStatus.NOT_THE_MINT,
                alice.client().submit(new Mint(1, 3, ALICE.id())).join().status());
        alice.receive(new CoinId(4)).join().orThrow().retire().join();
        bob.client().submit(new Reap()).join();
        assertEquals(new Supply(1_000_000, 123, 122, 0, 1, 1), bob.client().call(new TotalSupply()));
    }

    @Test
    void aTrailIsAskedAndVerified() {
        Trail trail = alice.client()
                .submit(new TrailOf(new CoinId(1), 0))
                .join()
                .value()
                .orElseThrow();
        assertEquals("", trail.reasonAgainst(new CoinId(1), cast.ledger().roots()));
        assertEquals(
                LedgerStatus.COIN_UNKNOWN,
                alice.client().submit(new TrailOf(new CoinId(9), 0)).join().status());
    }

    @Test
    void aTrailIsProvedAgainstATrustedStateRoot() {
        alice.coins().join().orThrow().get(0).move(BOB.id()).join();
        TrailProof proof = bob.trailProof(new CoinId(1), 0).join().value().orElseThrow();
        var stateRoot = cast.harness.stateRoots().get(Ledger.NAME);
        assertEquals("", proof.reasonAgainst(new CoinId(1), Objects.requireNonNull(stateRoot)));
    }

    @Test
    void manyCoinsComeInPages() {
        cast.done(MINT, new Mint(1, 2 * LedgerQueries.ASKED_MAX + 5, CAROL.id()));
        assertEquals(
                2 * LedgerQueries.ASKED_MAX + 5,
                wallet(CAROL).coins().join().orThrow().size());
        assertEquals(
                2 * LedgerQueries.ASKED_MAX,
                wallet(CAROL)
                        .coinsWorth(LedgerQueries.ASKED_MAX + 1)
                        .join()
                        .orThrow()
                        .size());
    }
}
