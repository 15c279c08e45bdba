package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.EscrowPage;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOfAccount;
import org.kingcobra.mac.LedgerQueries.HopPage;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Money.Hold;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.Refund;
import org.kingcobra.mac.Money.Release;
import org.kingcobra.mac.Money.ReleasePart;

/** Carol is a client of the party Alice, and Eve of the party Bob. */
class BookkeepingTest {
    private static final Identity EVE = ServiceHarness.identity("eve");
    private static final Identity DESK = ServiceHarness.identity("desk");
    private static final Instant ONE_O_CLOCK = Instant.EPOCH.plus(HOUR);

    private final Cast cast = Cast.ofParties(CONFIGURATION);

    @BeforeEach
    void admitAndFund() {
        List.of(CAROL, DESK).forEach(new GroupAuthority(cast.harness.client(ALICE))::permit);
        cast.call(ALICE, new AssignRole(DESK.id(), Permit.Role.VIEWER));
        new GroupAuthority(cast.harness.client(BOB)).permit(EVE);
        cast.fund(CAROL, 1_000);
        cast.fund(EVE, 1_000);
    }

    @Test
    void theEventsThatAViewerReadsAreExactlyTheLinesOfItsPartysAccounts() throws InterruptedException {
        cast.done(CAROL, new Pay(EVE.id(), 300));
        cast.done(EVE, new Pay(CAROL.id(), 50));
        cast.done(CAROL, new Pay(CAROL.id(), 1));
        EscrowId escrow = cast.viaShop(CAROL, new Hold(EVE.id(), 20)).escrow();
        cast.viaShop(EVE, new ReleasePart(escrow, EVE.id(), 5));
        cast.viaShop(EVE, new Refund(escrow));
        cast.done(
                CAROL,
                new Retire(List.of(cast.ledger().holdings(CAROL.id()).get(0).id())));

        List<Posted> events;
        try (EventFollower<Posted> follower =
                EventFollower.ofAllSubjects(cast.harness.client(DESK), Ledger.NAME, Posted.class)) {
            events = follower.next().events().stream()
                    .map(event -> event.value())
                    .toList();
        }

        assertEquals(6, events.size());
        assertEquals(
                List.of(CAROL.id()),
                events.stream().map(Posted::account).distinct().toList());
        assertEquals(
                cast.call(DESK, new StatementOf(CAROL.id(), 0)).lines(),
                Lists.transform(events, each -> new StatementLine(each.line(), each.payment(), each.balance())));
    }

    @Test
    void aListCostsTheSameHoweverManyEntriesARivalHas() {
        cast.viaShop(CAROL, new Hold(ALICE.id(), 5, "room 7"));
        cast.harness.advance(HOUR);
        cast.repeat(EVE, 3 * LedgerQueries.PAGE_PAYMENTS, (call, i) -> {
            call.call(new Hold(BOB.id(), 1));
            call.call(new Pay(BOB.id(), 1));
        });
        cast.viaShop(CAROL, new Hold(ALICE.id(), 6));
        cast.done(CAROL, new Pay(EVE.id(), 7));

        for (Identity reader : List.of(CAROL, DESK, ALICE)) {
            EscrowPage escrows = cast.call(reader, new EscrowsOf(SHOP, 0));
            assertEquals(List.of(5L, 6L), Lists.transform(escrows.escrows(), EscrowState::value));
            assertEquals(escrows.escrows(), cast.call(reader, new EscrowsOfAccount(CAROL.id())));
            PaymentPage recent = cast.call(reader, new RecentPayments(Optional.empty(), 0));
            assertEquals(
                    List.of(7L, 1_000L),
                    recent.payments().stream()
                            .filter(payment -> payment.kind() != Payment.Kind.CHANGED)
                            .map(Payment::amount)
                            .toList());
            HopPage hops = cast.call(reader, new HopsAfter(0));
            assertEquals(recent.payments().size(), hops.hops().size());
            assertTrue(escrows.next().or(recent::next).or(hops::next).isEmpty());
        }
    }

    @Test
    void escrowsThatOthersOpenForAnAccountDoNotHideWhatHoldsItsMoney() {
        cast.repeat(EVE, LedgerQueries.PAGE_PAYMENTS + 1, (call, i) -> call.call(new Hold(CAROL.id(), 1)));
        EscrowId own = cast.done(CAROL, new OpenEscrow(EVE.id(), 9, HOUR.toNanos() / 1_000))
                .escrow();
        EscrowId held = cast.viaShop(CAROL, new Hold(EVE.id(), 5, "room 7")).escrow();

        assertEquals(
                List.of(
                        new EscrowState(
                                own, CAROL.id(), EVE.id(), 9, Optional.of(""), Optional.of(ONE_O_CLOCK), Asset.FIRST),
                        new EscrowState(
                                held, CAROL.id(), EVE.id(), 5, Optional.of("room 7"), Optional.empty(), Asset.FIRST)),
                cast.call(CAROL, new EscrowsOfAccount(CAROL.id())));
        Optional<EscrowId> lastOfPage = Optional.of(new EscrowId(SHOP, LedgerQueries.PAGE_PAYMENTS));
        assertEquals(
                1,
                cast.call(CAROL, new EscrowsOfAccount(CAROL.id(), LedgerQueries.Side.PAYEE, lastOfPage))
                        .size());
        cast.refused(CoreStatus.NOT_A_READER, EVE, new EscrowsOfAccount(CAROL.id()));

        cast.viaShop(EVE, new Release(held));
        cast.harness.advance(HOUR);
        assertEquals(List.of(), cast.call(CAROL, new EscrowsOfAccount(CAROL.id())));
    }

    @Test
    void aPeriodIsAnsweredOnlyOnceItHasEndedAndThenNeverChanges() {
        Query<?> closing = new BalanceAt(CAROL.id(), ONE_O_CLOCK);
        StatementOf period = new StatementOf(CAROL.id(), 0, Optional.empty(), Optional.of(ONE_O_CLOCK));
        cast.harness.advanceTo(ONE_O_CLOCK.minusNanos(1_000));
        for (Query<?> early : List.of(closing, period, new StatementOf(CAROL.id(), ONE_O_CLOCK))) {
            cast.refused(CoreStatus.TIME_NOT_REACHED, CAROL, early);
            cast.refusedViaShop(CoreStatus.TIME_NOT_REACHED, CAROL, early);
        }
        cast.done(CAROL, new Pay(EVE.id(), 1));
        cast.harness.advanceTo(ONE_O_CLOCK);
        Statement closed = cast.call(CAROL, period);

        cast.done(CAROL, new Pay(EVE.id(), 10));

        assertEquals(999L, cast.call(CAROL, closing));
        assertEquals(new Statement(closed.lines(), 2, 999, false), closed);
        assertEquals(closed, cast.call(CAROL, period));
    }

    @Test
    void aServiceReadsTheReferencesOfAnyAccountAndKnowsItsOwn() {
        cast.done(CAROL, new Pay(Money.account(SHOP), 30, "bill 3"));

        assertEquals(
                Optional.of("bill 3"),
                cast.viaShop(EVE, new StatementOf(CAROL.id(), 0))
                        .lines()
                        .get(1)
                        .payment()
                        .reference());
        assertEquals(
                Optional.of("bill 3"),
                cast.call(EVE, new Cast.ShopBooks()).lines().get(0).payment().reference());
        assertTrue(cast.harness
                .client(ALICE)
                .submit(new StatementOf(Money.account(SHOP), 0))
                .join()
                .explanation()
                .contains("use a query of the service"));
    }

    @Test
    @Tag("full")
    void aClientWaitsUntilAgreedTimeHasClosedThePeriod() {
        try (ReplicaGroup group = Replicas.embedded(4, Ledger.mount(CONFIGURATION));
                Client mint = group.client(MINT)) {
            mint.call(new MintAmount(100, mint.id()));
            BalanceAt soon = new BalanceAt(mint.id(), Instant.now().plusMillis(300));
            CompletableFuture<Answer<Long>> submitted = mint.submit(soon);

            assertEquals(100, mint.call(soon));
            mint.call(new Pay(BOB.id(), 1));

            assertEquals(100, submitted.join().orThrow());
            assertEquals(100, mint.call(soon));
            assertEquals(
                    99,
                    mint.receipt(new BalanceAt(mint.id(), Instant.now().plusMillis(100)))
                            .answer()
                            .orThrow());
            assertTrue(mint.submit(new BalanceAt(mint.id(), Instant.now().plus(HOUR)))
                    .join()
                    .is(CoreStatus.TIME_NOT_REACHED));
        }
    }
}
