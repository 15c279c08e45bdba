package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * An order to trade at a price or better. Id, price and quantity are positive.
 *
 * @param id unique; a lower id is earlier
 * @param owner {@link #ANONYMOUS} in the events of the exchange, and for a reader who may not see the owner's account
 * @param price in ticks per share
 * @param quantity in shares
 */
public record LimitOrder(long id, ClientId owner, String symbol, Side side, long price, long quantity) {
    /** Stands for an owner that is not disclosed. */
    public static final ClientId ANONYMOUS = ClientId.keyless(Digest.ZERO);

    /** The side of the book. */
    public enum Side {
        BUY,
        SELL;

        public Side opposite() {
            return this == BUY ? SELL : BUY;
        }
    }

    /** The treatment of the part of an order that does not trade at once. FIX calls it the time in force. */
    public enum Validity {
        GOOD_TILL_CANCELED,
        IMMEDIATE_OR_CANCEL
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the id, the price and the quantity are positive
     */
    public LimitOrder {
        checkArgument(id > 0, "expected a positive order id, got %s", id);
        checkArgument(
                price > 0 && quantity > 0, "expected a positive price and quantity, got %s and %s", price, quantity);
    }

    /** Whether this is a bid. */
    public boolean buys() {
        return side == Side.BUY;
    }

    LimitOrder anonymous() {
        return new LimitOrder(id, ANONYMOUS, symbol, side, price, quantity);
    }

    LimitOrder withQuantity(long shares) {
        return new LimitOrder(id, owner, symbol, side, price, shares);
    }
}
