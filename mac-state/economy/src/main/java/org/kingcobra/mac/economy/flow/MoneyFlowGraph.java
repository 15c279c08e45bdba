package org.kingcobra.mac.economy.flow;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.ImmutableList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgrapht.Graph;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Payment;

/**
 * An immutable directed graph of payments, with one edge for all payments from one party to another. Amounts are whole
 * units of money. Their sum fits a {@code long}. The order of the payments does not matter.
 *
 * <p>Methods that take a party throw {@link IllegalArgumentException} if the graph lacks it.
 *
 * @param <P> the identifier of a party, such as a {@code ClientId} or a name
 */
public final class MoneyFlowGraph<P extends Comparable<P>> {
    /** The sum and the number of all payments from one party to another. */
    public record Edge<P>(P payer, P payee, long amount, long payments) {}

    private final ImmutableList<P> parties;
    private final ImmutableList<Edge<P>> edges;
    private final int[] firstEdges;
    private final long[] inflows;
    private final long[] outflows;
    private final long volume;
    private final long selfPayments;

    /** Indexes of each party's payees, ascending. */
    final int[][] payees;

    /** Indexes of each party's payers, ascending. */
    final int[][] payers;

    private MoneyFlowGraph(Builder<P> builder) {
        parties = ImmutableList.copyOf(builder.sums.keySet());
        volume = builder.volume;
        selfPayments = builder.selfPayments;
        int size = parties.size();
        firstEdges = new int[size + 1];
        inflows = new long[size];
        outflows = new long[size];
        payees = new int[size][];
        int[] inDegrees = new int[size];
        List<Edge<P>> all = new ArrayList<>();
        builder.sums.forEach((payer, row) -> {
            int from = index(payer);
            payees[from] = new int[row.size()];
            row.forEach((payee, sum) -> {
                int to = index(payee);
                payees[from][all.size() - firstEdges[from]] = to;
                all.add(new Edge<>(payer, parties.get(to), sum.amount, sum.payments));
                outflows[from] += sum.amount;
                inflows[to] += sum.amount;
                inDegrees[to]++;
            });
            firstEdges[from + 1] = all.size();
        });
        edges = ImmutableList.copyOf(all);
        payers = Arrays.stream(inDegrees).mapToObj(int[]::new).toArray(int[][]::new);
        for (int from = size - 1; from >= 0; from--) {
            for (int to : payees[from]) {
                payers[to][--inDegrees[to]] = from;
            }
        }
    }

    public static <P extends Comparable<P>> Builder<P> builder() {
        return new Builder<>();
    }

    /**
     * The graph of a ledger's payments, without splits and merges. The issuer pays new coins, and gets retired ones.
     *
     * @throws IllegalArgumentException if the payments are of several assets
     */
    public static MoneyFlowGraph<ClientId> of(Iterator<Payment> payments) {
        Builder<ClientId> builder = builder();
        Set<String> assets = new TreeSet<>();
        payments.forEachRemaining(payment -> {
            assets.add(payment.asset());
            checkArgument(assets.size() == 1, "expected payments of one asset, got %s: filter them", assets);
            if (payment.kind() != Payment.Kind.CHANGED) {
                builder.add(payment.from(), payment.to(), payment.amount());
            }
        });
        return builder.build();
    }

    /** All parties, ascending. */
    public List<P> parties() {
        return parties;
    }

    public boolean contains(P party) {
        return Collections.binarySearch(parties, party) >= 0;
    }

    /** All edges, by payer and then by payee. */
    public List<Edge<P>> edges() {
        return edges;
    }

    /** The edges on which a party is the payer. */
    public List<Edge<P>> edgesFrom(P payer) {
        int from = index(payer);
        return edges.subList(firstEdges[from], firstEdges[from + 1]);
    }

    /** The total that one party paid to another, or 0. */
    public long amount(P payer, P payee) {
        int from = index(payer);
        int place = Arrays.binarySearch(payees[from], index(payee));
        return place < 0 ? 0 : edges.get(firstEdges[from] + place).amount();
    }

    /** The total that a party received from others. */
    public long inflow(P party) {
        return inflows[index(party)];
    }

    /** The total that a party paid to others. */
    public long outflow(P party) {
        return outflows[index(party)];
    }

    /** Inflow plus outflow. */
    public long turnover(P party) {
        return inflow(party) + outflow(party);
    }

    /** Inflow minus outflow: the growth of the party's cash reserve. The storage of all parties sums to 0. */
    public long storage(P party) {
        return inflow(party) - outflow(party);
    }

    /** The sum of all edges' amounts. */
    public long volume() {
        return volume;
    }

    /** The number of payments on all edges. */
    public long payments() {
        return edges.stream().mapToLong(Edge::payments).sum();
    }

    /** The number of payments whose payer was the payee. They are on no edge. */
    public long selfPayments() {
        return selfPayments;
    }

    /** Renames the parties. Parties that get the same name become one, such as the firms of one industry. */
    public <Q extends Comparable<Q>> MoneyFlowGraph<Q> contract(Function<P, Q> name) {
        Builder<Q> merged = builder();
        merged.selfPayments = selfPayments;
        parties.forEach(party -> merged.addParty(name.apply(party)));
        edges.forEach(edge -> merged.add(name.apply(edge.payer), name.apply(edge.payee), edge.amount, edge.payments));
        return merged.build();
    }

    int index(P party) {
        int index = Collections.binarySearch(parties, party);
        checkArgument(index >= 0, "expected a party of the graph, got %s", party);
        return index;
    }

    void checkDistinct(P source, P sink) {
        checkArgument(index(source) != index(sink), "expected a sink that is not the source, got %s twice", sink);
    }

    void checkPartition(Stream<P> listed) {
        checkState(listed.sorted().toList().equals(parties), "expected each party of the graph exactly once");
    }

    /** Adds the parties' indexes and their edges to an empty graph. */
    <E> Graph<Integer, E> fill(Graph<Integer, E> empty) {
        IntStream.range(0, payees.length).forEach(empty::addVertex);
        empty.vertexSet().forEach(from -> Arrays.stream(payees[from]).forEach(to -> empty.addEdge(from, to)));
        return empty;
    }

    List<P> named(IntStream indexes) {
        return indexes.mapToObj(parties::get).toList();
    }

    /** Breadth-first search. Maps each party that a walk of allowed parties reaches to the party before it. */
    static Map<Integer, Integer> search(int[][] next, int start, IntPredicate isAllowed) {
        Map<Integer, Integer> parents = new TreeMap<>();
        ArrayDeque<Integer> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty()) {
            int from = queue.remove();
            for (int to : next[from]) {
                if (isAllowed.test(to) && parents.putIfAbsent(to, from) == null) {
                    queue.add(to);
                }
            }
        }
        return parents;
    }

    /** Indexes of a party's payers and payees, each once. */
    int[] neighbors(int party) {
        return IntStream.concat(
                        Arrays.stream(payees[party]),
                        Arrays.stream(payers[party]).filter(payer -> Arrays.binarySearch(payees[party], payer) < 0))
                .toArray();
    }

    /** Adds payments up. Its memory grows with the edges, not with the payments. It is not thread-safe. */
    public static final class Builder<P extends Comparable<P>> {
        private final TreeMap<P, TreeMap<P, Sum>> sums = new TreeMap<>();
        private long volume;
        private long payments;
        private long selfPayments;

        private Builder() {}

        /** Adds a party, which needs no payments. */
        public Builder<P> addParty(P party) {
            sums.computeIfAbsent(party, absent -> new TreeMap<>());
            return this;
        }

        /** Adds one payment. */
        public Builder<P> add(P payer, P payee, long amount) {
            return add(payer, payee, amount, 1);
        }

        /**
         * Adds several payments by their sum and their count. A further part of a counted payment has the count 0.
         *
         * @throws IllegalArgumentException if the amount is below 1, the count is negative, or a total would exceed
         *     2^63 - 1; nothing is added
         */
        public Builder<P> add(P payer, P payee, long amount, long count) {
            checkArgument(amount >= 1, "expected an amount of at least 1, got %s", amount);
            checkArgument(count >= 0, "expected at least 0 payments, got %s", count);
            checkArgument(
                    amount <= Long.MAX_VALUE - volume && count <= Long.MAX_VALUE - payments,
                    "expected payments that sum to less than 2^63: use a shorter period or a larger unit");
            payments += count;
            TreeMap<P, Sum> row = sums.computeIfAbsent(payer, absent -> new TreeMap<>());
            if (payer.compareTo(payee) == 0) {
                selfPayments += count;
                return this;
            }
            Sum sum = row.computeIfAbsent(payee, absent -> new Sum());
            if (sum.payments == 0) {
                addParty(payee);
            }
            sum.amount += amount;
            sum.payments += count;
            volume += amount;
            return this;
        }

        public MoneyFlowGraph<P> build() {
            return new MoneyFlowGraph<>(this);
        }
    }

    private static final class Sum {
        long amount;
        long payments;
    }
}
