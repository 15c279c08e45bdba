package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.mac.exchange.wire.ExchangeCommand;
import org.kingcobra.mac.exchange.wire.PlaceOrder;
import org.kingcobra.mac.exchange.wire.StockEntry;

/** The stock exchange's rows. Eve holds all shares. */
public final class ExchangeCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int TICKS = StockExchange.ORDER_TICKS_MAX;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "exchange",
                    Ledger.mount(LedgerConfiguration.usual(EVE.id(), 1L << 40)),
                    StockExchange.mount(EVE.id()))
            .add("sell, each refused", replica -> {
                open(replica);
                return Asked.often(BOB, StockExchange.TAG, order(false, 1));
            })
            .add("sell into the largest bid", replica -> {
                open(replica);
                replica.execute(BOB, StockExchange.TAG, order(true, TICKS)).orThrow();
                return new Asked(EVE, StockExchange.TAG, Collections.nCopies(256, order(false, 1)));
            })
            .add("buy, undone at the last match", replica -> {
                open(replica);
                int matches = StockExchange.MATCHES_MAX;
                replica.executeTogether(EVE, StockExchange.TAG, Collections.nCopies(matches, order(false, 1)))
                        .forEach(Reply::orThrow);
                replica.execute(
                                BOB,
                                Ledger.TAG,
                                LedgerCommands.transfer(List.of(new Spend(new CoinId(matches), 0, EVE.id()))))
                        .orThrow();
                return new Asked(BOB, StockExchange.TAG, Collections.nCopies(256, order(true, matches)));
            });

    private ExchangeCosts() {}

    private static void open(ServiceHarness replica) {
        replica.advanceTo(1_000_000);
        replica.execute(EVE, Ledger.TAG, LedgerCommands.mint(1, TICKS, BOB.id()))
                .orThrow();
        StockEntry.Builder stock = StockEntry.newBuilder()
                .setSymbol("KC")
                .setIssuer(EVE.id().key())
                .setShares(TICKS)
                .setTick(1)
                .setPrice(1);
        replica.execute(
                        EVE,
                        StockExchange.TAG,
                        ExchangeCommand.newBuilder().setList(stock).build().toByteString())
                .orThrow();
    }

    private static ByteString order(boolean buys, int quantity) {
        PlaceOrder.Builder order = PlaceOrder.newBuilder()
                .setSymbol("KC")
                .setBuys(buys)
                .setPrice(1)
                .setQuantity(quantity);
        LongStream.rangeClosed(1, buys ? quantity : 0).forEach(order::addCoins);
        return ExchangeCommand.newBuilder().setPlace(order).build().toByteString();
    }
}
