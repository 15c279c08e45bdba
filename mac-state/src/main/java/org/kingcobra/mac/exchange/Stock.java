package org.kingcobra.mac.exchange;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.exchange.CapitalizationIndex.Constituent;

/**
 * A listed {@link Asset}. A share is that asset's smallest unit.
 *
 * @param symbol the asset's name
 * @param tick the unit of its prices, in the currency's smallest unit
 * @param price in ticks: that of the last trade, or else of the listing
 * @param currency the asset in which it is priced
 */
public record Stock(String symbol, long tick, long price, String currency) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if a number is not positive, or the asset is priced in itself
     */
    public Stock {
        checkArgument(tick > 0 && price > 0, "expected a positive tick and price, got %s and %s", tick, price);
        checkArgument(!symbol.equals(currency), "expected a currency other than the listed asset");
    }

    /** A stock that is priced in the ledger's first asset. */
    public Stock(String symbol, long tick, long price) {
        this(symbol, tick, price, Asset.FIRST);
    }

    /** This stock for an index. The asset's {@link org.kingcobra.mac.Supply} has the number of its shares. */
    public Constituent constituent(long shares) {
        return new Constituent(Rational.of(shares), Rational.of(price).times(Rational.of(tick)), currency);
    }

    Stock withPrice(long ticks) {
        return new Stock(symbol, tick, ticks, currency);
    }
}
