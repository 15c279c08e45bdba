package org.kingcobra.mac.exchange;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.TimeInForce;
import org.kingcobra.mac.exchange.OrderBook.Placement;
import org.kingcobra.mac.exchange.wire.ExchangeCommand;
import org.kingcobra.mac.exchange.wire.ExchangeQuery;
import org.kingcobra.mac.exchange.wire.OrderPage;
import org.kingcobra.mac.exchange.wire.OrderRemoval;
import org.kingcobra.mac.exchange.wire.OrdersQuery;
import org.kingcobra.mac.exchange.wire.PlaceOrder;

/**
 * One identity's access to the {@link StockExchange}. Futures complete as {@link Client#submit} says. After an
 * indeterminate outcome, use {@link Client#retry}: a second call places a second order. Prices are in ticks.
 */
public final class ExchangeClient {
    /**
     * The untraded part of a resting order left the book.
     *
     * @param reason "cancelled", "expired", "self-trade", "displaced", or the ledger's status for coins that cannot move
     */
    public record Cancellation(LimitOrder remainder, String reason) {}

    private interface Parser<T> {
        T parse(ByteString bytes) throws InvalidProtocolBufferException, MalformedStateException;
    }

    private final Client client;

    public ExchangeClient(Client client) {
        this.client = client;
    }

    /** Lists a stock. Only the authority may. */
    public CompletableFuture<Answer<Done>> list(Stock stock) {
        return submit(ExchangeCommand.newBuilder().setList(stock.toWire()), bytes -> Done.DONE);
    }

    /** Bids with price times quantity coins of one tick each. They pay in list order; unneeded ones stay free. */
    public CompletableFuture<Answer<Placement>> buy(
            String symbol, long price, long quantity, List<CoinId> coins, TimeInForce timeInForce) {
        return place(
                order(symbol, price, quantity).setBuys(true).addAllCoins(Lists.transform(coins, CoinId::serial)),
                timeInForce);
    }

    public CompletableFuture<Answer<Placement>> sell(
            String symbol, long price, long quantity, TimeInForce timeInForce) {
        return place(order(symbol, price, quantity), timeInForce);
    }

    public CompletableFuture<Answer<Done>> cancel(long orderId) {
        return submit(ExchangeCommand.newBuilder().setCancel(orderId), bytes -> Done.DONE);
    }

    public CompletableFuture<Answer<Stock>> stock(String symbol) {
        return read(about(symbol), Stock.CODEC::decode);
    }

    /** An owner's shares outside open orders. */
    public CompletableFuture<Answer<Long>> shares(String symbol, ClientId owner) {
        return read(about(symbol).setSharesOf(owner.key()), Codec.LONG::decode);
    }

    /** Up to {@link StockExchange#PAGE_ORDERS} resting orders, best first, after the first {@code skip}. */
    public CompletableFuture<Answer<List<LimitOrder>>> orders(String symbol, Side side, int skip) {
        return read(
                about(symbol)
                        .setOrders(OrdersQuery.newBuilder()
                                .setBuys(side == Side.BUY)
                                .setSkip(skip)),
                bytes -> OrderPage.parseFrom(bytes).getOrdersList().stream()
                        .map(LimitOrder::of)
                        .toList());
    }

    /** Subscribes to every order that trades in a stock. */
    public Client.Subscription onTrades(String symbol, Consumer<Placement> listener) {
        return client.subscribe(
                StockExchange.TRADES_TOPIC + symbol,
                event -> listener.accept(parse(Placement.CODEC::decode, event.payload())));
    }

    /** Subscribes to the cancellations of all owners. */
    public Client.Subscription onCancellations(Consumer<Cancellation> listener) {
        return client.subscribe(StockExchange.CANCELLATIONS_TOPIC, event -> {
            OrderRemoval removal = parse(OrderRemoval::parseFrom, event.payload());
            listener.accept(new Cancellation(LimitOrder.of(removal.getOrder()), removal.getReason()));
        });
    }

    private static PlaceOrder.Builder order(String symbol, long price, long quantity) {
        return PlaceOrder.newBuilder().setSymbol(symbol).setPrice(price).setQuantity(quantity);
    }

    private static ExchangeQuery.Builder about(String symbol) {
        return ExchangeQuery.newBuilder().setSymbol(symbol);
    }

    private CompletableFuture<Answer<Placement>> place(PlaceOrder.Builder order, TimeInForce timeInForce) {
        order.setImmediateOrCancel(timeInForce == TimeInForce.IMMEDIATE_OR_CANCEL);
        return submit(ExchangeCommand.newBuilder().setPlace(order), Placement.CODEC::decode);
    }

    private <T> CompletableFuture<Answer<T>> submit(ExchangeCommand.Builder command, Parser<T> parser) {
        return client.submit(StockExchange.TAG, command.build().toByteString())
                .thenApply(reply -> answer(reply, parser));
    }

    private <T> CompletableFuture<Answer<T>> read(ExchangeQuery.Builder query, Parser<T> parser) {
        return client.submitRead(StockExchange.TAG, query.build().toByteString())
                .thenApply(reply -> answer(reply, parser));
    }

    private static <T> Answer<T> answer(Reply reply, Parser<T> parser) {
        return reply.isDone()
                ? Answer.done(parse(parser, reply.result()))
                : Answer.refused(Statuses.of(reply), reply.text());
    }

    private static <T> T parse(Parser<T> parser, ByteString bytes) {
        try {
            return parser.parse(bytes);
        } catch (InvalidProtocolBufferException | MalformedStateException e) {
            throw new IllegalStateException("expected an answer of this version of the exchange", e);
        }
    }
}
