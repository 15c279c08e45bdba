package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.SHOP;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.exchange.ExchangeRequests.OrdersOf;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;

/** Carol and Dan are clients of the party Alice, and Eve of the party Bob. The mint is a third party, and reads the accounts of its asset. */
class PrivacyTest {
    private static final Identity DAN = ServiceHarness.identity("dan");
    private static final Identity EVE = ServiceHarness.identity("eve");
    private static final List<Identity> OUTSIDERS = List.of(DAN, EVE, BOB);

    private final Cast cast = Cast.ofParties(CONFIGURATION);

    @BeforeEach
    void payCarol() {
        List.of(CAROL, DAN).forEach(new GroupAuthority(cast.harness.client(ALICE))::permit);
        new GroupAuthority(cast.harness.client(BOB)).permit(EVE);
        cast.fund(ALICE, 987);
        cast.done(ALICE, new Pay(CAROL.id(), 987));
    }

    @Test
    void anAccountIsVisibleOnlyToItsHolderItsPartyItsIssuerAndServices() {
        CoinId coin = new CoinId(1);
        for (Query<?> query : List.<Query<?>>of(
                new BalancesOf(List.of(CAROL.id())),
                new BalanceAt(CAROL.id(), Instant.EPOCH),
                new StatementOf(CAROL.id(), 0),
                new RecentPayments(Optional.of(CAROL.id()), 0),
                new PaymentOf(2),
                new HoldingsOf(CAROL.id()),
                new HoldersOf(List.of(coin)),
                new TrailOf(coin, 0),
                new TrailOf(coin, 2))) {
            cast.call(CAROL, query);
            cast.call(ALICE, query);
            cast.viaShop(EVE, query);
            OUTSIDERS.forEach(reader -> cast.refused(CoreStatus.NOT_A_READER, reader, query));
            assertTrue(cast.harness.execute(EVE, query).is(CoreStatus.NOT_A_READER));
        }
    }

    @Test
    void aGroupWithoutPartiesIsPrivateToo() {
        Cast.withThreeCoins().refused(CoreStatus.NOT_A_READER, BOB, new BalancesOf(List.of(BOB.id(), ALICE.id())));
    }

    @Test
    void listsOfAllAccountsOmitTheOthers() {
        cast.harness.advance(HOUR);
        cast.viaShop(CAROL, new Money.Hold(ALICE.id(), 1));
        cast.done(
                CAROL,
                new Retire(List.of(cast.ledger().holdings(CAROL.id()).get(0).id())));
        cast.list("A", CAROL.id(), 100);
        cast.done(CAROL, new PlaceOrder("A", Side.SELL, 1, 1, Validity.GOOD_TILL_CANCELED));
        for (Query<?> query : List.<Query<?>>of(
                new RecentPayments(Optional.empty(), 0),
                new HopsAfter(0),
                new EscrowsOf(SHOP, 0),
                new OrdersOf("A", Side.SELL, 0))) {
            assertTrue(cast.call(ALICE, query).toString().contains(CAROL.id().toString()));
            OUTSIDERS.forEach(reader -> assertFalse(
                    cast.call(reader, query).toString().contains(CAROL.id().toString())));
        }
    }

    @Test
    void aTrailShowsThePayeeNeitherEarlierHoldersNorThePayersCoins() {
        cast.done(CAROL, new Pay(EVE.id(), 7));
        TrailOf query = new TrailOf(new CoinId(2), 0);

        Trail trail = cast.call(EVE, query);

        assertEquals("", trail.reasonAgainst(cast.viaShop(EVE, query).head()));
        assertEquals(List.of(EVE.id()), trail.holders());
        assertFalse(trail.isComplete());
        Hop hop = trail.hops().get(0);
        assertTrue(hop.sources().isEmpty() && hop.change().isEmpty());
        assertEquals(List.of(hop), cast.call(EVE, new HopsAfter(0)).hops());
        Optional<Coin> invented = Optional.of(new Coin(9, 0, 9));
        assertThrows(
                IllegalArgumentException.class,
                () -> new Hop(
                        hop.payment(), hop.sequence(), List.of(), hop.paid(), invented, hop.salt(), hop.concealed()));
    }

    @Test
    void aRefusalStatesABalanceOnlyToItsHolder() {
        cast.done(MINT, new Money.Grant(SHOP, true));
        for (Request<?> request : List.<Request<?>>of(
                new Money.PayFor(CAROL.id(), new Pay(EVE.id(), 1_000)),
                new Money.HoldFor(CAROL.id(), new Money.Hold(EVE.id(), 1_000)))) {
            Cast.Run tooMuch = cast.script(call -> call.call(request));
            assertTrue(cast.harness
                    .client(CAROL)
                    .submit(tooMuch)
                    .join()
                    .explanation()
                    .contains("987"));
            assertFalse(cast.harness
                    .client(EVE)
                    .submit(tooMuch)
                    .join()
                    .explanation()
                    .contains("987"));
        }
    }

    @Test
    void onlyThePayeeAndItsPartyHearOfAPayment() {
        List<Identity> hearers = new ArrayList<>();
        for (Identity reader : List.of(CAROL, ALICE, DAN, EVE, BOB, MINT)) {
            cast.harness
                    .client(reader)
                    .on(Received.class, LedgerEvents.Posted.subject(CAROL.id()), event -> hearers.add(reader));
        }
        cast.fund(CAROL, 1);
        assertEquals(List.of(CAROL, ALICE), hearers);
    }

    @Test
    void theConcealedHashDependsOnEarlierSignaturesThatThePayeeHasNotSeen() {
        List<Hop> views = new ArrayList<>();
        for (String unseen : List.of("one", "other")) {
            Cast world = Cast.withThreeCoins();
            world.done(ALICE, new Pay(MINT.id(), 1, unseen));
            world.done(BOB, new Pay(CAROL.id(), 7));
            views.addAll(world.call(CAROL, new HopsAfter(0)).hops());
        }
        assertEquals(views.get(0).payment(), views.get(1).payment());
        assertNotEquals(views.get(0).concealed(), views.get(1).concealed());
    }
}
