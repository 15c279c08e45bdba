package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.MacTransaction.Moves;

/** The limits on one holder: lasting memory for each coin, and work in each batch. */
class BudgetTest {
    private static final int MOVES = Cast.CONFIGURATION.budget().coinMoves();
    private static final long PERIOD_MICROS = Cast.CONFIGURATION.budget().periodMicros();

    private final Cast cast = Cast.withThreeCoins();

    /**
     * An envelope transfers one coin to its holder as often as it can. Without a budget, 36 of them would leave a
     * gigabyte in every replica.
     */
    @Test
    void aCoinLeavesABoundedNumberOfHopsInAPeriod() {
        List<Spend> roundAbout =
                IntStream.range(0, 10_000).mapToObj(hop -> spend(1, hop, ALICE)).toList();
        for (int envelope = 0; envelope < 3; envelope++) {
            cast.does(ALICE, LedgerCommands.transferBatch(roundAbout));
        }
        Trail trail = cast.ledger().trail(new CoinId(1)).orElseThrow();
        assertEquals(MOVES, trail.steps().get(0).facts().position());
    }

    @Test
    void theRefusalSaysFromWhenTheCoinMayMoveAgain() {
        MacClient alice = new MacClient(cast.harness.client(ALICE));
        cast.harness.advanceTo(PERIOD_MICROS + 5);
        MacCoin coin = alice.coins().join().orThrow().get(0);
        for (int i = 0; i < MOVES; i++) {
            coin = coin.renew().join().inHand().get(0);
        }
        Moves together = coin.move(BOB.id()).join();
        assertEquals(List.of(LedgerStatus.COIN_MOVED_TOO_OFTEN), together.statuses());
        assertEquals(2 * PERIOD_MICROS, together.againMicros());
        Moves each = alice.transaction()
                .pay(together.inHand().get(0), BOB.id())
                .submitEach()
                .join();
        assertEquals(2 * PERIOD_MICROS, each.againMicros());
        cast.harness.advanceTo(2 * PERIOD_MICROS - 1);
        Moves tooEarly = each.inHand().get(0).move(BOB.id()).join();
        assertEquals(List.of(LedgerStatus.COIN_MOVED_TOO_OFTEN), tooEarly.statuses());
        cast.harness.advanceTo(2 * PERIOD_MICROS);
        assertTrue(tooEarly.inHand().get(0).move(BOB.id()).join().allDone());
    }

    /** Moves between two keys of one owner count against the same coin. */
    @Test
    void movingBetweenTwoKeysDoesNotEvadeTheBudget() {
        for (int hop = 0; hop < MOVES; hop++) {
            Identity from = hop % 2 == 0 ? ALICE : BOB;
            Identity to = hop % 2 == 0 ? BOB : ALICE;
            assertTrue(cast.harness
                    .execute(from, Ledger.TAG, LedgerCommands.transfer(List.of(spend(1, hop, to))))
                    .isDone());
        }
        cast.refused(LedgerStatus.COIN_MOVED_TOO_OFTEN, ALICE, LedgerCommands.transfer(List.of(spend(1, MOVES, BOB))));
    }

    /** Each new participant is stored permanently. So a coin that goes to a new key each time has fewer moves. */
    @Test
    void aCoinIntroducesFewNewcomersInAPeriod() {
        Identity holder = ALICE;
        int hop = 0;
        for (; true; hop++) {
            Identity next = ServiceHarness.identity("newcomer " + hop);
            ByteString onwards = LedgerCommands.transfer(List.of(spend(1, hop, next)));
            if (!cast.harness.execute(holder, Ledger.TAG, onwards).isDone()) {
                break;
            }
            holder = next;
        }
        assertEquals(MOVES / LedgerState.NEWCOMER_MOVES, hop);
    }

    /** A refund leaves no state behind, because a payee gets its number only with its first coin. */
    @Test
    void refundedEscrowsForNewPayeesLeaveNoState() {
        long before = ledgerBytes();
        for (int i = 0; i < 100; i++) {
            Identity payee = ServiceHarness.identity("payee " + i);
            Reply held = cast.done(ALICE, new OpenEscrow(List.of(spend(1, 0, payee)), PERIOD_MICROS));
            EscrowId escrow = Evidence.escrow(held);
            cast.done(payee, new Money.Refund(escrow));
        }
        assertEquals(before, ledgerBytes());
    }

    private long ledgerBytes() {
        return cast.harness.snapshot().byCollection().entrySet().stream()
                .filter(collection -> collection.getKey().startsWith(Ledger.NAME + "/"))
                .flatMap(collection -> collection.getValue().stream())
                .mapToLong(page -> page.bytes().size())
                .sum();
    }

    /**
     * One envelope mixes queries for a client's coins with commands that are undone. Without a limit it would occupy
     * every replica for 23 s.
     */
    @Test
    void queriesWaitWhenTheirClientHasUsedItsShareOfTheBatch() {
        Cast large = million();
        ByteString question = NamedRequest.payloadOf(new HoldingsOf(ALICE.id(), 1));
        ByteString fails = NamedRequest.payloadOf(Retire.of(List.of(spend(1, 0, BOB), spend(1, 0, BOB))));
        List<ByteString> operations = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            operations.add(question);
            operations.add(fails);
        }
        List<Reply> replies = large.harness.executeTogether(ALICE, NamedRequest.TAG, operations);
        assertTrue(replies.get(0).isDone());
        assertTrue(replies.get(replies.size() - 1).is(CoreStatus.AHEAD));
    }

    @Test
    void oneCoinAfterAMillionOthersIsFound() {
        Cast large = million();
        large.harness.execute(MINT, new Mint(10, 1, BOB.id()));
        MacClient bob = new MacClient(large.harness.client(BOB));
        assertEquals(10, bob.coins().join().orThrow().get(0).denomination());
        assertEquals(
                List.of(),
                new MacClient(large.harness.client(CAROL)).coins().join().orThrow());
    }

    private static Cast million() {
        Cast large = new Cast(
                ServiceHarness.with(Ledger.mount(new LedgerConfiguration(MINT.id(), 1L << 40, List.of(1L, 10L)))));
        for (int i = 0; i < 4; i++) {
            assertTrue(large.harness
                    .execute(MINT, new Mint(1, 250_000, ALICE.id()))
                    .isDone());
        }
        return large;
    }

    @Test
    void aBatchProvesABoundedNumberOfTrails() {
        for (int hop = 0; hop < Trail.HOPS_MAX; hop++) {
            cast.harness.execute(ALICE, Ledger.TAG, LedgerCommands.transfer(List.of(spend(1, hop, ALICE))));
        }
        TrailOf question = new TrailOf(new CoinId(1), 0);
        List<ByteString> questions = Collections.nCopies(100, NamedRequest.payloadOf(question));
        List<Reply> replies = cast.harness.executeTogether(CAROL, NamedRequest.TAG, questions);
        assertTrue(replies.get(0).isDone());
        assertTrue(replies.get(99).is(CoreStatus.AHEAD));
        cast.done(BOB, question);
    }
}
