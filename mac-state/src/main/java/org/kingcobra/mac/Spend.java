package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;

/**
 * The transfer of one coin at one hop to one receiver, as its holder signs it. It is a binding promise only in a
 * {@link PaymentSlip}.
 *
 * @param hop how often the coin has moved so far
 */
public record Spend(CoinId coin, int hop, ClientId receiver) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the hop is negative
     */
    public Spend {
        checkArgument(hop >= 0, "expected a hop of at least 0, got %s", hop);
    }
}
