package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.economy.price.PriceIndex.Sale;

/**
 * Growth between two periods, as exact factors: 1 means unchanged. They satisfy the equation of exchange,
 * {@code money * velocity = prices * output}. Source: Fisher, The Purchasing Power of Money, 1911.
 *
 * @param money the growth of the value in circulation, which is minted and not retired
 * @param prices the growth of the price index
 * @param output the growth of spending at constant prices
 */
public record Inflation(Rational money, Rational prices, Rational output) {
    /** The ledger's supply at the end of a period, and the sales within it. The supply must not be empty. */
    public record Period(Supply supply, List<Sale> sales) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if no money is in circulation
         */
        public Period {
            sales = List.copyOf(sales);
            checkArgument(supply.minted() > supply.retired(), "expected money in circulation, got %s", supply);
        }

        private Rational money() {
            return Rational.of(supply.minted() - supply.retired());
        }

        private Rational spending() {
            return sales.stream().map(sale -> Rational.of(sale.paid())).reduce(Rational.ZERO, Rational::plus);
        }
    }

    /** Compares two periods. Errors are those of {@link PriceIndex#between}. */
    public static Inflation between(Period base, Period current, PriceIndex index) {
        Rational prices = index.between(base.sales(), current.sales());
        return new Inflation(
                current.money().dividedBy(base.money()),
                prices,
                current.spending().dividedBy(base.spending()).dividedBy(prices));
    }

    /** Two series relative to the first period: the money supply, then the chained price index. */
    public static List<PriceSeries> series(List<Period> periods, PriceIndex index) {
        double[] money = periods.stream()
                .mapToDouble(period ->
                        period.money().dividedBy(periods.getFirst().money()).toDouble())
                .toArray();
        return List.of(
                PriceSeries.of("money supply", money),
                index.chained("price index", periods.stream().map(Period::sales).toList()));
    }

    /** The inflation rate: 1/20 means that prices rose by 5 %. */
    public Rational rate() {
        return prices.minus(Rational.ONE);
    }

    /** The growth factor of how often money is spent. */
    public Rational velocity() {
        return prices.times(output).dividedBy(money);
    }
}
