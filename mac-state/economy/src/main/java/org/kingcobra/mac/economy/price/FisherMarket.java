package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.price.Arithmetic.Input;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium.Purchase;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium.Residuals;

/**
 * A linear Fisher market: buyers with budgets, and divisible goods. In equilibrium, all buyers spend their budgets on
 * the goods with the most utility per money, and every priced good sells out. An instance is immutable.
 *
 * <ul>
 * <li>A buyer without money, or who wants nothing, takes no part: they spend nothing and have utility 0.
 * <li>A good that no participating buyer wants has price 0 and stays unsold.
 * <li>A good with supply 0 is sold out. Its price is the least at which no participating buyer prefers it.
 *     A buyer who wants only such goods takes no part.
 * <li>Buyers with equal utilities get the same bundle, scaled by their budgets.
 * <li>Other ties are broken deterministically. The order of calls to the builder does not matter.
 * </ul>
 *
 * <p>Sources: Eisenberg and Gale, Annals of Mathematical Statistics 30(1), 1959; Algorithmic Game Theory, chapter 5.
 */
public final class FisherMarket {
    /** Inputs other than 0 lie in this range, so that every result fits a double. */
    public static final double INPUT_MIN = 1e-40;

    public static final double INPUT_MAX = 1e40;

    record Want(int good, Input utility) {}

    final List<Input> budgets;
    final List<Input> supplies;
    /** By buyer, in order of good, without goods that are sold out. Empty for a buyer who takes no part. */
    final List<List<Want>> wants;
    /** By buyer, the goods that they want and that are sold out. Empty for a buyer who takes no part. */
    private final List<List<Want>> unmetWants;

    private FisherMarket(Builder builder) {
        budgets = List.copyOf(builder.budgets);
        supplies = List.copyOf(builder.supplies);
        wants = IntStream.range(0, budgets.size())
                .mapToObj(buyer -> budgets.get(buyer).value() > 0 ? wanted(builder, buyer, false) : List.<Want>of())
                .toList();
        unmetWants = IntStream.range(0, budgets.size())
                .mapToObj(buyer -> wants.get(buyer).isEmpty() ? List.<Want>of() : wanted(builder, buyer, true))
                .toList();
    }

    private static List<Want> wanted(Builder builder, int buyer, boolean isSoldOut) {
        return builder.wants.get(buyer).values().stream()
                .filter(want -> want.utility().value() > 0
                        && (builder.supplies.get(want.good()).value() == 0) == isSoldOut)
                .toList();
    }

    boolean isSoldOut(int good) {
        return supplies.get(good).value() == 0;
    }

    /** Raises the price of each good that is sold out until no buyer prefers it to their purchases. */
    <T> List<T> withSoldOutPrices(Arithmetic<T> math, List<T> prices) {
        List<T> raised = new ArrayList<>(prices);
        for (int buyer = 0; buyer < buyers(); buyer++) {
            T cost = leastCost(math, prices, wants.get(buyer).stream());
            for (Want want : unmetWants.get(buyer)) {
                T deterring = math.times(cost, math.of(want.utility()));
                if (math.isPositive(math.minus(deterring, raised.get(want.good())))) {
                    raised.set(want.good(), deterring);
                }
            }
        }
        return raised;
    }

    /** The least money for a unit of utility among these goods. */
    private static <T> T leastCost(Arithmetic<T> math, List<T> prices, Stream<Want> goods) {
        return goods.map(want -> math.over(prices.get(want.good()), math.of(want.utility())))
                .reduce(math::min)
                .orElse(math.zero());
    }

    /** Starts a sparse market in which all budgets and supplies are 1 and all utilities are 0. */
    public static Builder builder(int buyers, int goods) {
        return new Builder(buyers, goods);
    }

    /**
     * A market with one unit of each good. Utilities have a row per buyer. Errors are those of {@link Builder}.
     *
     * @throws IllegalArgumentException if the rows do not fit the budgets or each other, or a number is out of range
     */
    public static FisherMarket of(double[] budgets, double[][] utilities) {
        checkArgument(
                budgets.length == utilities.length,
                "expected %s rows of utilities, got %s",
                budgets.length,
                utilities.length);
        int goods = utilities.length == 0 ? 0 : utilities[0].length;
        Builder market = builder(budgets.length, goods);
        for (int buyer = 0; buyer < budgets.length; buyer++) {
            checkArgument(
                    utilities[buyer].length == goods,
                    "expected %s utilities for buyer %s, got %s",
                    goods,
                    buyer,
                    utilities[buyer].length);
            market.budget(buyer, budgets[buyer]);
            for (int good = 0; good < goods; good++) {
                market.utility(buyer, good, utilities[buyer][good]);
            }
        }
        return market.build();
    }

    /** The number of buyers. */
    public int buyers() {
        return budgets.size();
    }

    /** The number of goods. */
    public int goods() {
        return supplies.size();
    }

    /** The equilibrium, with a certificate that {@link Residuals#holds() holds}. Precision rises until it does. */
    public Equilibrium<Double> solve() {
        return new FisherSolver(this).solve();
    }

    /** The equilibrium in fractions, with residuals of 0. Fractions grow with the market, and so does the time. */
    public Equilibrium<Rational> solveExactly() {
        return new FisherSolver(this).solveExactly();
    }

    /**
     * Measures how far a claimed solution is from the equilibrium, without solving the market.
     *
     * @throws IllegalArgumentException for a wrong shape, or a price or quantity that is negative or not finite
     * @throws ArithmeticException if the claim's sums overflow a double
     */
    public Residuals residuals(List<Double> prices, List<Purchase<Double>> allocation) {
        return assess(Arithmetic.DOUBLE, prices, allocation).certificate();
    }

    <T> Equilibrium<T> assess(Arithmetic<T> math, List<T> prices, List<Purchase<T>> allocation) {
        checkArgument(prices.size() == goods(), "expected %s prices, got %s", goods(), prices.size());
        prices.forEach(price -> checkAmount("price", math.toDouble(price)));
        List<T> spent = math.zeros(buyers());
        List<T> utilities = math.zeros(buyers());
        List<T> sold = math.zeros(goods());
        List<T> leastCost = IntStream.range(0, buyers())
                .mapToObj(buyer -> leastCost(
                        math, prices, Stream.concat(wants.get(buyer).stream(), unmetWants.get(buyer).stream())))
                .toList();
        double optimality = 0;
        for (Purchase<T> purchase : allocation) {
            int buyer = checkIndex("buyer", purchase.buyer(), buyers());
            int good = checkIndex("good", purchase.good(), goods());
            checkAmount("quantity", math.toDouble(purchase.quantity()));
            int place = Collections.binarySearch(Lists.transform(wants.get(buyer), Want::good), good);
            T utility = place < 0
                    ? math.zero()
                    : math.of(wants.get(buyer).get(place).utility());
            math.add(spent, buyer, math.times(purchase.quantity(), prices.get(good)));
            math.add(utilities, buyer, math.times(purchase.quantity(), utility));
            math.add(sold, good, purchase.quantity());
            if (math.isPositive(purchase.quantity()) && math.isPositive(prices.get(good))) {
                optimality = Math.max(
                        optimality, -excess(math, math.times(leastCost.get(buyer), utility), prices.get(good)));
            }
        }
        double budget = 0;
        double objective = 0;
        for (int buyer = 0; buyer < buyers(); buyer++) {
            if (!wants.get(buyer).isEmpty()) {
                budget = Math.max(budget, Math.abs(excess(math, spent.get(buyer), math.of(budgets.get(buyer)))));
                objective += budgets.get(buyer).value() * StrictMath.log(math.toDouble(utilities.get(buyer)));
            }
        }
        double clearing = 0;
        for (int good = 0; good < goods(); good++) {
            double excess = isSoldOut(good)
                    ? (math.isPositive(sold.get(good)) ? 1 : 0)
                    : excess(math, sold.get(good), math.of(supplies.get(good)));
            clearing = Math.max(clearing, math.isPositive(prices.get(good)) ? Math.abs(excess) : excess);
        }
        return new Equilibrium<>(prices, utilities, allocation, objective, new Residuals(budget, clearing, optimality));
    }

    private static <T> double excess(Arithmetic<T> math, T actual, T expected) {
        return math.toDouble(math.over(math.minus(actual, expected), expected));
    }

    static void checkAmount(String what, double amount) {
        checkArgument(
                Double.isFinite(amount) && amount >= 0, "expected a finite %s of at least 0, got %s", what, amount);
    }

    private static int checkIndex(String what, int index, int count) {
        checkArgument(index >= 0 && index < count, "expected a %s from 0 to %s, got %s", what, count - 1, index);
        return index;
    }

    /**
     * Collects a market. A {@code BigDecimal}, {@code BigInteger} or {@code Long} counts exactly; any other number counts
     * as its double. An index or a number out of range is an {@link IllegalArgumentException}.
     */
    public static final class Builder {
        private final List<Input> budgets;
        private final List<Input> supplies;
        private final List<Map<Integer, Want>> wants = new ArrayList<>();

        private Builder(int buyers, int goods) {
            checkArgument(
                    buyers >= 0 && goods >= 0, "expected at least 0 buyers and goods, got %s and %s", buyers, goods);
            budgets = new ArrayList<>(Collections.nCopies(buyers, new Input(1, null)));
            supplies = new ArrayList<>(Collections.nCopies(goods, new Input(1, null)));
            budgets.forEach(budget -> wants.add(new TreeMap<>()));
        }

        /**
         * Sets a buyer's budget, in money.
         *
         * @throws IllegalArgumentException if the index or the number is out of range
         */
        public Builder budget(int buyer, Number money) {
            budgets.set(checkIndex("buyer", buyer, budgets.size()), input("the budget of buyer", buyer, money));
            return this;
        }

        /**
         * Sets the units on sale; 0 if the good is sold out.
         *
         * @throws IllegalArgumentException if the index or the number is out of range
         */
        public Builder supply(int good, Number units) {
            supplies.set(checkIndex("good", good, supplies.size()), input("the supply of good", good, units));
            return this;
        }

        /**
         * Sets the utility of one unit. Each pair of buyer and good may be given once.
         *
         * @throws IllegalArgumentException if an index or the number is out of range, or the pair was given before
         */
        public Builder utility(int buyer, int good, Number perUnit) {
            Want want =
                    new Want(checkIndex("good", good, supplies.size()), input("a utility of buyer", buyer, perUnit));
            boolean isNew =
                    wants.get(checkIndex("buyer", buyer, budgets.size())).putIfAbsent(good, want) == null;
            checkArgument(isNew, "expected one utility of buyer %s for good %s, got two", buyer, good);
            return this;
        }

        public FisherMarket build() {
            return new FisherMarket(this);
        }

        private static Input input(String what, int index, Number number) {
            double value = number.doubleValue();
            BigDecimal decimal = number instanceof BigDecimal given ? given : null;
            if (number instanceof Long || number instanceof BigInteger) {
                decimal = new BigDecimal(number.toString());
            }
            boolean isZero = decimal == null ? value == 0 : decimal.signum() == 0;
            checkArgument(
                    isZero || (value >= INPUT_MIN && value <= INPUT_MAX),
                    "expected 0 or 1e-40 to 1e40 as %s %s, got %s",
                    what,
                    index,
                    number);
            return new Input(value, decimal);
        }
    }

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

            /** The largest of the three residuals. */
            public double max() {
                return Math.max(budget, Math.max(clearing, optimality));
            }

            /** Whether all residuals are within the tolerance. */
            public boolean holds() {
                return max() <= TOLERANCE;
            }
        }
    }
}
