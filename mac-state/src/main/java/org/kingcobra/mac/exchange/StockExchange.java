package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.common.math.LongMath;
import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowRefunded;
import org.kingcobra.mac.EscrowReleased;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.TimeInForce;
import org.kingcobra.mac.exchange.OrderBook.Placement;
import org.kingcobra.mac.exchange.wire.ExchangeCommand;
import org.kingcobra.mac.exchange.wire.ExchangeQuery;
import org.kingcobra.mac.exchange.wire.OrderPage;
import org.kingcobra.mac.exchange.wire.PlaceOrder;

/**
 * An {@link OrderBook} as a replicated service above the {@link Ledger}. Time priority is the order of the log.
 * Shares and coins change hands in the same command. Use it through {@link ExchangeClient}.
 */
public final class StockExchange implements Service {
    public static final int TAG = 6;
    public static final String NAME = "exchange";
    public static final int STOCKS_MAX = 1_024;
    /** The most that price times quantity may be, because an escrow holds this many coins. */
    public static final int ORDER_TICKS_MAX = 4_096;
    /** An order meets at most this many resting orders. A remainder that still crosses is cancelled. */
    public static final int MATCHES_MAX = 128;

    public static final int PAGE_ORDERS = 256;
    /** 4,096 resting orders, 128 for each owner. An order lasts 7 days, and is safe from equal stakes for an hour. */
    public static final Leases.Terms USUAL_TERMS = new Leases.Terms(4_096, 128, 7 * 86_400_000_000L, 3_600_000_000L);

    static final String TRADES_TOPIC = "exchange/trades/";
    static final String CANCELLATIONS_TOPIC = "exchange/cancellations";
    private static final int COMMAND_STEPS = 512;
    private static final int LISTED_ORDER_STEPS = 32;

    private final ClientId authority;
    private final int ordersMax;
    private final WorkMeter work;
    private final ReplicatedMap<String, Stock> stocks;
    private final ReplicatedCell<Long> lastOrderId;
    private final OrderBook book;
    private final ClearingHouse clearing;

    private StockExchange(StateSpace space, ClientId authority, Leases.Terms terms) {
        this.authority = authority;
        ordersMax = terms.places();
        work = space.work();
        stocks = space.map("stocks", Codec.STRING, Stock.CODEC);
        lastOrderId = space.cell("last-order", Codec.LONG, 0L);
        book = new OrderBook(space);
        clearing = new ClearingHouse(space, book, terms);
    }

    /** An exchange with the {@link #USUAL_TERMS}, on which only the authority lists stocks. */
    public static Mount mount(ClientId authority) {
        return mount(authority, USUAL_TERMS);
    }

    /** With other terms for resting orders. An order lasts for the idle period, at most as long as a ledger's escrow. */
    public static Mount mount(ClientId authority, Leases.Terms terms) {
        return new Mount(TAG, NAME, space -> new StockExchange(space, authority, terms));
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        work.spend(COMMAND_STEPS + 2L * command.payload().size());
        try {
            ExchangeCommand wire = ExchangeCommand.parseFrom(command.payload());
            return switch (wire.getCommandCase()) {
                case LIST -> list(Stock.of(wire.getList()), command.client(), context.service(Ledger.class));
                case PLACE -> place(wire.getPlace(), command, context);
                case CANCEL -> cancel(wire.getCancel(), command.client(), context);
                case COMMAND_NOT_SET -> Reply.malformed("expected list, place or cancel");
            };
        } catch (InvalidProtocolBufferException e) {
            return Reply.malformed("expected an ExchangeCommand");
        } catch (IllegalArgumentException e) {
            return Reply.malformed(String.valueOf(e.getMessage()));
        }
    }

    private Reply list(Stock stock, ClientId sender, Ledger ledger) {
        if (!sender.equals(authority)) {
            return Reply.refused(ExchangeStatus.ONLY_THE_AUTHORITY_LISTS);
        }
        if (stocks.contains(stock.symbol())) {
            return Reply.refused(ExchangeStatus.STOCK_ALREADY_LISTED);
        }
        if (!ledger.configuration().denominations().contains(stock.tick())) {
            return Reply.refused(ExchangeStatus.TICK_IS_NO_DENOMINATION);
        }
        if (stocks.size() >= STOCKS_MAX) {
            return Reply.refused(ExchangeStatus.TOO_MANY_STOCKS);
        }
        stocks.put(stock.symbol(), stock);
        clearing.addShares(stock.symbol(), stock.issuer(), stock.shares());
        return Reply.DONE;
    }

    private Reply place(PlaceOrder wire, Ordered command, Context context) {
        LimitOrder order = new LimitOrder(
                lastOrderId.get() + 1,
                command.client(),
                wire.getSymbol(),
                Side.of(wire.getBuys()),
                wire.getPrice(),
                wire.getQuantity());
        long ticks = LongMath.saturatedMultiply(order.price(), order.quantity());
        checkArgument(
                ticks <= ORDER_TICKS_MAX,
                "expected an order of at most %s ticks, got %s; split it",
                ORDER_TICKS_MAX,
                ticks);
        Stock stock = stocks.get(order.symbol()).orElse(null);
        if (stock == null) {
            return Reply.refused(ExchangeStatus.STOCK_UNKNOWN);
        }
        if (command.agreedTimeMicros() == 0) {
            return Reply.refused(ExchangeStatus.EXCHANGE_HAS_NO_TIME_YET);
        }
        Ledger ledger = context.service(Ledger.class);
        long coins = order.buys() ? ticks : 0;
        if (wire.getCoinsCount() != coins
                || wire.getCoinsList().stream().anyMatch(coin -> ledger.value(new CoinId(coin)) != stock.tick())) {
            return Reply.refused(
                    ExchangeStatus.COINS_DO_NOT_FIT_THE_ORDER,
                    "expected " + coins + " coins worth " + stock.tick() + " each");
        }
        if (!order.buys() && clearing.shares(order.symbol(), order.owner()) < order.quantity()) {
            return Reply.refused(ExchangeStatus.TOO_FEW_SHARES);
        }
        lastOrderId.set(order.id());
        Answer<Placement> answer = clearing
                .new Taker(order, ImmutableLongArray.copyOf(wire.getCoinsList()), command, context)
                .place(wire.getImmediateOrCancel() ? TimeInForce.IMMEDIATE_OR_CANCEL : TimeInForce.GOOD_TILL_CANCELLED);
        if (!answer.isDone()) {
            return Reply.refused(answer.status());
        }
        Placement placement = answer.orThrow();
        ByteString result = Placement.CODEC.encode(placement);
        if (!placement.fills().isEmpty()) {
            stocks.put(
                    stock.symbol(),
                    stock.withPrice(
                            placement.fills().get(placement.fills().size() - 1).price()));
            context.publish(TRADES_TOPIC + stock.symbol(), result);
        }
        return Reply.done(result);
    }

    private Reply cancel(long id, ClientId sender, Context context) {
        if (!clearing.isOwner(id, sender)) {
            return Reply.refused(ExchangeStatus.ORDER_UNKNOWN);
        }
        clearing.cancel(id, "cancelled", context);
        return Reply.DONE;
    }

    @Override
    public Reply read(ByteString query) {
        work.spend(COMMAND_STEPS + 2L * query.size());
        try {
            ExchangeQuery wire = ExchangeQuery.parseFrom(query);
            return stocks.get(wire.getSymbol())
                    .map(stock -> Reply.done(answer(stock, wire)))
                    .orElse(Reply.refused(ExchangeStatus.STOCK_UNKNOWN));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Reply.malformed("expected an ExchangeQuery with a key of 32 bytes or a skip of at least 0");
        }
    }

    private ByteString answer(Stock stock, ExchangeQuery query) {
        return switch (query.getQueryCase()) {
            case QUERY_NOT_SET -> Stock.CODEC.encode(stock);
            case SHARES_OF -> Codec.LONG.encode(clearing.shares(stock.symbol(), new ClientId(query.getSharesOf())));
            case ORDERS -> {
                int skip = Math.min(query.getOrders().getSkip(), ordersMax);
                work.spend(2L * skip + LISTED_ORDER_STEPS * PAGE_ORDERS);
                Iterable<LimitOrder> side =
                        book.orders(stock.symbol(), Side.of(query.getOrders().getBuys()));
                OrderPage.Builder page = OrderPage.newBuilder();
                Iterables.limit(Iterables.skip(side, skip), PAGE_ORDERS)
                        .forEach(order -> page.addOrders(order.toWire()));
                yield page.build().toByteString();
            }
        };
    }

    /** Keeps a bidder from ending the escrow of a resting bid through the ledger. */
    @Override
    public Reply on(DomainEvent event, Ordered cause, Context context) {
        boolean endsABid = (event instanceof EscrowReleased release
                        && release.id().issuer() == TAG)
                || (event instanceof EscrowRefunded refund && refund.id().issuer() == TAG && !refund.atDeadline());
        return endsABid ? Reply.refused(ExchangeStatus.ESCROW_BACKS_AN_ORDER) : Reply.DONE;
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        clearing.expire(cause.agreedTimeMicros(), context);
    }
}
