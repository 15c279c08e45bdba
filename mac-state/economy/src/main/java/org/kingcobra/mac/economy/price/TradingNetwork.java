package org.kingcobra.mac.economy.price;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgrapht.Graph;
import org.jgrapht.Graphs;
import org.jgrapht.alg.matching.MaximumWeightBipartiteMatching;
import org.jgrapht.graph.DefaultDirectedGraph;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.DefaultWeightedEdge;
import org.jgrapht.graph.SimpleWeightedGraph;
import org.jgrapht.traverse.BreadthFirstIterator;
import org.kingcobra.bft.math.Rational;

/**
 * Sellers and buyers of one unit each, who trade only through price-setting traders. Traders post bids and asks; each
 * seller and buyer then accepts a best offer or none. An instance is exact and immutable. Invalid input is an
 * {@link IllegalArgumentException}. Source: Blume, Easley, Kleinberg and Tardos, Trading Networks with Price-Setting
 * Agents, EC 2007.
 */
public final class TradingNetwork {
    public static final long VALUE_MAX = 1L << 40;

    /** A seller or buyer, to whom one unit is worth {@code value}, from 0 to {@link #VALUE_MAX}. */
    public record Agent(String name, boolean sells, long value) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the value is from 0 to {@link #VALUE_MAX}
         */
        public Agent {
            checkArgument(
                    value >= 0 && value <= VALUE_MAX,
                    "expected a value from 0 to %s for %s, got %s",
                    VALUE_MAX,
                    name,
                    value);
        }

        public static Agent seller(String name, long value) {
            return new Agent(name, true, value);
        }

        public static Agent buyer(String name, long value) {
            return new Agent(name, false, value);
        }

        /** The link between this agent and a trader. */
        public Link via(String trader) {
            return new Link(this, trader);
        }

        /** The best of these prices for this agent, or their own value if that is better. */
        private Rational best(Stream<Rational> prices) {
            return prices.reduce(Rational.of(value), (a, b) -> sells ? Comparators.max(a, b) : Comparators.min(a, b));
        }
    }

    /** An edge of the network. */
    public record Link(Agent agent, String trader) {}

    /**
     * One play of the game.
     *
     * @param offers the bid or ask on every link
     * @param accepted the links on which a unit moves
     */
    public record Play(Map<Link, Rational> offers, Set<Link> accepted) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if an accepted link has no offer
         */
        public Play {
            offers = ImmutableMap.copyOf(offers);
            accepted = ImmutableSet.copyOf(accepted);
            checkArgument(offers.keySet().containsAll(accepted), "expected an offer on every accepted link");
        }

        /** The values of the buyers who buy, minus those of the sellers who sell. */
        public long welfare() {
            return accepted.stream()
                    .map(Link::agent)
                    .mapToLong(agent -> agent.sells() ? -agent.value() : agent.value())
                    .reduce(0, Math::addExact);
        }

        /** The asks that a trader collects, minus the bids that it pays. */
        public Rational profit(String trader) {
            return accepted.stream()
                    .filter(link -> link.trader().equals(trader))
                    .map(link -> link.agent().sells() ? Rational.ZERO.minus(offer(link)) : offer(link))
                    .reduce(Rational.ZERO, Rational::plus);
        }

        private Rational offer(Link link) {
            return requireNonNull(offers.get(link));
        }
    }

    private final ImmutableSet<Link> links;
    private final ImmutableListMultimap<Agent, Link> byAgent;
    private final ImmutableListMultimap<String, Link> byTrader;

    /**
     * A network with these links.
     *
     * @throws IllegalArgumentException if two different agents have one name
     */
    public TradingNetwork(Collection<Link> links) {
        this.links = ImmutableSet.copyOf(links);
        byAgent = Multimaps.index(this.links, Link::agent);
        byTrader = Multimaps.index(this.links, Link::trader);
        Set<String> names = new TreeSet<>();
        byAgent.keySet()
                .forEach(agent ->
                        checkArgument(names.add(agent.name()), "expected one agent called %s, got two", agent.name()));
    }

    /**
     * A subgame-perfect equilibrium, checked by {@link #isEquilibrium}. It maximizes welfare. Exactly the traders with an
     * essential link make a profit in it.
     */
    public Play equilibrium() {
        Set<Link> accepted = efficientTrades();
        Map<String, Rational> shadow = shadowPrices(accepted);
        ImmutableMap.Builder<Link, Rational> offers = ImmutableMap.builder();
        byAgent.asMap().forEach((agent, own) -> {
            Rational secondBest = agent.best(own.stream()
                    .filter(link -> !accepted.contains(link))
                    .map(link -> requireNonNull(shadow.get(link.trader()))));
            own.forEach(link -> offers.put(link, secondBest));
        });
        Play play = new Play(offers.buildOrThrow(), accepted);
        check(isEquilibrium(play), "%s is no equilibrium", play);
        return play;
    }

    /**
     * Whether every agent takes a best offer, every trader can deliver, and no trader gains by other offers.
     *
     * @throws IllegalArgumentException unless the play has an offer on exactly the network's links
     */
    public boolean isEquilibrium(Play play) {
        checkArgument(play.offers().keySet().equals(links), "expected one offer on each link of the network");
        return byAgent.keySet().stream().allMatch(agent -> choosesBest(agent, play))
                && byTrader.keySet().stream().allMatch(trader -> offersBest(trader, play));
    }

    private boolean choosesBest(Agent agent, Play play) {
        List<Link> taken =
                byAgent.get(agent).stream().filter(play.accepted()::contains).toList();
        Rational chosen = taken.isEmpty() ? Rational.of(agent.value()) : play.offer(taken.getFirst());
        return taken.size() <= 1
                && chosen.equals(agent.best(byAgent.get(agent).stream().map(play::offer)));
    }

    private boolean offersBest(String trader, Play play) {
        List<Rational> costs = new ArrayList<>();
        List<Rational> revenues = new ArrayList<>();
        int stock = 0;
        for (Link link : byTrader.get(trader)) {
            Agent agent = link.agent();
            Rational toBeat = agent.best(byAgent.get(agent).stream()
                    .filter(rival -> !rival.equals(link))
                    .map(play::offer));
            (agent.sells() ? costs : revenues).add(toBeat);
            if (play.accepted().contains(link)) {
                stock += agent.sells() ? 1 : -1;
            }
        }
        costs.sort(Comparator.naturalOrder());
        revenues.sort(Comparator.reverseOrder());
        Rational attainable = IntStream.range(0, Math.min(costs.size(), revenues.size()))
                .mapToObj(i -> revenues.get(i).minus(costs.get(i)))
                .filter(margin -> margin.signum() > 0)
                .reduce(Rational.ZERO, Rational::plus);
        return stock >= 0 && play.profit(trader).compareTo(attainable) >= 0;
    }

    /** A maximum-weight matching of the sellers and buyers who share a trader. */
    private Set<Link> efficientTrades() {
        Graph<Agent, DefaultWeightedEdge> gains = new SimpleWeightedGraph<>(DefaultWeightedEdge.class);
        byAgent.keySet().forEach(gains::addVertex);
        for (Link supply : links) {
            for (Link demand : byTrader.get(supply.trader())) {
                Agent seller = supply.agent();
                Agent buyer = demand.agent();
                if (seller.sells()
                        && !buyer.sells()
                        && buyer.value() > seller.value()
                        && !gains.containsEdge(seller, buyer)) {
                    Graphs.addEdge(gains, seller, buyer, (double) (buyer.value() - seller.value()));
                }
            }
        }
        Set<Agent> sellers = ImmutableSet.copyOf(Sets.filter(byAgent.keySet(), Agent::sells));
        Set<Agent> buyers = Sets.difference(byAgent.keySet(), sellers).immutableCopy();
        Set<DefaultWeightedEdge> matched = new MaximumWeightBipartiteMatching<>(gains, sellers, buyers)
                .getMatching()
                .getEdges();
        ImmutableSet.Builder<Link> accepted = ImmutableSet.builder();
        for (DefaultWeightedEdge pair : Sets.intersection(gains.edgeSet(), matched)) {
            Agent buyer = gains.getEdgeTarget(pair);
            Link supply = byAgent.get(gains.getEdgeSource(pair)).stream()
                    .filter(link -> links.contains(buyer.via(link.trader())))
                    .findFirst()
                    .orElseThrow();
            accepted.add(supply, buyer.via(supply.trader()));
        }
        return accepted.build();
    }

    /**
     * The value of a unit at each trader: a dual solution of the welfare program. The trades order these prices and
     * bound them. Weighting the bounds by rank makes every inequality strict that can be, so essential links earn a
     * margin.
     */
    private Map<String, Rational> shadowPrices(Set<Link> accepted) {
        Graph<String, DefaultEdge> atMost = new DefaultDirectedGraph<>(DefaultEdge.class);
        byTrader.keySet().forEach(atMost::addVertex);
        for (Link link : accepted) {
            boolean sells = link.agent().sells();
            byAgent.get(link.agent())
                    .forEach(rival -> atMost.addEdge((sells ? rival : link).trader(), (sells ? link : rival).trader()));
        }
        Set<Agent> trading = accepted.stream().map(Link::agent).collect(ImmutableSet.toImmutableSet());
        Map<String, Long> lower = new TreeMap<>();
        Map<String, Long> upper = new TreeMap<>();
        for (Link link : links) {
            Agent agent = link.agent();
            if (trading.contains(agent) && !accepted.contains(link)) {
                continue;
            }
            if (agent.sells() == accepted.contains(link)) {
                lower.merge(link.trader(), agent.value(), Math::max);
            } else {
                upper.merge(link.trader(), agent.value(), Math::min);
            }
        }
        long highest =
                links.stream().mapToLong(link -> link.agent().value()).max().orElse(0);
        Map<String, Long> ranks = new TreeMap<>();
        for (String trader : byTrader.keySet()) {
            new BreadthFirstIterator<>(atMost, trader).forEachRemaining(dearer -> {
                lower.merge(dearer, lower.getOrDefault(trader, 0L), Math::max);
                upper.merge(trader, upper.getOrDefault(dearer, highest), Math::min);
                ranks.merge(dearer, 1L, Long::sum);
            });
        }
        Map<String, Rational> prices = new TreeMap<>();
        ranks.forEach((trader, rank) -> {
            long least = lower.getOrDefault(trader, 0L);
            Rational room = Rational.of(upper.getOrDefault(trader, highest) - least);
            prices.put(trader, Rational.of(least).plus(room.times(Rational.of(rank, ranks.size() + 1L))));
        });
        return prices;
    }
}
