package org.kingcobra.advice;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.kingcobra.advice.SeedFlow.Edge;

/**
 * The merit of members who cite each other, as one reader sees it from the reader's own seeds. docs/internals/advice.md explains the method.
 *
 * <ol>
 *   <li>A citation's capacity is its absolute rating, halved for each full half-life of its age, which is 30 days by default.
 *   <li>A member's citations are scaled down until their sum fits the member's voice, which follows from PageRank around the seeds.
 *   <li>Trust is the maximum flow from the seeds over positive citations. Blame is the same with one negative last citation.
 *   <li>Merit is (trust + 1) / (trust + blame + 2). The two minimum cuts explain it.
 * </ol>
 *
 * <p>No flow to a member starts at or passes through that member, so the other seeds judge a seed. Flows are exact in units of 2^-32 rating
 * points. Equal citations give equal scores on every machine. An instance is immutable. Merit is computed by readers, and is too costly for
 * a replicated command.
 *
 * @param <M> identifies a member by {@code equals} and {@code hashCode}
 */
public final class Merit<M> {
    /** Ratings range from minus this to plus this. */
    public static final int RATING_MAX = 10;

    /** By default a citation loses half of its capacity after each 30 days. */
    public static final long HALF_LIFE_MILLIS = 30L * 24 * 60 * 60 * 1_000;

    private static final long POINT = 1L << 32;
    private static final double RESTART = 0.15;
    private static final int VOICE_FACTOR = 32;
    private static final long WALKERS = 1L << 56;
    private static final int RING_PRAISE_MIN = 10;
    private static final int RING_PRAISE_PER_TRUST = 20;
    private static final int FADED_DIVISOR = 100;

    /**
     * One member's opinion of another. It replaces earlier citations of the same pair, so a rating of 0 withdraws them.
     *
     * @param rating from -10 to 10, with any fraction; the constructor throws an {@link IllegalArgumentException} for another
     * @param timeMillis since 1970
     */
    public record Citation<M>(M from, M to, double rating, long timeMillis) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException unless the rating is from -10 to 10
         */
        public Citation {
            checkArgument(
                    rating >= -RATING_MAX && rating <= RATING_MAX, "expected a rating from -10 to 10, got %s", rating);
        }
    }

    /**
     * The standing of one member, in rating points.
     *
     * @param praise the faded sum of all positive citations of the member, from any key
     */
    public record Score<M>(M member, boolean isSeed, double trust, double blame, double praise) {
        /** Between 0 and 1. It is 1/2 for a member of whom the seeds know nothing. */
        public double merit() {
            return (trust + 1) / (trust + blame + 2);
        }

        /** Whether the member has much praise that the seeds do not back, as in a ring of keys that praise each other. This is a hint. */
        public boolean isRingSuspect() {
            return !isSeed && praise >= RING_PRAISE_MIN && praise > RING_PRAISE_PER_TRUST * trust;
        }
    }

    /**
     * A citation in a minimum cut.
     *
     * @param capacity in rating points, after fading and voice; the flow uses all of it
     */
    public record Bottleneck<M>(Citation<M> citation, double capacity) {}

    /**
     * A score with the citations that limit it, the largest first. The capacities of each cut add up to its flow.
     * Of several minimum cuts, this is the nearest to the member.
     */
    public record Explanation<M>(Score<M> score, List<Bottleneck<M>> trustCut, List<Bottleneck<M>> blameCut) {}

    private final Map<M, Integer> indexes = new LinkedHashMap<>();
    private final List<M> members;
    private final List<Citation<M>> citations;

    /** One for each citation. Member i has two nodes: i receives the positive citations, and n + i the negative ones. */
    private final List<Edge> edges;

    private final boolean[] isSeed;
    private final long[] praise;
    private final long halfLifeMillis;
    private final OptionalLong fadedAgeMillis;

    private Merit(Collection<Citation<M>> given, Collection<M> seeds, long nowMillis, long halfLifeMillis) {
        this.halfLifeMillis = halfLifeMillis;
        seeds.forEach(this::register);
        int seedCount = indexes.size();
        Map<List<M>, Citation<M>> newest = new LinkedHashMap<>();
        for (Citation<M> citation : given) {
            if (citation.timeMillis <= nowMillis && !citation.from.equals(citation.to)) {
                register(citation.from);
                register(citation.to);
                newest.merge(
                        List.of(citation.from, citation.to),
                        citation,
                        (old, other) -> old.timeMillis > other.timeMillis ? old : other);
            }
        }
        members = List.copyOf(indexes.keySet());
        isSeed = new boolean[2 * members.size()];
        Arrays.fill(isSeed, 0, seedCount, true);
        citations = newest.values().stream()
                .filter(citation -> faded(citation, nowMillis) > 0)
                .toList();
        List<Edge> faded = citations.stream()
                .map(citation -> new Edge(
                        indexOf(citation.from),
                        indexOf(citation.to) + (citation.rating < 0 ? members.size() : 0),
                        faded(citation, nowMillis)))
                .toList();
        List<Edge> positive =
                faded.stream().filter(edge -> edge.to() < members.size()).toList();
        praise = new long[members.size()];
        positive.forEach(edge -> praise[edge.to()] += edge.capacity());
        edges = withinVoices(faded, voices(positive, seedCount));
        fadedAgeMillis = ageIfFaded(newest.values(), nowMillis);
    }

    private OptionalLong ageIfFaded(Collection<Citation<M>> all, long nowMillis) {
        List<Citation<M>> ofSeeds = all.stream()
                .filter(citation -> isSeed[indexOf(citation.from)] && citation.rating > 0)
                .toList();
        long given = ofSeeds.stream().mapToLong(Merit::units).sum();
        long left = ofSeeds.stream().mapToLong(old -> faded(old, nowMillis)).sum();
        return left < given / FADED_DIVISOR
                ? ofSeeds.stream().mapToLong(old -> nowMillis - old.timeMillis).max()
                : OptionalLong.empty();
    }

    /**
     * Prepares the graph, in time proportional to the number of citations.
     *
     * @param citations of one pair the newest counts, and the last of equally new ones; those of oneself and those after
     *     {@code nowMillis} are ignored
     * @param seeds the members whom the reader trusts without evidence
     * @param nowMillis since 1970
     * @throws IllegalArgumentException if there is no seed
     */
    public static <M> Merit<M> of(Collection<Citation<M>> citations, Collection<M> seeds, long nowMillis) {
        return of(citations, seeds, nowMillis, HALF_LIFE_MILLIS);
    }

    /**
     * As {@link #of(Collection, Collection, long)}, with another half-life.
     *
     * @param halfLifeMillis with {@link Long#MAX_VALUE} nothing fades
     * @throws IllegalArgumentException if there is no seed, or the half-life is not positive
     */
    public static <M> Merit<M> of(
            Collection<Citation<M>> citations, Collection<M> seeds, long nowMillis, long halfLifeMillis) {
        checkArgument(!seeds.isEmpty(), "expected at least one seed: name a member whom you trust");
        checkArgument(halfLifeMillis > 0, "expected a half-life of at least 1 ms, got %s", halfLifeMillis);
        return new Merit<>(citations, seeds, nowMillis, halfLifeMillis);
    }

    /**
     * The age of the seeds' oldest positive citation, if those citations together keep less than a hundredth of their
     * capacity. All merits are then close to 1/2, and a half-life above this age brings them back. Otherwise it is empty.
     */
    public OptionalLong fadedAgeMillis() {
        return fadedAgeMillis;
    }

    /** The seeds, then all other members of the citations, in the order of their first appearance. */
    public List<M> members() {
        return members;
    }

    /** The scores of all members, the highest merit first, and equals in the order of {@link #members()}. */
    public List<Score<M>> ranking() {
        return ranking(done -> {});
    }

    /**
     * As {@link #ranking()}. It takes two maximum flows for each member.
     *
     * @param progress receives the number of members that are done, after each of them
     */
    public List<Score<M>> ranking(IntConsumer progress) {
        SeedFlow flows = new SeedFlow(edges, isSeed);
        List<Score<M>> scores = new ArrayList<>();
        for (int member = 0; member < members.size(); member++) {
            scores.add(score(flows, member));
            progress.accept(scores.size());
        }
        scores.sort(Comparator.<Score<M>>comparingDouble(Score::merit).reversed());
        return List.copyOf(scores);
    }

    /** The score of one member with its cuts. An unknown member has the merit 1/2 and empty cuts. */
    public Explanation<M> explain(M member) {
        int index = indexOf(member);
        if (index < 0) {
            return new Explanation<>(new Score<>(member, false, 0, 0, 0), List.of(), List.of());
        }
        SeedFlow flows = new SeedFlow(edges, isSeed);
        return new Explanation<>(
                score(flows, index),
                bottlenecks(flows.cut(index, index)),
                bottlenecks(flows.cut(members.size() + index, index)));
    }

    /** The seeds that have no positive citation that still counts. No trust flows from them. */
    public List<M> silentSeeds() {
        long[] given = sumsByCiter(
                edges.stream().filter(edge -> edge.to() < members.size()).toList());
        return IntStream.range(0, members.size())
                .filter(member -> isSeed[member] && given[member] == 0)
                .mapToObj(members::get)
                .toList();
    }

    private Score<M> score(SeedFlow flows, int member) {
        return new Score<>(
                members.get(member),
                isSeed[member],
                points(flows.flow(member, member)),
                points(flows.flow(members.size() + member, member)),
                points(praise[member]));
    }

    private List<Bottleneck<M>> bottlenecks(IntStream cut) {
        return cut.mapToObj(edge -> new Bottleneck<>(
                        citations.get(edge), points(edges.get(edge).capacity())))
                .sorted(Comparator.<Bottleneck<M>>comparingDouble(Bottleneck::capacity)
                        .reversed())
                .toList();
    }

    /**
     * Shares 32 times the seeds' positive capacity by PageRank with restarts at the seeds. A walk that cannot continue
     * restarts too, so a rank is a member's share of all visits of walks from the seeds. Visits are whole numbers,
     * whose sums do not depend on the order.
     */
    private double[] voices(List<Edge> positive, int seedCount) {
        long[] given = sumsByCiter(positive);
        long[] visits = new long[members.size()];
        long[] walkers = new long[members.size()];
        Arrays.fill(walkers, 0, seedCount, WALKERS / seedCount);
        while (Arrays.stream(walkers).anyMatch(count -> count > 0)) {
            long[] next = new long[walkers.length];
            for (Edge edge : positive) {
                next[edge.to()] += (long) ((1 - RESTART) * walkers[edge.from()] * edge.capacity() / given[edge.from()]);
            }
            for (int member = 0; member < visits.length; member++) {
                visits[member] += walkers[member];
            }
            walkers = next;
        }
        double perVisit = (double) VOICE_FACTOR
                * Arrays.stream(given, 0, seedCount).sum()
                / Arrays.stream(visits).sum();
        return Arrays.stream(visits).mapToDouble(count -> count * perVisit).toArray();
    }

    private List<Edge> withinVoices(List<Edge> faded, double[] voices) {
        long[] given = sumsByCiter(faded);
        return faded.stream()
                .map(edge -> new Edge(edge.from(), edge.to(), (long)
                        (edge.capacity() * Math.min(1, voices[edge.from()] / given[edge.from()]))))
                .toList();
    }

    private long[] sumsByCiter(List<Edge> some) {
        long[] sums = new long[members.size()];
        some.forEach(edge -> sums[edge.from()] += edge.capacity());
        return sums;
    }

    private long faded(Citation<?> citation, long nowMillis) {
        long halvings = Long.divideUnsigned(nowMillis - citation.timeMillis, halfLifeMillis);
        return units(citation) >> Math.min(halvings, Long.SIZE - 1);
    }

    private static long units(Citation<?> citation) {
        return Math.round(Math.abs(citation.rating) * POINT);
    }

    private static double points(long units) {
        return (double) units / POINT;
    }

    private void register(M member) {
        indexes.putIfAbsent(member, indexes.size());
    }

    private int indexOf(M member) {
        return indexes.getOrDefault(member, -1);
    }
}
