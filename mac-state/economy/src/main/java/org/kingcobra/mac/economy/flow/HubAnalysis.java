package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.SimpleGraph;
import org.jgrapht.traverse.DegeneracyOrderingIterator;

/**
 * The hubs of a money-flow graph. The k-core is the largest set in which each party trades with at least k others of
 * the set, in either direction (Seidman, Network Structure and Minimum Degree, 1983).
 *
 * @param numbers for each party, the largest k whose k-core holds it
 * @param peelingOrder the certificate: all parties by ascending core number, each with at most that many later neighbors
 */
public record HubAnalysis<P extends Comparable<P>>(SortedMap<P, Integer> numbers, List<P> peelingOrder) {
    public HubAnalysis {
        numbers = ImmutableSortedMap.copyOf(numbers);
        peelingOrder = List.copyOf(peelingOrder);
    }

    /** Computes the core number of each party. */
    public static <P extends Comparable<P>> HubAnalysis<P> of(MoneyFlowGraph<P> graph) {
        SortedMap<P, Integer> numbers = new TreeMap<>();
        List<P> order = new ArrayList<>();
        BitSet peeled = new BitSet();
        int number = 0;
        Iterator<Integer> peeling = new DegeneracyOrderingIterator<>(graph.fill(new SimpleGraph<>(DefaultEdge.class)));
        while (peeling.hasNext()) {
            int party = peeling.next();
            number = Math.max(number, degree(graph.neighbors(party), peeled));
            peeled.set(party);
            numbers.put(graph.parties().get(party), number);
            order.add(graph.parties().get(party));
        }
        HubAnalysis<P> result = new HubAnalysis<>(numbers, order);
        result.verify(graph);
        return result;
    }

    private static int degree(int[] neighbors, BitSet peeled) {
        return (int)
                Arrays.stream(neighbors).filter(other -> !peeled.get(other)).count();
    }

    /** The parties of the k-core, ascending. */
    public List<P> core(int k) {
        return List.copyOf(Maps.filterValues(numbers, number -> number >= k).keySet());
    }

    /** The largest core number; 0 without edges. */
    public int degeneracy() {
        return numbers.values().stream().reduce(0, Math::max);
    }

    /**
     * Checks the certificate.
     *
     * @throws IllegalStateException if these are not the core numbers of the graph
     */
    public void verify(MoneyFlowGraph<P> graph) {
        graph.checkPartition(numbers.keySet().stream());
        graph.checkPartition(peelingOrder.stream());
        int[] byIndex = Ints.toArray(numbers.values());
        BitSet peeled = new BitSet();
        int previous = 0;
        for (P party : peelingOrder) {
            int index = graph.index(party);
            int number = byIndex[index];
            int[] neighbors = graph.neighbors(index);
            checkState(
                    number >= previous && degree(neighbors, peeled) <= number,
                    "expected a higher core number of %s",
                    party);
            checkState(
                    Arrays.stream(neighbors)
                                    .filter(other -> byIndex[other] >= number)
                                    .count()
                            >= number,
                    "expected a lower core number of %s",
                    party);
            peeled.set(index);
            previous = number;
        }
    }

    /**
     * The (k, l) D-core: the largest set in which each party has at least k payers and l payees of the set (Giatsidis,
     * Thilikos and Vazirgiannis, D-cores, 2011).
     *
     * @param peelingOrder the certificate: all other parties, each with too few payers or payees once the earlier ones are gone
     */
    public record DirectedCore<P extends Comparable<P>>(
            int payersMin, int payeesMin, List<P> parties, List<P> peelingOrder) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if a degree is negative
         */
        public DirectedCore {
            checkArgument(
                    payersMin >= 0 && payeesMin >= 0,
                    "expected degrees of at least 0, got %s and %s",
                    payersMin,
                    payeesMin);
            parties = List.copyOf(parties);
            peelingOrder = List.copyOf(peelingOrder);
        }

        /**
         * Checks the certificate.
         *
         * @throws IllegalStateException if this is not the D-core of the graph
         */
        public void verify(MoneyFlowGraph<P> graph) {
            graph.checkPartition(Stream.concat(parties.stream(), peelingOrder.stream()));
            BitSet peeled = new BitSet();
            IntPredicate stays = party -> degree(graph.payers[party], peeled) >= payersMin
                    && degree(graph.payees[party], peeled) >= payeesMin;
            for (P party : peelingOrder) {
                checkState(!stays.test(graph.index(party)), "expected a reason to peel %s", party);
                peeled.set(graph.index(party));
            }
            checkState(parties.stream().mapToInt(graph::index).allMatch(stays), "expected a core with nothing to peel");
        }
    }

    /** The D-core with k = {@code payersMin} and l = {@code payeesMin}. */
    public static <P extends Comparable<P>> DirectedCore<P> directed(
            MoneyFlowGraph<P> graph, int payersMin, int payeesMin) {
        int[] payers = Arrays.stream(graph.payers).mapToInt(row -> row.length).toArray();
        int[] payees = Arrays.stream(graph.payees).mapToInt(row -> row.length).toArray();
        BitSet core = new BitSet();
        core.set(0, payers.length);
        List<P> order = new ArrayList<>();
        ArrayDeque<Integer> pending = new ArrayDeque<>(core.stream().boxed().toList());
        while (!pending.isEmpty()) {
            int party = pending.remove();
            if (core.get(party) && (payers[party] < payersMin || payees[party] < payeesMin)) {
                core.clear(party);
                order.add(graph.parties().get(party));
                Arrays.stream(graph.payees[party]).forEach(payee -> payers[payee]--);
                Arrays.stream(graph.payers[party]).forEach(payer -> payees[payer]--);
                pending.addAll(Ints.asList(graph.neighbors(party)));
            }
        }
        DirectedCore<P> result = new DirectedCore<>(payersMin, payeesMin, graph.named(core.stream()), order);
        result.verify(graph);
        return result;
    }
}
