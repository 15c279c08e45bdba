package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;

/**
 * A holder's instruction to transfer one coin to one receiver.
 *
 * <p>A spend includes the coin's current transfer count, so it cannot be replayed after the coin has moved. A spend is
 * a binding promise only as part of a {@link PaymentSlip}.
 *
 * @param hop how often the coin has moved so far
 */
public record Spend(CoinId coin, long hop, ClientId receiver) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the hop is negative
     */
    public Spend {
        checkArgument(hop >= 0, "expected a hop of at least 0, got %s", hop);
    }
}
