package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.math.Rational;

/**
 * Finds cycles of exchanges that return more than was put in: arbitrage, or a ring that marks prices up. A gain cycle
 * is statistical evidence, never proof.
 *
 * <p>This is the Bellman-Ford search for a negative cycle under weights -log(multiplier) (Cormen et al., Introduction
 * to Algorithms, 3rd edition, problem 24-3). It multiplies fractions instead of adding logarithms. So a fair cycle is
 * never reported by rounding, and replicas may use the result. One search takes at most nodes x exchanges products.
 *
 * @param cycles gain cycles that share no exchange; empty only if there is no gain cycle
 * @param potentials the certificate that the remaining exchanges form no gain cycle: for each of them,
 *     potential(from) x multiplier is at most potential(to)
 */
public record GainCycles<P extends Comparable<P>>(List<Cycle<P>> cycles, SortedMap<P, Rational> potentials) {
    private static final double ROUNDING_MARGIN = 1 + 1e-12;

    /** An edge with the multiplier received / given. Both amounts are at least 1. Nodes are parties or goods. */
    public record Exchange<P>(P from, P to, long given, long received) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if an amount is below 1
         */
        public Exchange {
            checkArgument(
                    given >= 1 && received >= 1, "expected amounts of at least 1, got %s and %s", given, received);
        }

        /** The amount received, divided by the amount given. */
        public Rational multiplier() {
            return Rational.of(received, given);
        }
    }

    /** Exchanges in order. Each starts where the one before ends, and the first where the last ends. */
    public record Cycle<P>(List<Exchange<P>> exchanges) {
        public Cycle {
            exchanges = List.copyOf(exchanges);
        }

        /** The node at which each exchange starts, in order. */
        public List<P> nodes() {
            return exchanges.stream().map(Exchange::from).toList();
        }

        /** The gain of one round: the product of the multipliers. */
        public Rational gain() {
            return exchanges.stream().map(Exchange::multiplier).reduce(Rational.ONE, Rational::times);
        }

        /** Whether the exchanges form a closed walk with a gain above 1. */
        public boolean isGainCycle() {
            int size = exchanges.size();
            return IntStream.range(0, size)
                            .allMatch(i -> exchanges.get(i).to.equals(exchanges.get((i + 1) % size).from))
                    && gain().compareTo(Rational.ONE) > 0;
        }
    }

    public GainCycles {
        cycles = List.copyOf(cycles);
        potentials = ImmutableSortedMap.copyOf(potentials);
    }

    /** Removes gain cycles until none is left, by one search each. Each cycle starts at its least node. */
    public static <P extends Comparable<P>> GainCycles<P> of(List<Exchange<P>> exchanges) {
        List<Exchange<P>> rest = new ArrayList<>(exchanges);
        List<Cycle<P>> cycles = new ArrayList<>();
        SortedMap<P, Rational> potentials = new TreeMap<>();
        for (Optional<Cycle<P>> found = next(rest, potentials); found.isPresent(); found = next(rest, potentials)) {
            cycles.add(found.get());
            found.get().exchanges().forEach(rest::remove);
        }
        GainCycles<P> result = new GainCycles<>(cycles, potentials);
        result.verify(exchanges);
        return result;
    }

    /** A search in doubles proposes a cycle, which is checked exactly. Only the exact search can say that there is none. */
    private static <P extends Comparable<P>> Optional<Cycle<P>> next(
            List<Exchange<P>> exchanges, Map<P, Rational> potentials) {
        Map<P, Double> rough = new TreeMap<>();
        potentials.clear();
        return search(exchanges, exchange -> relaxRoughly(exchange, rough))
                .filter(Cycle::isGainCycle)
                .or(() -> search(exchanges, exchange -> relax(exchange, potentials)));
    }

    /** @param relaxation raises the potential at the end of an exchange, and returns whether it did */
    private static <P extends Comparable<P>> Optional<Cycle<P>> search(
            List<Exchange<P>> exchanges, Predicate<Exchange<P>> relaxation) {
        Map<P, Exchange<P>> parents = new TreeMap<>();
        Optional<Cycle<P>> cycle = Optional.empty();
        boolean hasImproved = true;
        while (hasImproved && cycle.isEmpty()) {
            hasImproved = false;
            for (Exchange<P> exchange : exchanges) {
                if (relaxation.test(exchange)) {
                    parents.put(exchange.to, exchange);
                    hasImproved = true;
                }
            }
            cycle = cycleOf(parents);
        }
        return cycle;
    }

    private static <P> boolean relaxRoughly(Exchange<P> exchange, Map<P, Double> potentials) {
        double reached = potentials.getOrDefault(exchange.from, 1.0) * exchange.received / exchange.given;
        boolean improves = reached > potentials.getOrDefault(exchange.to, 1.0) * ROUNDING_MARGIN;
        if (improves) {
            potentials.put(exchange.to, reached);
        }
        return improves;
    }

    private static <P> boolean relax(Exchange<P> exchange, Map<P, Rational> potentials) {
        boolean improves = improves(exchange, potentials);
        if (improves) {
            potentials.put(exchange.to, reached(exchange, potentials));
        }
        return improves;
    }

    private static <P> Rational reached(Exchange<P> exchange, Map<P, Rational> potentials) {
        return potentials.getOrDefault(exchange.from, Rational.ONE).times(exchange.multiplier());
    }

    private static <P> boolean improves(Exchange<P> exchange, Map<P, Rational> potentials) {
        return reached(exchange, potentials).compareTo(potentials.getOrDefault(exchange.to, Rational.ONE)) > 0;
    }

    /** Every cycle of parent edges is a gain cycle. */
    private static <P extends Comparable<P>> Optional<Cycle<P>> cycleOf(Map<P, Exchange<P>> parents) {
        TreeMap<P, Exchange<P>> unvisited = new TreeMap<>(parents);
        while (!unvisited.isEmpty()) {
            List<Exchange<P>> walk = new ArrayList<>();
            P node = unvisited.firstKey();
            for (Exchange<P> step = unvisited.remove(node); step != null; step = unvisited.remove(node)) {
                walk.add(step);
                node = step.from;
            }
            Collections.reverse(walk);
            List<Exchange<P>> cycle =
                    walk.subList(0, Lists.transform(walk, Exchange::to).indexOf(node) + 1);
            if (!cycle.isEmpty()) {
                Collections.rotate(cycle, -cycle.indexOf(Collections.min(cycle, Comparator.comparing(Exchange::from))));
                return Optional.of(new Cycle<>(cycle));
            }
        }
        return Optional.empty();
    }

    /**
     * Checks the certificate. A node without a potential has the potential 1.
     *
     * @throws IllegalStateException if this is not a result for these exchanges
     */
    public void verify(List<Exchange<P>> exchanges) {
        List<Exchange<P>> rest = new ArrayList<>(exchanges);
        for (Cycle<P> cycle : cycles) {
            checkState(cycle.isGainCycle(), "expected a gain cycle, got %s", cycle);
            cycle.exchanges.forEach(used -> checkState(rest.remove(used), "expected a given exchange, got %s", used));
        }
        checkState(
                potentials.values().stream().allMatch(value -> value.numerator().signum() > 0),
                "expected positive potentials");
        rest.forEach(
                exchange -> checkState(!improves(exchange, potentials), "expected potentials that bound %s", exchange));
    }
}
