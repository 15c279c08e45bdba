package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.CoinState;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.Money.Pay;

class TransferTest {
    private final Cast cast = Cast.withThreeCoins();

    @Test
    void aTransferMovesWholeCoinsWithOnePaymentForEachReceiver() {
        cast.done(BOB, transfer(spend(3, 0, ALICE)));
        List<Payment> payments = cast.done(ALICE, transfer(spend(1, 0, CAROL), spend(2, 0, BOB), spend(3, 1, CAROL)));
        assertEquals(List.of(110L, 10L), Lists.transform(payments, Payment::amount));
        assertEquals(
                List.of(new Coin(1, 1, 10), new Coin(3, 2, 100)), cast.ledger().holdings(CAROL.id()));
    }

    @ParameterizedTest
    @CsvSource({"9, 0, COIN_UNKNOWN", "2, 1, HOP_NOT_REACHED", "3, 0, NOT_THE_OWNER", "1, 0, COIN_NAMED_TWICE"})
    void oneBadSpendRefusesTheWholeTransfer(long coin, int hop, LedgerStatus reason) {
        cast.refused(reason, ALICE, transfer(spend(1, 0, BOB), spend(coin, hop, CAROL)));
    }

    @Test
    void noCoinsOrTooManyAreRefused() {
        cast.refused(LedgerStatus.COIN_COUNT_OUT_OF_RANGE, ALICE, transfer());
        cast.refused(
                LedgerStatus.COIN_COUNT_OUT_OF_RANGE,
                ALICE,
                new Transfer(Collections.nCopies(Ledger.COINS_MAX + 1, spend(1, 0, BOB))));
    }

    @Test
    void aSpendIsNotReplayedWhenItsCoinComesBackAndAccusesNobody() {
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, transfer(spend(1, 0, CAROL)));
        cast.done(BOB, transfer(spend(1, 1, ALICE)));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, transfer(spend(1, 0, BOB)));
        assertEquals(List.of(), cast.heard);
    }

    @Test
    void aRetryUnderItsRequestIdGetsTheFirstAnswerAfterARestart() {
        Transfer rent = transfer(spend(1, 0, BOB));
        List<Payment> first = RequestIds.call(cast.harness.client(ALICE), "rent", rent);
        cast.done(BOB, new Pay(CAROL.id(), 105));
        assertEquals(first, RequestIds.call(cast.harness.restoredCopy().client(ALICE), "rent", rent));
    }

    @Test
    void aRequestIdTakesOtherCoinsOnlyUntilItHasPaid() {
        Client alice = cast.harness.client(ALICE);
        cast.done(ALICE, transfer(spend(1, 0, ALICE)));
        assertTrue(RequestIds.submit(alice, "rent", transfer(spend(1, 0, BOB)))
                .join()
                .is(LedgerStatus.HOP_GONE_BY));
        RequestIds.call(alice, "rent", transfer(spend(2, 0, BOB)));
        assertThrows(RefusedException.class, () -> RequestIds.call(alice, "rent", transfer(spend(1, 1, BOB))));
        cast.assertBalances(10, 110, 0);
    }

    @Test
    void aTransferThatIsCutOffAtAnyStepLeavesEachCoinOnce() {
        for (int steps = 0; cast.ledger().balance(ALICE.id()) > 0; steps += 100) {
            cast.assertBalances(20, 100, 0);
            int allowed = steps;
            Reply reply = cast.harness.execute(ALICE, cast.script(call -> {
                cast.work.spend(cast.work.stepsLeft() - allowed);
                call.call(transfer(spend(1, 0, BOB), spend(2, 0, CAROL)));
            }));
            assertTrue(reply.is(CoreStatus.TOO_MUCH_WORK) || (reply.isDone() && steps > 0), reply::toString);
        }
        cast.assertBalances(0, 110, 10);
    }

    @Test
    void ofTwoRacingSpendsOneWinsAndNoReadSeesTheCoinInFlight() {
        try (ReplicaGroup group = Replicas.embedded(4, Ledger.mount(CONFIGURATION))) {
            Client reader = group.client(MINT);
            Client phone = group.client(ALICE);
            Client laptop = group.client(ALICE);
            reader.call(new Mint(1, 5, ALICE.id()));
            for (int coin = 1; coin <= 5; coin++) {
                var toBob = phone.submit(transfer(spend(coin, 0, BOB)));
                var toCarol = laptop.submit(transfer(spend(coin, 0, CAROL)));
                do {
                    List<Balance> seen = reader.call(new BalancesOf(List.of(ALICE.id(), BOB.id(), CAROL.id())));
                    assertEquals(5, seen.stream().mapToLong(Balance::value).sum());
                } while (!toBob.isDone());
                assertNotEquals(toBob.join().isDone(), toCarol.join().isDone());
                CoinState state =
                        reader.call(new HoldersOf(List.of(new CoinId(coin)))).get(0);
                assertEquals(Optional.of(toBob.join().isDone() ? BOB.id() : CAROL.id()), state.holder());
            }
        }
    }
}
