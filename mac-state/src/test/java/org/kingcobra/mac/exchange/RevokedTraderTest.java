package org.kingcobra.mac.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.exchange.ExchangeRequests.ListStock;
import org.kingcobra.mac.exchange.ExchangeRequests.OrdersOf;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;

class RevokedTraderTest {
    @Test
    void theOrderOfARevokedKeyBlocksNoOther() {
        ClientId owner = ServiceHarness.identity("acme").id();
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "delta"),
                2,
                Ledger.mount(LedgerConfiguration.defaults(owner, 1_000)),
                StockExchange.mount(owner));
        group.advance(Duration.ofSeconds(1));
        Client acme = group.client("acme");
        Client delta = group.client("delta");
        Client eve = group.client("eve");
        new GroupAuthority(delta).permit(ServiceHarness.identity("eve"));
        List.of(delta, eve).forEach(trader -> acme.call(new LedgerCommands.Mint(10, 1, trader.id())));
        list(acme);
        acme.call(order(Side.SELL, 2, 50));
        eve.call(order(Side.BUY, 2, 1));
        eve.call(order(Side.SELL, 1, 1));
        new GroupAuthority(delta).revoke(eve.id());

        delta.call(order(Side.BUY, 2, 2));

        assertEquals(6, group.service(LedgerService.class).balance(owner));
    }

    @Test
    void freeingTheStorageOfAFormerPartyLeavesItsOrdersToExpire() {
        ClientId owner = ServiceHarness.identity("acme").id();
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "bank", "delta"),
                2,
                Ledger.mount(LedgerConfiguration.defaults(owner, 1_000)),
                StockExchange.mount(owner));
        group.advance(Duration.ofSeconds(1));
        Client acme = group.client("acme");
        Client delta = group.client("delta");
        acme.call(new LedgerCommands.Mint(10, 1, delta.id()));
        list(acme);
        delta.call(order(Side.BUY, 2, 5));
        decide(group, authority -> authority.expel("delta", OptionalInt.empty(), /* mayLowerF= */ false));

        decide(group, authority -> authority.freeStorage("delta", StockExchange.NAME, "book"));
        group.advance(Duration.ofSeconds(5));

        assertEquals(1, acme.call(new OrdersOf("A", Side.BUY, 0)).size());
        group.advance(Duration.ofDays(7));
        assertEquals(0, group.service(LedgerService.class).supply().escrowed());
    }

    private static void list(Client issuer) {
        issuer.call(new LedgerCommands.DefineAsset("A", issuer.id()));
        issuer.call(new LedgerCommands.MintAmount(100, issuer.id()).in("A"));
        issuer.call(new ListStock(new Stock("A", 1, 1)));
    }

    private static void decide(ServiceHarness group, Consumer<GroupAuthority> change) {
        assertThrows(MoreApprovalsNeededException.class, () -> change.accept(new GroupAuthority(group.client("acme"))));
        change.accept(new GroupAuthority(group.client("bank")));
    }

    private static PlaceOrder order(Side side, long price, long quantity) {
        return new PlaceOrder("A", side, price, quantity, Validity.GOOD_TILL_CANCELED);
    }
}
