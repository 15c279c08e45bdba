package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;

/**
 * The command by which a buyer orders a service, and pays the price and any dispute fee into escrow. The command is
 * idempotent: sending it again only returns the existing request.
 *
 * @param provider the seller that the buyer chooses; if empty, the market selects a seller
 * @param price the maximum that the buyer pays; if coins are specified, it must equal the quoted price
 * @param coins empty to pay by amount, as {@link MarketCommands.Buy} does. Otherwise the coins must add up to the
 *     price, and the order is never rerouted to another seller. The ledger merges them into one coin, and refuses
 *     the order if one of them has been spent or merged
 * @param timeFrameMicros how long the buyer waits; 0 stands for the offer's time frame
 * @param terms if empty, {@link OrderTerms#DEFAULT}
 */
public record PurchaseOrder(
        MessageId message,
        TypeId type,
        Optional<ClientId> provider,
        long price,
        List<CoinId> coins,
        long timeFrameMicros,
        ByteString body,
        Optional<OrderTerms> terms)
        implements Command<ServiceRequest> {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the price or the time frame is outside the {@link MarketLimits}, or the body
     *     exceeds {@link SizeLimits#BYTES_MAX}
     */
    public PurchaseOrder {
        MarketArguments.price(price);
        MarketArguments.orderOrGoods(body);
        coins = List.copyOf(coins);
        MarketArguments.timeFrame(timeFrameMicros);
    }

    OrderTerms signed() {
        return terms.orElse(OrderTerms.DEFAULT);
    }

    PurchaseOrder withBody(ByteString other) {
        return new PurchaseOrder(message, type, provider, price, coins, timeFrameMicros, other, terms);
    }

    boolean allowsPrice(long quote) {
        return coins.isEmpty() ? quote <= price : quote == price;
    }
}
