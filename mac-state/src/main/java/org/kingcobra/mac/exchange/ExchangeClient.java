package org.kingcobra.mac.exchange;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.exchange.ExchangeRequests.CancelOrder;
import org.kingcobra.mac.exchange.ExchangeRequests.Cancellation;
import org.kingcobra.mac.exchange.ExchangeRequests.ListStock;
import org.kingcobra.mac.exchange.ExchangeRequests.OrdersOf;
import org.kingcobra.mac.exchange.ExchangeRequests.PlaceOrder;
import org.kingcobra.mac.exchange.ExchangeRequests.SharesOf;
import org.kingcobra.mac.exchange.ExchangeRequests.StockOf;
import org.kingcobra.mac.exchange.LimitOrder.Side;
import org.kingcobra.mac.exchange.LimitOrder.TimeInForce;
import org.kingcobra.mac.exchange.OrderBook.Placement;

/**
 * One identity's access to the {@link StockExchange}. Futures complete as {@link Client#submit} says. After an
 * indeterminate outcome, use {@link Client#retry}: a second call places a second order. {@link ExchangeRequests} describes
 * the arguments. A method throws an {@link IllegalArgumentException} for invalid ones.
 */
public final class ExchangeClient {
    private final Client client;

    /** Uses a client, and does not close it. */
    public ExchangeClient(Client client) {
        this.client = client;
    }

    /** Lists a stock, and gives all its shares to its issuer. Only the authority may do this. */
    public CompletableFuture<Answer<Done>> list(Stock stock) {
        return client.submit(new ListStock(stock));
    }

    /**
     * Places a bid.
     *
     * @param price in ticks per share
     */
    public CompletableFuture<Answer<Placement>> buy(String symbol, long price, long quantity, TimeInForce timeInForce) {
        return client.submit(new PlaceOrder(symbol, Side.BUY, price, quantity, timeInForce));
    }

    /**
     * Places an ask for shares that this client holds outside open orders.
     *
     * @param price in ticks per share
     */
    public CompletableFuture<Answer<Placement>> sell(
            String symbol, long price, long quantity, TimeInForce timeInForce) {
        return client.submit(new PlaceOrder(symbol, Side.SELL, price, quantity, timeInForce));
    }

    /** Cancels a resting order of this client, and frees its coins or shares. */
    public CompletableFuture<Answer<Done>> cancel(long orderId) {
        return client.submit(new CancelOrder(orderId));
    }

    /** Reads a stock with its last price. */
    public CompletableFuture<Answer<Stock>> stock(String symbol) {
        return client.submit(new StockOf(symbol));
    }

    /** Reads how many shares an owner has outside open orders. */
    public CompletableFuture<Answer<Long>> shares(String symbol, ClientId owner) {
        return client.submit(new SharesOf(symbol, owner));
    }

    /** Reads up to {@link StockExchange#PAGE_ORDERS} resting orders, best first, after the first {@code skip}. */
    public CompletableFuture<Answer<List<LimitOrder>>> orders(String symbol, Side side, int skip) {
        return client.submit(new OrdersOf(symbol, side, skip));
    }

    /** Subscribes to every order that trades in a stock. */
    public Client.Subscription onTrades(String symbol, Consumer<Placement> listener) {
        return client.on(Placement.class, symbol, listener);
    }

    /** Subscribes to the cancellations of all owners. */
    public Client.Subscription onCancellations(Consumer<Cancellation> listener) {
        return client.on(Cancellation.class, listener);
    }
}
