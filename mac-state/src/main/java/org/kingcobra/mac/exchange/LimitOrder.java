package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.exchange.wire.OrderEntry;

/**
 * An order to trade at a price or better. Id, price and quantity are positive.
 *
 * @param id unique; a lower id is earlier
 * @param price in ticks per share
 * @param quantity in shares
 */
public record LimitOrder(long id, ClientId owner, String symbol, Side side, long price, long quantity) {
    static final Codec<LimitOrder> CODEC = Codec.message(OrderEntry.parser(), LimitOrder::toWire, LimitOrder::of);

    /** The side of the book. */
    public enum Side {
        BUY,
        SELL;

        public Side opposite() {
            return this == BUY ? SELL : BUY;
        }

        static Side of(boolean buys) {
            return buys ? BUY : SELL;
        }
    }

    /** What happens to the part of an order that does not trade at once. */
    public enum TimeInForce {
        GOOD_TILL_CANCELLED,
        IMMEDIATE_OR_CANCEL
    }

    public LimitOrder {
        checkArgument(id > 0, "expected a positive order id, got %s", id);
        checkArgument(
                price > 0 && quantity > 0, "expected a positive price and quantity, got %s and %s", price, quantity);
    }

    public boolean buys() {
        return side == Side.BUY;
    }

    LimitOrder withQuantity(long shares) {
        return new LimitOrder(id, owner, symbol, side, price, shares);
    }

    static LimitOrder of(OrderEntry wire) {
        return new LimitOrder(
                wire.getId(),
                new ClientId(wire.getOwner()),
                wire.getSymbol(),
                Side.of(wire.getBuys()),
                wire.getPrice(),
                wire.getQuantity());
    }

    OrderEntry toWire() {
        return OrderEntry.newBuilder()
                .setId(id)
                .setOwner(owner.key())
                .setSymbol(symbol)
                .setBuys(buys())
                .setPrice(price)
                .setQuantity(quantity)
                .build();
    }
}
