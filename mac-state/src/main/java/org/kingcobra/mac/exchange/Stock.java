package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.mac.exchange.CapitalisationIndex.Constituent;

/**
 * A listed stock. Its numbers are positive.
 *
 * @param symbol 1 to 16 capital letters or digits
 * @param issuer gets all shares at the listing
 * @param tick the unit of its prices, in the ledger's unit of value
 * @param price in ticks: that of the last trade, or else of the listing
 */
public record Stock(String symbol, ClientId issuer, long shares, long tick, long price) {
    private static final Pattern SYMBOL = Pattern.compile("[A-Z0-9]{1,16}");

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the symbol is malformed, or a number is not positive
     */
    public Stock {
        checkArgument(SYMBOL.matcher(symbol).matches(), "expected a symbol of 1 to 16 capital letters or digits");
        checkArgument(
                shares > 0 && tick > 0 && price > 0,
                "expected positive shares, tick and price, got %s, %s and %s",
                shares,
                tick,
                price);
    }

    /** This stock for an index, priced in the ledger's unit of value. */
    public Constituent constituent() {
        return new Constituent(Rational.of(shares), Rational.of(price).times(Rational.of(tick)));
    }

    Stock withPrice(long ticks) {
        return new Stock(symbol, issuer, shares, tick, ticks);
    }
}
