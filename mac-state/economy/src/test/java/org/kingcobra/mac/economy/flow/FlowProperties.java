package org.kingcobra.mac.economy.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.flow.GainCycles.Exchange;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph.Edge;

/** Each analysis against a search of all subsets, paths or allocations. */
@PropertyDefaults(tries = 100)
class FlowProperties {
    private static final int PARTIES = 7;
    private static final Set<Integer> ALL =
            ImmutableSortedSet.copyOf(IntStream.range(0, PARTIES).iterator());

    /** With loops, parallel and opposite edges, and amounts that no double holds. */
    @Provide
    Arbitrary<List<Edge<Integer>>> payments() {
        Arbitrary<Integer> party = Arbitraries.of(ALL);
        Arbitrary<Long> amount = Arbitraries.oneOf(
                Arbitraries.longs().between(1, 9), Arbitraries.longs().between(1L << 57, (1L << 57) + 5_000));
        return Combinators.combine(party, party, amount)
                .as((from, to, value) -> new Edge<>(from, to, value, 1))
                .list()
                .ofMaxSize(28);
    }

    private static MoneyFlowGraph<Integer> graph(List<Edge<Integer>> payments) {
        MoneyFlowGraph.Builder<Integer> builder = MoneyFlowGraph.builder();
        ALL.forEach(builder::addParty);
        payments.forEach(payment -> builder.add(payment.payer(), payment.payee(), payment.amount()));
        return builder.build();
    }

    private static Set<Integer> reached(List<Edge<Integer>> payments, int start, Collection<Integer> removed) {
        Set<Integer> reached = new TreeSet<>(Set.of(start));
        for (int round = 0; round < PARTIES; round++) {
            for (Edge<Integer> edge : payments) {
                if (reached.contains(edge.payer()) && !removed.contains(edge.payee())) {
                    reached.add(edge.payee());
                }
            }
        }
        return reached;
    }

    @Property
    void theMaximumFlowIsTheLeastOfAllCuts(@ForAll("payments") List<Edge<Integer>> payments) {
        long least = Sets.powerSet(ALL).stream()
                .filter(side -> side.contains(0) && !side.contains(1))
                .mapToLong(side -> payments.stream()
                        .filter(edge -> side.contains(edge.payer()) && !side.contains(edge.payee()))
                        .mapToLong(Edge::amount)
                        .sum())
                .min()
                .orElseThrow();
        assertEquals(least, MaximumFlow.of(graph(payments), 0, 1).value());
    }

    @Property
    void theVertexCutIsASmallestSetThatStopsTheFlow(@ForAll("payments") List<Edge<Integer>> payments) {
        Optional<Integer> least = Sets.powerSet(Sets.difference(ALL, Set.of(0, 1))).stream()
                .filter(removed -> !reached(payments, 0, removed).contains(1))
                .map(Set::size)
                .min(Integer::compare);
        Optional<List<Integer>> cut = VertexCut.of(graph(payments), 0, 1).map(VertexCut::parties);
        assertEquals(least, cut.map(List::size));
        cut.ifPresent(removed -> assertEquals(
                0,
                MaximumFlow.of(
                                graph(payments.stream()
                                        .filter(edge -> !removed.contains(edge.payer()))
                                        .toList()),
                                0,
                                1)
                        .value()));
    }

    @Property
    void componentsAreMutualReachability(@ForAll("payments") List<Edge<Integer>> payments) {
        MoneyFlowGraph<Integer> graph = graph(payments);
        Components<Integer> components = Components.of(graph);
        assertEquals(classes(payments), Set.copyOf(components.strong()));
        assertEquals(
                classes(payments.stream()
                        .flatMap(edge -> Stream.of(edge, new Edge<>(edge.payee(), edge.payer(), 1, 1)))
                        .toList()),
                Set.copyOf(components.weak()));
        components
                .cycles(graph)
                .forEach(cycle -> assertTrue(IntStream.range(0, cycle.size())
                        .allMatch(i -> graph.amount(cycle.get(i), cycle.get((i + 1) % cycle.size())) > 0)));
    }

    private static Set<List<Integer>> classes(List<Edge<Integer>> payments) {
        List<Set<Integer>> reach =
                ALL.stream().map(party -> reached(payments, party, Set.of())).toList();
        return ALL.stream()
                .map(party -> reach.get(party).stream()
                        .filter(other -> reach.get(other).contains(party))
                        .toList())
                .collect(Collectors.toSet());
    }

    @Property
    void coresAreTheLargestDenseSetsAndNested(
            @ForAll("payments") List<Edge<Integer>> payments,
            @ForAll @IntRange(max = 2) int k,
            @ForAll @IntRange(max = 2) int l) {
        MoneyFlowGraph<Integer> graph = graph(payments);
        assertEquals(
                largest(set -> isDense(set, k + l, (a, b) -> graph.amount(a, b) + graph.amount(b, a) > 0)),
                HubAnalysis.of(graph).core(k + l));
        List<Integer> core = HubAnalysis.directed(graph, k, l).parties();
        assertEquals(
                largest(set -> isDense(set, k, (a, b) -> graph.amount(b, a) > 0)
                        && isDense(set, l, (a, b) -> graph.amount(a, b) > 0)),
                core);
        assertTrue(core.containsAll(HubAnalysis.directed(graph, k + 1, l).parties())
                && core.containsAll(HubAnalysis.directed(graph, k, l + 1).parties()));
    }

    private static List<Integer> largest(Predicate<Set<Integer>> test) {
        return List.copyOf(Sets.powerSet(ALL).stream()
                .filter(test)
                .max(Comparator.comparingInt(Set::size))
                .orElseThrow());
    }

    private static boolean isDense(Set<Integer> set, int degree, BiPredicate<Integer, Integer> isLinked) {
        return set.stream()
                .allMatch(party -> set.stream()
                                .filter(other -> isLinked.test(party, other))
                                .count()
                        >= degree);
    }

    @Provide
    Arbitrary<List<Exchange<Integer>>> exchanges() {
        return Combinators.combine(
                        Arbitraries.of(0, 1, 2, 3, 4),
                        Arbitraries.of(1, 2, 3, 4),
                        Arbitraries.of(2, 3, 4),
                        Arbitraries.of(1, 2, 3, 4))
                .as((from, step, given, received) -> new Exchange<>(from, (from + step) % 5, given, received))
                .list()
                .ofMaxSize(12);
    }

    @Property
    void gainCyclesAreFoundUntilNoneIsLeft(@ForAll("exchanges") List<Exchange<Integer>> exchanges) {
        List<Exchange<Integer>> rest = new ArrayList<>(exchanges);
        for (GainCycles.Cycle<Integer> cycle : GainCycles.of(exchanges).cycles()) {
            assertTrue(gains(cycle.exchanges(), cycle.exchanges().get(0), 4));
            cycle.exchanges().forEach(used -> assertTrue(rest.remove(used)));
        }
        assertFalse(rest.stream().anyMatch(first -> gains(rest, first, 4)));
    }

    private static boolean gains(List<Exchange<Integer>> all, Exchange<Integer> walk, int stepsLeft) {
        return walk.from().equals(walk.to())
                ? walk.received() > walk.given()
                : stepsLeft > 0
                        && all.stream()
                                .filter(next -> next.from().equals(walk.to()))
                                .anyMatch(next -> gains(
                                        all,
                                        new Exchange<>(
                                                walk.from(),
                                                next.to(),
                                                walk.given() * next.given(),
                                                walk.received() * next.received()),
                                        stepsLeft - 1));
    }

    @Provide
    Arbitrary<List<Long>> balances() {
        return Arbitraries.of(LongStream.range(0, 11).boxed().toList()).list().ofSize(5);
    }

    @Property
    void thePlanIsTheMostEqualOfTheBestAllocations(
            @ForAll("balances") List<Long> before,
            @ForAll @Size(5) List<@IntRange(min = 1, max = 2) Integer> weights,
            @ForAll @IntRange(max = 9) int budget,
            @ForAll @IntRange(max = 4) int reserveFifths,
            @ForAll @IntRange(max = 2) int epsilonHalves) {
        List<Integer> parties = List.of(0, 1, 2, 3, 4);
        boolean isAllowed = 2 * before.stream().filter(held -> held > 5).count()
                >= epsilonHalves * before.stream().filter(held -> held < 4).count();
        List<List<Long>> choices = before.stream()
                .map(held -> LongStream.rangeClosed(Math.min(held, 5), Math.max(held, 4))
                        .filter(kept -> 5 * kept >= reserveFifths * held)
                        .boxed()
                        .toList())
                .toList();
        Comparator<List<Long>> quality = Comparator.<List<Long>>comparingLong(after -> parties.stream()
                        .mapToLong(i -> weights.get(i) * after.get(i) * (before.get(i) < 4 ? 1 : -1))
                        .sum())
                .thenComparing(
                        after -> after.stream().mapToLong(held -> held).sorted().toArray(), Arrays::compare);
        List<List<Long>> feasible = Lists.cartesianProduct(choices).stream()
                .filter(after -> parties.stream()
                                .mapToLong(i -> after.get(i) - before.get(i))
                                .sum()
                        == 0)
                .filter(after -> parties.stream()
                                .mapToLong(i -> Math.max(0, after.get(i) - before.get(i)))
                                .sum()
                        <= (isAllowed ? budget : 0))
                .toList();
        PovertyProgram.Policy policy =
                new PovertyProgram.Policy(4, 5, budget, Rational.of(reserveFifths, 5), Rational.of(epsilonHalves, 2));
        PovertyProgram.Plan<Integer> plan = new PovertyProgram<>(
                        Maps.toMap(parties, before::get), Maps.toMap(parties, weights::get), policy)
                .solve();
        List<Long> after = List.copyOf(plan.balances().values());
        assertTrue(feasible.contains(after));
        assertEquals(0, quality.compare(Collections.max(feasible, quality), after));
        assertEquals(
                Rational.of(LorenzCurve.of(before).total()),
                plan.fractionalBalances().values().stream().reduce(Rational.ZERO, Rational::plus));
        assertTrue(LorenzCurve.of(after).gini().compareTo(LorenzCurve.of(before).gini()) <= 0);
    }
}
