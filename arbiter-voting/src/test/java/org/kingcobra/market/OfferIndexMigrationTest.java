package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Asset;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.WithdrawOffer;

/** The catalog runs here as an ordinary service, whose version 1 stores an offer as release 1 did: without its party and its index. */
class OfferIndexMigrationTest {
    private static final TypeId GOODS = new TypeId(1);
    private static final int CROWD = 3 * MarketLimits.SKIPPED_OFFERS;

    /** Answers with the price of the chosen offer. */
    record Choose(List<ClientId> failedSellers) implements Command<Long> {}

    record IsIndexed() implements Query<Boolean> {}

    record CountShelves() implements Query<Integer> {}

    private final ServiceHarness group = ServiceHarness.ofParties(
            List.of("ann", "bob", "eve"),
            2,
            Services.mount(MarketService.TAG, MarketService.NAME, OfferIndexMigrationTest::declare));
    private final Client buyer = group.client("bob");

    private static OfferCatalog declare(Definition service) {
        OfferCatalog catalog = new OfferCatalog(service, Asset.FIRST, (_, _) -> false);
        SellerSelector selector =
                new SellerSelector(service, new RequestStore(service, new ReadAccess(ClientId.AUTHORITY)), catalog);
        service.command(Choose.class, (choose, call) -> {
            PurchaseOrder order = new PurchaseOrder(
                    MessageId.assigned(1),
                    GOODS,
                    Optional.empty(),
                    100,
                    List.of(),
                    0,
                    ByteString.EMPTY,
                    Optional.empty());
            List<ClientId> tried =
                    choose.failedSellers.stream().map(selector::account).toList();
            return selector.choose(call.client(), order, tried, call).price();
        });
        service.query(IsIndexed.class, query -> catalog.shelves().isReady());
        service.query(CountShelves.class, query -> catalog.shelves().of(GOODS).size());
        return catalog;
    }

    private Client seller(String party, String name, long price) {
        new GroupAuthority(group.client(party)).permit(ServiceHarness.identity(name));
        Client seller = group.client(name);
        seller.call(new RegisterOffer(GOODS, "goods", price, 0, Optional.empty()));
        return seller;
    }

    @Test
    void oldOffersAreFoundWhileTheIndexIsBuiltAndThenMoveToTheShelvesOfTheirParties() {
        group.switchTo(MarketService.TAG, 1);
        buyer.call(new DefineType(GOODS, "goods", Optional.empty()));
        for (int i = 0; i < CROWD; i++) {
            seller("eve", "eve " + i, 2);
        }
        Client cheapest = seller("eve", "cheapest", 1);
        seller("ann", "honest", 10);
        Choose first = new Choose(List.of());
        Choose second = new Choose(List.of(cheapest.id()));

        group.upgrade();
        assertFalse(buyer.call(new IsIndexed()));
        assertEquals(List.of(1L, 10L), List.of(buyer.call(first), buyer.call(second)));
        cheapest.call(new WithdrawOffer(GOODS));

        group.advance(Duration.ofSeconds(1));
        assertTrue(buyer.call(new IsIndexed()));
        assertEquals(1, buyer.call(new CountShelves()));
        assertEquals(List.of(2L, 10L), List.of(buyer.call(first), buyer.call(second)));

        group.advance(Duration.ofSeconds(1));
        assertEquals(2, buyer.call(new CountShelves()));
        assertEquals(List.of(2L, 10L), List.of(buyer.call(first), buyer.call(second)));
    }
}
