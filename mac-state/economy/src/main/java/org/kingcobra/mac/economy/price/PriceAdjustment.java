package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.mac.economy.price.FisherMarket.checkAmount;

import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.mac.economy.price.FisherMarket.Want;

/**
 * How demand and supply move prices, round by round. Arrays are indexed by good. A wrong shape, or a number that is
 * negative or not finite, is an {@link IllegalArgumentException}.
 */
public final class PriceAdjustment {
    private PriceAdjustment() {}

    /**
     * One step of Walras's tatonnement: {@code price * (1 + rate * (demand - supply) / supply)}.
     *
     * @param supply positive, in the unit of the demand
     * @param rate above 0 and below 1, which keeps a price positive
     * @throws IllegalArgumentException if a number is negative or not finite, or the supply or the rate is out of range
     */
    public static double step(double price, double demand, double supply, double rate) {
        checkAmount("price", price);
        checkAmount("demand", demand);
        checkArgument(supply > 0 && Double.isFinite(supply), "expected a positive supply, got %s", supply);
        checkArgument(rate > 0 && rate < 1, "expected a rate above 0 and below 1, got %s", rate);
        return price * (1 + rate * (demand / supply - 1));
    }

    /**
     * The scarcity of a good, from 0 (unwanted) through 1/2 (balanced) to 1 (unavailable). Above 1/2, demand has the
     * majority.
     */
    public static double scarcity(double demand, double supply) {
        checkAmount("demand", demand);
        checkAmount("supply", supply);
        return demand == 0 ? 0 : 1 / (1 + supply / demand);
    }

    /**
     * Repeats {@link #step} and returns a series per good. Period 0 holds the positive start prices. The prices
     * converge for Cobb-Douglas buyers. For linear buyers they need not: use {@link #proportionalResponse}.
     *
     * @param demand maps prices to the quantities demanded
     * @throws IllegalArgumentException if the arrays differ in length, a start price is not positive, or as
     *     {@link #step} does
     */
    public static List<PriceSeries> tatonnement(
            double[] start, double[] supply, UnaryOperator<double[]> demand, double rate, int rounds) {
        checkGoods(start.length, supply);
        checkArgument(Arrays.stream(start).allMatch(price -> price > 0), "expected positive start prices");
        return series(start, rounds, prices -> {
            double[] demanded = demand.apply(prices.clone());
            checkGoods(prices.length, demanded);
            return IntStream.range(0, prices.length)
                    .mapToDouble(good -> step(prices[good], demanded[good], supply[good], rate))
                    .toArray();
        });
    }

    /**
     * Buyers bid on each good in proportion to the utility that it gave them in the last round. They start with equal
     * bids on the goods they want. Returns a series per good, which converges to the equilibrium price.
     * A good that is sold out gets no bids, so its series stays at 0.
     * Source: Birnbaum, Devanur and Xiao, EC 2011.
     */
    public static List<PriceSeries> proportionalResponse(FisherMarket market, int rounds) {
        double[][] bids = new double[market.buyers()][];
        for (int buyer = 0; buyer < bids.length; buyer++) {
            bids[buyer] = new double[market.wants.get(buyer).size()];
            Arrays.fill(bids[buyer], 1);
        }
        return series(spendBudgets(market, bids), rounds, prices -> {
            for (int buyer = 0; buyer < bids.length; buyer++) {
                for (int i = 0; i < bids[buyer].length; i++) {
                    Want want = market.wants.get(buyer).get(i);
                    bids[buyer][i] = bids[buyer][i]
                            / prices[want.good()]
                            * want.utility().value();
                }
            }
            return spendBudgets(market, bids);
        });
    }

    /** Scales each buyer's bids to their budget and returns the resulting prices. */
    private static double[] spendBudgets(FisherMarket market, double[][] bids) {
        double[] prices = new double[market.goods()];
        for (int buyer = 0; buyer < bids.length; buyer++) {
            double scale = market.budgets.get(buyer).value()
                    / Arrays.stream(bids[buyer]).sum();
            for (int i = 0; i < bids[buyer].length; i++) {
                int good = market.wants.get(buyer).get(i).good();
                bids[buyer][i] *= scale;
                prices[good] += bids[buyer][i] / market.supplies.get(good).value();
            }
        }
        return prices;
    }

    private static List<PriceSeries> series(double[] start, int rounds, UnaryOperator<double[]> next) {
        checkArgument(rounds >= 0, "expected at least 0 rounds, got %s", rounds);
        List<double[]> history = Stream.iterate(start, next).limit(rounds + 1L).toList();
        return IntStream.range(0, start.length)
                .mapToObj(good -> PriceSeries.of(
                        "good " + good,
                        history.stream().mapToDouble(prices -> prices[good]).toArray()))
                .toList();
    }

    private static void checkGoods(int goods, double[] values) {
        checkArgument(values.length == goods, "expected a number for each of %s goods, got %s", goods, values.length);
        Arrays.stream(values).forEach(value -> checkAmount("number", value));
    }
}
