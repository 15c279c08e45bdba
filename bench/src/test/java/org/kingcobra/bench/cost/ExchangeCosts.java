package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.util.Collections;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.exchange.ExchangeRequests.ListStock;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.Validity;
import org.kingcobra.mac.exchange.Stock;
import org.kingcobra.mac.exchange.StockExchange;

/** The stock exchange's rows. Eve holds all shares. */
public final class ExchangeCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int TICKS = 4_096;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "exchange",
                    Ledger.mount(LedgerConfiguration.defaults(EVE.id(), 1L << 40)),
                    StockExchange.mount(EVE.id()))
            .add("sell, each refused", replica -> {
                open(replica);
                replica.execute(EVE, new MintAmount(1, EVE.id())).orThrow();
                replica.execute(EVE, NamedRequest.TAG, order(true, 1)).orThrow();
                return Asked.often(BOB, NamedRequest.TAG, order(false, 1));
            })
            .add("sell into the largest bid", replica -> {
                open(replica);
                replica.execute(BOB, NamedRequest.TAG, order(true, TICKS)).orThrow();
                return new Asked(EVE, NamedRequest.TAG, Collections.nCopies(256, order(false, 1)));
            })
            .add("buy, undone at the last match", replica -> {
                open(replica);
                int matches = StockExchange.MATCHES_MAX;
                replica.executeTogether(EVE, NamedRequest.TAG, Collections.nCopies(matches, order(false, 1)))
                        .forEach(Reply::orThrow);
                replica.execute(BOB, new Money.Pay(EVE.id(), TICKS - matches + 1L))
                        .orThrow();
                return new Asked(BOB, NamedRequest.TAG, Collections.nCopies(256, order(true, matches)));
            });

    private ExchangeCosts() {}

    private static void open(ServiceHarness replica) {
        replica.advanceTo(1_000_000);
        replica.execute(EVE, new MintAmount(TICKS, BOB.id())).orThrow();
        replica.execute(EVE, new DefineAsset("KC", EVE.id())).orThrow();
        replica.execute(EVE, new MintAmount(TICKS, EVE.id()).in("KC")).orThrow();
        replica.execute(EVE, new ListStock(new Stock("KC", 1, 1))).orThrow();
    }

    private static ByteString order(boolean buys, int quantity) {
        return NamedRequest.payloadOf(
                new PlaceOrder("KC", buys ? Side.BUY : Side.SELL, 1, quantity, Validity.GOOD_TILL_CANCELED));
    }
}
