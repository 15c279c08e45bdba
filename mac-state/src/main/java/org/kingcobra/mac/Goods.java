package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;
import org.kingcobra.bft.model.ClientId;

/**
 * The goods that an issuer owes to the holder of a {@link GoodsReceipt}. The ledger moves the claim, not the goods
 * themselves.
 *
 * @param commodity 1 to 64 ASCII letters, digits and {@code _./-}, beginning with a letter or digit
 * @param quantity from 1, in the commodity's own unit
 * @param expiryMicros agreed time at which the receipt ends; at most as far ahead as an escrow's deadline
 */
public record Goods(ClientId issuer, String commodity, long quantity, long expiryMicros) {
    private static final Pattern COMMODITY = Pattern.compile("[A-Za-z0-9][\\w./-]{0,63}");

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the commodity is malformed, or the quantity or the expiry is below 1
     */
    public Goods {
        checkArgument(
                COMMODITY.matcher(commodity).matches(),
                "expected a commodity of 1 to 64 ASCII letters, digits and _./-, got '%s'",
                commodity);
        checkArgument(quantity >= 1, "expected a quantity of at least 1, got %s", quantity);
        checkArgument(expiryMicros >= 1, "expected an expiry in agreed time, got %s", expiryMicros);
    }
}
