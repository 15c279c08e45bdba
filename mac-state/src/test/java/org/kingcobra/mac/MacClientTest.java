package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;

import com.google.common.collect.Lists;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.Pay;

class MacClientTest {
    private final Cast cast = Cast.withThreeCoins();
    private final MacClient alice = new MacClient(cast.harness.client(ALICE));
    private final MacClient bob = new MacClient(cast.harness.client(BOB));
    private final MacCoin coin = alice.coins().join().orThrow().get(0);

    @Test
    void aCoinThatWasMovedCannotBeTouchedAgain() {
        assertEquals(10, coin.move(BOB.id()).join().orThrow().amount());
        assertThrows(IllegalStateException.class, () -> coin.move(CAROL.id()));
        assertThrows(IllegalStateException.class, coin::retire);
        assertEquals("coin 1 of 10, moved", coin.toString());
    }

    @Test
    void onlyTheReceiverGetsAHandleForTheCoin() {
        coin.move(BOB.id()).join().orThrow();
        assertEquals(CoreStatus.NOT_A_READER, alice.receive(coin.id()).join().status());
        assertEquals(
                LedgerStatus.COIN_UNKNOWN, alice.receive(new CoinId(99)).join().status());
        MacCoin received = bob.receive(coin.id()).join().orThrow();
        assertEquals(1, received.hop());
        assertEquals(10, received.retire().join().orThrow().amount());
    }

    @Test
    void aCanceledTransactionReturnsItsCoins() {
        MacTransaction transaction = alice.transaction().pay(coin, BOB.id());
        MacCoin again = transaction.cancel().get(0);
        assertThrows(IllegalStateException.class, transaction::submit);
        assertTrue(again.move(CAROL.id()).join().isDone());
    }

    @Test
    void theHandleOfAMergedCoinIsRefusedAndItsValueRemains() {
        cast.done(MINT, new Mint(20, 31, ALICE.id()));
        assertEquals(LedgerStatus.HOP_GONE_BY, coin.move(BOB.id()).join().status());
        assertEquals(
                640,
                alice.coins().join().orThrow().stream()
                        .mapToLong(MacCoin::denomination)
                        .sum());
    }

    @Test
    void onlyThePayeeFollowsItsPaymentsAndResumesWhereItStopped() throws InterruptedException {
        try (EventFollower<Received> first = bob.received();
                EventFollower<Received> restarted = bob.received();
                EventFollower<Received> outsider = EventFollower.of(
                        alice.client(), Ledger.NAME, LedgerEvents.Posted.subject(BOB.id()), Received.class)) {
            first.seekToOldest();
            restarted.seek(first.next().position());
            cast.viaShop(BOB, new Hold(CAROL.id(), 1)); // Change is no income.
            Payment missed = cast.done(ALICE, new Pay(BOB.id(), 2));
            assertEquals(
                    List.of(missed),
                    Lists.transform(
                            restarted.next().events(), event -> event.value().payment()));
            assertTrue(assertThrows(RefusedException.class, outsider::next).is(CoreStatus.NOT_A_READER));
        }
    }
}
