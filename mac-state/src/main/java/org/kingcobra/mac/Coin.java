package org.kingcobra.mac;

import java.util.List;
import org.kingcobra.bft.model.ClientId;

/**
 * A coin as one payment has left it. Its serial number and its value are fixed for life.
 *
 * @param serial identifies the coin; serial numbers ascend, and are never used again
 * @param hop how often the coin has been transferred since it was issued
 * @param value the coin's value, from 1, in the ledger's unit
 */
public record Coin(long serial, long hop, long value) {
    /** The serial number, in the form that requests use. */
    public CoinId id() {
        return new CoinId(serial);
    }

    /** The instruction to transfer this coin, which is valid until the coin moves. */
    public Spend to(ClientId receiver) {
        return new Spend(id(), hop, receiver);
    }

    Coin moved() {
        return new Coin(serial, hop + 1, value);
    }

    static long valueOf(List<Coin> coins) {
        long sum = 0;
        for (Coin coin : coins) {
            sum = Math.addExact(sum, coin.value);
        }
        return sum;
    }
}
