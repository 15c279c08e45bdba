package org.kingcobra.mac.economy.price;

import java.util.List;

/**
 * The certified solution of a {@link FisherMarket}. Prices and utilities are unique; with ties, the allocation is not.
 *
 * @param <T> {@code Double} or {@code Rational}
 * @param prices by good, in money per unit
 * @param utilities by buyer
 * @param allocation the positive quantities, ordered by buyer and then by good
 * @param objective the sum of budget times natural logarithm of utility, over the buyers who take part
 */
public record Equilibrium<T>(
        List<T> prices, List<T> utilities, List<Purchase<T>> allocation, double objective, Residuals certificate) {
    public Equilibrium {
        prices = List.copyOf(prices);
        utilities = List.copyOf(utilities);
        allocation = List.copyOf(allocation);
    }

    /** The units of a good that a buyer gets. Buyers and goods count from 0. */
    public record Purchase<T>(int buyer, int good, T quantity) {}

    /**
     * The largest violations of the Karush-Kuhn-Tucker conditions. Each is relative to its own buyer or good, so a
     * rich buyer cannot hide an error about a poor one.
     *
     * @param budget between a buyer's spending and budget
     * @param clearing between a good's sales and supply; a free good may stay unsold
     * @param optimality between the utility per money of a purchase and the best that its buyer could get
     */
    public record Residuals(double budget, double clearing, double optimality) {
        public static final double TOLERANCE = 1e-9;

        public double max() {
            return Math.max(budget, Math.max(clearing, optimality));
        }

        public boolean holds() {
            return max() <= TOLERANCE;
        }
    }
}
