package org.kingcobra.mac.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.exchange.ExchangeRequests.CancelOrder;
import org.kingcobra.mac.exchange.ExchangeRequests.ListStock;
import org.kingcobra.mac.exchange.ExchangeRequests.OrdersAfter;
import org.kingcobra.mac.exchange.ExchangeRequests.OrdersOf;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;

class DeepBookTest {
    private static final int ORDERS = StockExchange.PAGE_ORDERS + 3;

    @Test
    void theOrdersOfAPermittedClientTakeNoPlacesAndStillTradeAndExpire() {
        ClientId owner = ServiceHarness.identity("acme").id();
        LeasedMap.Terms few = new LeasedMap.Terms(8, 2, Duration.ofDays(7).toNanos() / 1_000, 0);
        ServiceHarness group = ServiceHarness.ofParties(
                List.of("acme", "delta"),
                2,
                Ledger.mount(LedgerConfiguration.defaults(owner, 1_000_000)),
                StockExchange.mount(owner, few));
        group.advance(Duration.ofSeconds(1));
        Client acme = group.client("acme");
        Client delta = group.client("delta");
        acme.call(new LedgerCommands.MintAmount(100_000, delta.id()));
        acme.call(new LedgerCommands.DefineAsset("A", owner));
        acme.call(new LedgerCommands.MintAmount(100, owner).in("A"));
        acme.call(new ListStock(new Stock("A", 1, 1)));

        for (int price = 1; price <= ORDERS; price++) {
            delta.call(new PlaceOrder("A", Side.BUY, price, 1, Validity.GOOD_TILL_CANCELED));
        }

        LimitOrder last = acme.call(new OrdersOf("A", Side.BUY, 0)).getLast();
        delta.call(new CancelOrder(last.id()));
        List<LimitOrder> rest = acme.call(new OrdersAfter(last));
        assertEquals(List.of(3L, 2L, 1L), rest.stream().map(LimitOrder::price).toList());
        assertEquals(LimitOrder.ANONYMOUS, rest.get(0).owner());
        acme.call(new PlaceOrder("A", Side.SELL, 1, 1, Validity.IMMEDIATE_OR_CANCEL));
        assertEquals(ORDERS, group.service(LedgerService.class).balance(owner));
        group.advance(Duration.ofDays(7));
        assertEquals(List.of(), acme.call(new OrdersOf("A", Side.BUY, 0)));
        assertEquals(0, group.service(LedgerService.class).supply().escrowed());
    }
}
