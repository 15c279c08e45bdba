package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.math.Rational;

/**
 * Exact price indices. A level of 1 means unchanged prices. Only goods that sold in both periods are compared.
 * Source: Consumer Price Index Manual (ILO and others, 2004), chapter 15.
 */
public enum PriceIndex {
    /** Weights prices by the quantities of the base period. */
    LASPEYRES,
    /** Weights prices by the quantities of the current period. */
    PAASCHE,
    /** Weights prices by the quantities of both periods. It lies between the other two and is reversible in time. */
    MARSHALL_EDGEWORTH;

    /** A positive quantity of a good and the positive total that was paid for it, in the ledger's unit of value. */
    public record Sale(String good, long quantity, long paid) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the quantity and the payment are positive
         */
        public Sale {
            checkArgument(
                    quantity > 0 && paid > 0,
                    "expected a positive quantity and payment for %s, got %s and %s",
                    good,
                    quantity,
                    paid);
        }

        private Sale plus(Sale other) {
            return new Sale(good, Math.addExact(quantity, other.quantity), Math.addExact(paid, other.paid));
        }

        private Rational unitPrice() {
            return Rational.of(paid, quantity);
        }
    }

    /**
     * The price level of one period relative to another. Several sales of one good count at their unit value.
     *
     * @throws IllegalArgumentException if no good sold in both periods
     * @throws ArithmeticException if a good's total exceeds a {@code long}
     */
    public Rational between(List<Sale> base, List<Sale> current) {
        Map<String, Sale> earlier = totals(base);
        Rational baseCost = Rational.ZERO;
        Rational currentCost = Rational.ZERO;
        for (Sale now : totals(current).values()) {
            Sale then = earlier.get(now.good());
            if (then != null) {
                Rational weight = Rational.of(
                        switch (this) {
                            case LASPEYRES -> then.quantity();
                            case PAASCHE -> now.quantity();
                            case MARSHALL_EDGEWORTH -> Math.addExact(then.quantity(), now.quantity());
                        });
                baseCost = baseCost.plus(weight.times(then.unitPrice()));
                currentCost = currentCost.plus(weight.times(now.unitPrice()));
            }
        }
        checkArgument(baseCost.signum() > 0, "expected a good that sold in both periods, got none; use longer periods");
        return currentCost.dividedBy(baseCost);
    }

    /**
     * The level of each period relative to the first. Each period is linked to the one before it, so goods may come and
     * go. Errors are those of {@link #between}.
     */
    public PriceSeries chained(String name, List<List<Sale>> periods) {
        double[] levels = new double[periods.size()];
        for (int i = 0; i < levels.length; i++) {
            levels[i] = i == 0
                    ? 1
                    : levels[i - 1]
                            * between(periods.get(i - 1), periods.get(i)).toDouble();
        }
        return PriceSeries.of(name, levels);
    }

    private static Map<String, Sale> totals(List<Sale> sales) {
        Map<String, Sale> totals = new TreeMap<>();
        sales.forEach(sale -> totals.merge(sale.good(), sale, Sale::plus));
        return totals;
    }
}
