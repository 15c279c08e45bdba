package org.kingcobra.bft.time;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable acyclic graph of events, with their stamps and one total order. No result depends on the order of the input.
 *
 * <p>A graph names no processes, so it is cut into chains, which serve as the processes of the vector clocks (Agarwal and Garg,
 * PODC 2005). An event extends the first chain whose last event happened before it. With k chains, building takes
 * O((events + edges) k log k), and comparing two stamps O(log k).
 */
public final class CausalGraph {
    /** Components other than zero in all vector clocks together. */
    public static final int VECTOR_COMPONENTS_MAX = 1 << 24;

    /** The cause happened before the effect. Names are as in {@link NetEvent}. */
    public record Edge(String cause, String effect) {
        /**
         * Checks the names.
         *
         * @throws IllegalArgumentException if one is not a valid name of an event
         */
        public Edge {
            NetEvent.checkName(cause);
            NetEvent.checkName(effect);
        }

        /** The line of an edges file. */
        @Override
        public String toString() {
            return cause + "," + effect;
        }
    }

    /** The edges contain a cycle, so no order exists. */
    public static final class CycleException extends IllegalArgumentException {
        private final transient List<String> cycle;

        private CycleException(List<String> cycle) {
            super("expected no cycle, got " + String.join(" -> ", cycle));
            this.cycle = List.copyOf(cycle);
        }

        /** Events that each cause the next. The last is the first again. */
        public List<String> cycle() {
            return cycle;
        }
    }

    private static final class Vertex {
        final NetEvent event;
        final TreeSet<String> causes = new TreeSet<>();
        final List<Vertex> effects = new ArrayList<>();
        int stampedCauses;

        Vertex(NetEvent event) {
            this.event = event;
        }
    }

    private final Map<String, Vertex> vertices = new TreeMap<>();

    /** In the total order. */
    private final Map<String, EventStamp> stamps = new LinkedHashMap<>();

    private final List<Long> chainLengths = new ArrayList<>();

    private CausalGraph() {}

    /**
     * Builds the graph. An event that only an edge names has no partakers. A repeated edge counts once.
     *
     * @throws CycleException with one of the cycles
     * @throws IllegalArgumentException if two events have one name, or the stamps exceed {@link #VECTOR_COMPONENTS_MAX}
     */
    public static CausalGraph of(Collection<NetEvent> events, Collection<Edge> edges) {
        CausalGraph graph = new CausalGraph();
        for (NetEvent event : events) {
            checkArgument(
                    graph.vertices.put(event.name(), new Vertex(event)) == null,
                    "expected each event once, got '%s' again",
                    event.name());
        }
        for (Edge edge : edges) {
            Vertex effect = graph.declare(edge.effect);
            if (effect.causes.add(edge.cause)) {
                graph.declare(edge.cause).effects.add(effect);
            }
        }
        graph.stampAll();
        return graph;
    }

    private Vertex declare(String name) {
        return vertices.computeIfAbsent(name, _ -> new Vertex(NetEvent.of(name)));
    }

    /** Kahn's topological sort, one Lamport time after the other. */
    private void stampAll() {
        long components = 0;
        List<Vertex> ready = vertices.values().stream()
                .filter(vertex -> vertex.causes.isEmpty())
                .toList();
        while (!ready.isEmpty()) {
            List<Vertex> next = new ArrayList<>();
            for (Vertex vertex : ready) {
                EventStamp stamp =
                        extendChain(vertex.causes.stream().map(this::stamp).toList());
                stamps.put(vertex.event.name(), stamp);
                components += stamp.frontier().size();
                checkArgument(
                        components <= VECTOR_COMPONENTS_MAX,
                        "expected at most %s components in all vector clocks; split the graph",
                        VECTOR_COMPONENTS_MAX);
                for (Vertex effect : vertex.effects) {
                    if (++effect.stampedCauses == effect.causes.size()) {
                        next.add(effect);
                    }
                }
            }
            next.sort(Comparator.comparing(vertex -> vertex.event.name()));
            ready = next;
        }
        if (stamps.size() < vertices.size()) {
            throw new CycleException(cycle());
        }
    }

    private EventStamp extendChain(List<EventStamp> causes) {
        int chain = causes.stream()
                .flatMap(cause -> cause.frontier().stream())
                .filter(seen -> seen.number() == chainLengths.get(seen.process()))
                .mapToInt(EventId::process)
                .min()
                .orElse(chainLengths.size());
        if (chain == chainLengths.size()) {
            chainLengths.add(0L);
        }
        chainLengths.set(chain, chainLengths.get(chain) + 1);
        return EventStamp.after(causes, chain);
    }

    /** Each event without a stamp has a cause without one, so a walk along such causes must close. */
    private List<String> cycle() {
        Set<String> walked = new LinkedHashSet<>();
        String at = firstUnstamped(vertices.keySet());
        while (walked.add(at)) {
            at = firstUnstamped(vertex(at).causes);
        }
        List<String> path = new ArrayList<>(walked);
        path.add(at);
        return path.subList(path.indexOf(at), path.size()).reversed();
    }

    private String firstUnstamped(Set<String> names) {
        return names.stream()
                .filter(name -> !stamps.containsKey(name))
                .findFirst()
                .orElseThrow();
    }

    private Vertex vertex(String name) {
        checkArgument(vertices.containsKey(name), "expected an event of the graph, got '%s'", name);
        return requireNonNull(vertices.get(name));
    }

    /** The names of all events in a topological order: by Lamport clock, then by name. */
    public List<String> order() {
        return List.copyOf(stamps.keySet());
    }

    /** All events, in that order. */
    public List<NetEvent> events() {
        return stamps.keySet().stream().map(name -> vertex(name).event).toList();
    }

    /** All edges, in the order of their effects. */
    public List<Edge> edges() {
        return stamps.keySet().stream()
                .flatMap(effect -> causes(effect).stream().map(cause -> new Edge(cause, effect)))
                .toList();
    }

    /**
     * An event's direct causes, by name.
     *
     * @throws IllegalArgumentException for an unknown event
     */
    public List<String> causes(String event) {
        return List.copyOf(vertex(event).causes);
    }

    /**
     * An event's logical time.
     *
     * @throws IllegalArgumentException for an unknown event
     */
    public EventStamp stamp(String event) {
        checkArgument(stamps.containsKey(event), "expected an event of the graph, got '%s'", event);
        return requireNonNull(stamps.get(event));
    }

    /** The length of the vector clocks. It can exceed the least possible number of chains. */
    public int chains() {
        return chainLengths.size();
    }

    /** The number of pairs of events of which one happened before the other. */
    public long orderedPairs() {
        return stamps.values().stream()
                        .flatMap(stamp -> stamp.frontier().stream())
                        .mapToLong(EventId::number)
                        .sum()
                - stamps.size();
    }

    /** The number of pairs of events of which neither happened before the other. */
    public long concurrentPairs() {
        return stamps.size() * (stamps.size() - 1L) / 2 - orderedPairs();
    }

    /** The reasons why a list of names is not a topological order of this graph; empty if it is one. */
    public List<String> reasonsAgainst(List<String> order) {
        List<String> reasons = new ArrayList<>();
        Set<String> seen = new TreeSet<>();
        for (String name : order) {
            if (!vertices.containsKey(name)) {
                reasons.add(name + " is no event of the graph");
            } else if (!seen.add(name)) {
                reasons.add(name + " occurs again");
            } else {
                causes(name).stream()
                        .filter(cause -> !seen.contains(cause))
                        .forEach(cause -> reasons.add(name + " does not follow its cause " + cause));
            }
        }
        stamps.keySet().stream()
                .filter(name -> !seen.contains(name))
                .forEach(name -> reasons.add(name + " is missing"));
        return reasons;
    }
}
