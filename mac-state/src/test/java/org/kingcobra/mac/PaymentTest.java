package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.ledger.HopKind;

/** A client's own payments by amount, and its statement. */
class PaymentTest {
    private static final LedgerConfiguration DEFAULT = LedgerConfiguration.defaults(MINT.id(), 1L << 40);
    private static final long COMMAND_STEPS = 1 << 21;

    private final Cast cast =
            new Cast(ServiceHarness.with(Ledger.mount(DEFAULT), IdempotencyService.mount(Duration.ofDays(1), 16_000)));
    private final PureLedger pure = new PureLedger(DEFAULT, TransferRule::new);

    private <R> R run(Identity sender, Request<R> request) {
        pure.journal.work().start(COMMAND_STEPS);
        return NamedRequest.answer(request, pure.execute(sender.id(), request)).orThrow();
    }

    @Test
    void changeIsNeitherMintedNorRetiredAndBothStatementsShowThePayment() {
        cast.done(MINT, new Mint(100, 1, ALICE.id()));
        Payment paid = cast.answer(ALICE, new Pay(BOB.id(), 30, "invoice 17"));
        assertEquals(
                new Payment(2, paid.time(), ALICE.id(), BOB.id(), 30, Optional.of("invoice 17"), 7, 2, false), paid);
        assertEquals(
                new Supply(DEFAULT.supplyCap(), 100, 100, 0, 0, 0),
                cast.ledger().supply());
        assertEquals(
                new Statement(List.of(new StatementLine(2, paid, 70)), 2, 70),
                cast.answer(ALICE, new StatementOf(ALICE.id(), 1)));
        assertEquals(
                new Statement(List.of(new StatementLine(1, paid, 30)), 1, 30),
                cast.answer(BOB, new StatementOf(BOB.id(), 0)));
        assertEquals(new Statement(List.of(), 0, 0), cast.answer(MINT, new StatementOf(MINT.id(), 0)));
        assertEquals(List.of(paid), cast.answer(BOB, new RecentPayments(Optional.of(BOB.id()), 0)));
        assertEquals(
                100,
                cast.answer(BOB, new RecentPayments(Optional.empty(), 2)).get(0).amount());
        cast.refused(LedgerStatus.AMOUNT_NOT_POSITIVE, ALICE, new Pay(BOB.id(), 0));
        cast.refused(LedgerStatus.INSUFFICIENT_FUNDS, ALICE, new Pay(BOB.id(), Long.MAX_VALUE));
        cast.refused(LedgerStatus.PAYMENT_UNKNOWN, ALICE, new LedgerQueries.PaymentOf(3));
        assertThrows(IllegalArgumentException.class, () -> new Pay(BOB.id(), 1, "two\nlines"));
        assertThrows(IllegalArgumentException.class, () -> new Pay(BOB.id(), 1, "x".repeat(141)));
    }

    @Test
    void aThirdPartyReadsNoReferenceAndThePayeeResumesItsEvents() throws InterruptedException {
        cast.done(MINT, new Mint(100, 1, ALICE.id()));
        cast.done(ALICE, new Pay(BOB.id(), 1, "secret"));
        for (Query<?> query : List.<Query<?>>of(
                new StatementOf(BOB.id(), 0),
                new LedgerQueries.PaymentOf(2),
                new RecentPayments(Optional.empty(), 0))) {
            assertTrue(cast.answer(BOB, query).toString().contains("secret"));
            assertFalse(cast.answer(CAROL, query).toString().contains("secret"));
        }
        MacClient bob = new MacClient(cast.harness.client(BOB));
        try (EventFollower<Received> first = bob.received();
                EventFollower<Received> restarted = bob.received();
                EventFollower<Received> outsider = EventFollower.of(
                        cast.harness.client(CAROL), Ledger.NAME, Received.subject(BOB.id()), Received.class)) {
            first.seekToOldest();
            restarted.seek(first.next().position());
            Payment missed = cast.answer(ALICE, new Pay(BOB.id(), 2));
            assertEquals(
                    List.of(missed),
                    restarted.next().events().stream()
                            .map(event -> event.value().payment())
                            .toList());
            assertTrue(assertThrows(RefusedException.class, outsider::next).is(CoreStatus.NOT_A_READER));
        }
    }

    @Test
    void keysWithoutMoneyCannotUseUpTheRequestIdsOfAPayer() {
        cast.done(MINT, new Mint(100, 1, ALICE.id()));
        int keys = 0;
        while (payOnce(ServiceHarness.identity("sybil " + keys)).is(LedgerStatus.INSUFFICIENT_FUNDS)) {
            keys++;
        }
        assertTrue(payOnce(CAROL).is(IdempotencyStatus.NO_ROOM_FOR_IDS));
        Payment first = payOnce(ALICE).orThrow();
        assertEquals(first, payOnce(ALICE).orThrow());
        assertEquals(30, cast.ledger().balance(BOB.id()));
    }

    private Answer<Payment> payOnce(Identity payer) {
        return RequestIds.submit(cast.harness.client(payer), "rent", new Money.Pay(BOB.id(), 30, ""))
                .join();
    }

    @Test
    void aCoinThatComesBackAsChangeKeepsItsTrailAndNoOldSpend() {
        CoinId coin = cast.answer(MINT, new Mint(2, 1, ALICE.id())).first();
        cast.done(ALICE, new Pay(ALICE.id(), 1));
        assertEquals(
                LedgerQueries.CoinCondition.EXCHANGED,
                cast.answer(BOB, new LedgerQueries.HoldersOf(List.of(coin)))
                        .get(0)
                        .condition());
        assertEquals(1, cast.answer(ALICE, new LedgerCommands.MergeCoins()));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, LedgerCommands.transfer(List.of(spend(1, 0, BOB))));
        cast.done(ALICE, new Pay(BOB.id(), 2));
        cast.refused(LedgerStatus.HOP_GONE_BY, ALICE, LedgerCommands.transfer(List.of(spend(1, 2, BOB))));
        Trail trail = cast.ledger().trail(coin).orElseThrow();
        assertEquals("", trail.reasonAgainst(coin, cast.ledger().roots()));
        assertEquals(
                List.of(HopKind.SENT, HopKind.CHANGED, HopKind.EXCHANGED, HopKind.MINTED),
                trail.steps().stream().map(step -> step.facts().kind()).toList());
    }

    @Test
    @Tag("full")
    void aShopPaysOutThousandsOfSmallPaymentsAtOnce() {
        takeAndPayOut(5_000);
    }

    @Test
    @Tag("nightly")
    void aShopPaysOutAMillionSmallPaymentsAtOnce() {
        takeAndPayOut(1_000_000);
    }

    private void takeAndPayOut(int payments) {
        int minted = payments / 1_000;
        ServiceHarness group = cast.harness;
        cast.done(MINT, new Mint(5_000, minted, ALICE.id()));
        List<ByteString> hundred = IntStream.range(0, 100)
                .mapToObj(i -> NamedRequest.payloadOf(new Pay(BOB.id(), 1L + i % 4)))
                .toList();
        for (int paid = 0; paid < payments; paid += hundred.size()) {
            group.executeTogether(ALICE, NamedRequest.TAG, hundred).forEach(Reply::orThrow);
        }
        Payment all = group.client(BOB).call(new Pay(CAROL.id(), payments * 5L / 2));
        assertTrue(all.coins() <= minted + CoinIndex.SMALL_COINS_MAX, all::toString);
        long coins = group.client(BOB).call(new LedgerQueries.NextSerial()).serial();
        assertTrue(coins < minted + 200, () -> coins + " coins were ever made");
    }

    @Test
    void aMillionCoinsOfDustNeitherHideALargeCoinNorSlowDownLaterPayments() {
        run(MINT, new Mint(1, 500_000, BOB.id()));
        run(MINT, new Mint(1, 500_000, BOB.id()));
        run(MINT, new Mint(5_000, 1, BOB.id()));
        assertEquals(3, run(BOB, new Pay(CAROL.id(), 4_500)).coins());
        run(CAROL, new Pay(ALICE.id(), 7));
        assertTrue(COMMAND_STEPS - pure.journal.work().stepsLeft() < 10_000, "a scan alone takes 31,250 steps");

        Pay large = new Pay(CAROL.id(), 10_000);
        assertTrue(assertThrows(RefusedException.class, () -> run(BOB, large))
                .reply()
                .explanation()
                .contains("MergeCoins"));
        assertTrue(run(BOB, new LedgerCommands.MergeCoins()) > 4_000);
        assertTrue(run(BOB, new LedgerCommands.MergeCoins()) > 4_000);
        assertEquals(10_000, run(BOB, large).amount());
    }

    @Test
    void aFloodOfDustDisplacesOnlyDustAndLeavesAGapInTheLines() {
        pure.journal.storage().limitTo(10L * PaymentBook.STORAGE_BYTES_PER_PAYMENT);
        run(MINT, new Mint(500, 1, ALICE.id()));
        run(ALICE, new Pay(BOB.id(), 30));
        IntStream.range(0, 99).forEach(i -> run(ALICE, new Pay(BOB.id(), 1)));
        assertEquals(
                List.of(1L, 93L, 94L, 95L, 96L, 97L, 98L, 99L, 100L),
                run(BOB, new StatementOf(BOB.id(), 0)).lines().stream()
                        .map(StatementLine::line)
                        .toList());
        assertEquals(10, run(ALICE, new StatementOf(ALICE.id(), 0)).lines().size());
    }
}
