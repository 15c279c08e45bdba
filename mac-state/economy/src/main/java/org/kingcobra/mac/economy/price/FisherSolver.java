package org.kingcobra.mac.economy.price;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.Comparators;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.price.Arithmetic.Input;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium;
import org.kingcobra.mac.economy.price.FisherMarket.Equilibrium.Purchase;
import org.kingcobra.mac.economy.price.FisherMarket.Want;
import org.kingcobra.mac.economy.price.SpendingForest.Edge;

/** Runs {@link SpendingForest} in doubles, then in 80 digits, then exactly. Each run starts where the last one ended. */
final class FisherSolver {
    /** Rounding can make the method cycle, so rounded runs have a limit. */
    private static final long ROUNDED_PIVOTS_PER_NODE = 200;

    private final FisherMarket market;
    /** Buyers with equal utilities. Each pool acts as one buyer. */
    private final List<List<Integer>> pools;

    private final BitSet support = new BitSet();
    private final long roundedPivotsMax;

    FisherSolver(FisherMarket market) {
        this(market, ROUNDED_PIVOTS_PER_NODE * (1L + market.buyers() + market.goods()));
    }

    FisherSolver(FisherMarket market, long roundedPivotsMax) {
        this.market = market;
        this.roundedPivotsMax = roundedPivotsMax;
        Comparator<Want> byWant = Comparator.comparingInt(Want::good).thenComparing(Want::utility, Input::compare);
        Map<Iterable<Want>, List<Integer>> byWants = new TreeMap<>(Comparators.<Want, Want>lexicographical(byWant));
        for (int buyer = 0; buyer < market.buyers(); buyer++) {
            if (!market.wants.get(buyer).isEmpty()) {
                byWants.computeIfAbsent(market.wants.get(buyer), row -> new ArrayList<>())
                        .add(buyer);
            }
        }
        pools = List.copyOf(byWants.values());
    }

    Equilibrium<Double> solve() {
        Equilibrium<Double> result = attempt(Arithmetic.DOUBLE)
                .or(() -> attempt(Arithmetic.DECIMAL))
                .orElseGet(() -> rounded(Arithmetic.EXACT, exact()));
        check(result.certificate().holds(), "the rounded exact solution has %s", result.certificate());
        return result;
    }

    Equilibrium<Rational> solveExactly() {
        var _ = attempt(Arithmetic.DOUBLE); // This run only finds a good support to start from.
        return exact();
    }

    /** Empty if this arithmetic is too coarse or too narrow for the market. */
    <T> Optional<Equilibrium<Double>> attempt(Arithmetic<T> math) {
        try {
            return run(math, roundedPivotsMax)
                    .map(found -> rounded(math, found))
                    .filter(found -> found.certificate().holds());
        } catch (ArithmeticException outOfRange) {
            return Optional.empty();
        }
    }

    private Equilibrium<Rational> exact() {
        Equilibrium<Rational> result = run(Arithmetic.EXACT, Long.MAX_VALUE).orElseThrow();
        check(result.certificate().max() == 0, "the exact solution has %s", result.certificate());
        return result;
    }

    /** Certifies the very numbers that the caller gets. */
    private <T> Equilibrium<Double> rounded(Arithmetic<T> math, Equilibrium<T> found) {
        return market.assess(
                Arithmetic.DOUBLE,
                found.prices().stream().map(math::toDouble).toList(),
                found.allocation().stream()
                        .map(one -> new Purchase<>(one.buyer(), one.good(), math.toDouble(one.quantity())))
                        .toList());
    }

    private <T> Optional<Equilibrium<T>> run(Arithmetic<T> math, long pivotsMax) {
        List<T> supplies = market.supplies.stream().map(math::of).toList();
        List<T> budgets = math.zeros(pools.size());
        List<Edge<T>> edges = new ArrayList<>();
        for (int pool = 0; pool < pools.size(); pool++) {
            for (int buyer : pools.get(pool)) {
                math.add(budgets, pool, math.of(market.budgets.get(buyer)));
            }
            for (Want want : market.wants.get(pools.get(pool).getFirst())) {
                T utility = math.times(math.of(want.utility()), supplies.get(want.good()));
                edges.add(new Edge<>(pool, pools.size() + want.good(), utility));
            }
        }
        SpendingForest<T> forest = new SpendingForest<>(math, budgets, market.goods(), edges, support);
        if (!forest.optimize(pivotsMax)) {
            return Optional.empty();
        }
        List<T> prices = IntStream.range(0, market.goods())
                .mapToObj(good -> market.isSoldOut(good)
                        ? math.zero()
                        : math.over(forest.money(pools.size() + good), supplies.get(good)))
                .toList();
        List<Purchase<T>> allocation = new ArrayList<>();
        for (int edge : support.stream().toArray()) {
            int pool = edges.get(edge).buyer();
            int good = edges.get(edge).good() - pools.size();
            T quantity = math.over(forest.spending(edge), prices.get(good));
            for (int buyer : pools.get(pool)) {
                T share = math.over(math.of(market.budgets.get(buyer)), budgets.get(pool));
                allocation.add(new Purchase<>(buyer, good, math.times(quantity, share)));
            }
        }
        allocation.removeIf(purchase -> !math.isPositive(purchase.quantity()));
        allocation.sort(Comparator.<Purchase<T>>comparingInt(Purchase::buyer).thenComparingInt(Purchase::good));
        return Optional.of(market.assess(math, market.withSoldOutPrices(math, prices), allocation));
    }
}
