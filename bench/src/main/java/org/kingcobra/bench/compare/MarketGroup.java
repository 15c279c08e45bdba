package org.kingcobra.bench.compare;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.ItemLoad;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.typed.RequestSchema;
import org.kingcobra.market.typed.TypedMarket;
import org.kingcobra.market.typed.Worker;

/** A group with the ledger and the market. Many threads share the buyer's client, and one seller returns the text of each order. */
final class MarketGroup implements MeasuredGroup {
    private static final long FUNDS = 1L << 40;
    private static final long PRICE = 5;

    record Text(String text) {}

    private static final RequestSchema<Text, Text> ECHO = RequestSchema.of(1, "echo", Text.class, Text.class);
    private static final Text ORDER = new Text("x".repeat(ItemLoad.ITEM_BYTES));

    private static final String QUEUE = "jobs";
    private static final ByteString ITEM = ByteString.copyFrom(new byte[ItemLoad.ITEM_BYTES]);
    /** As many as the broker has consumers. */
    private static final int HANDLERS = 8;

    private final TlsGroup group;
    private final Client buyer;
    private final Client seller;

    MarketGroup(GroupSpec spec, Path folder) {
        Identity mint = Identities.generate();
        group = new TlsGroup(
                spec,
                folder,
                Ledger.mount(LedgerConfiguration.defaults(mint.id(), FUNDS).withGrant(MarketService.TAG)),
                MarketService.mount(mint.id()));
        buyer = Clients.connect(group.config(), mint);
        seller = Clients.connect(group.config(), Identities.generate());
        buyer.call(new MintAmount(FUNDS, buyer.id()));
        TypedMarket selling = new TypedMarket(seller);
        selling.define(ECHO).join().orThrow();
        var unusedAsItEndsWithItsClient = selling.serve(ECHO, PRICE, Duration.ofMinutes(1), order -> order)
                .join()
                .orThrow();
    }

    @Override
    public Load load(Traffic traffic, int threads) {
        TypedMarket buying = new TypedMarket(buyer);
        return switch (traffic) {
            case PAYMENTS -> new ClosedLoop(threads, thread -> buyer.call(new Money.Pay(seller.id(), PRICE)));
            case PAID_REQUESTS ->
                new ClosedLoop(
                        threads, thread -> buying.buy(ECHO, ORDER, PRICE).join().orThrow());
            case ITEMS -> items(threads);
            default -> throw new IllegalArgumentException("expected the traffic of a market, got " + traffic);
        };
    }

    /** The buyer fills a queue, and the seller's worker empties it. */
    private Load items(int producers) {
        buyer.call(new CreateQueue(QUEUE));
        LongAdder consumed = new LongAdder();
        var unusedAsItEndsWithItsClient = Worker.start(seller, QUEUE, HANDLERS, item -> consumed.increment());
        return new ItemLoad(producers, producer -> buyer.call(new Enqueue(QUEUE, ITEM)), consumed::sum);
    }

    @Override
    public void close() {
        buyer.close();
        seller.close();
        group.close();
    }
}
