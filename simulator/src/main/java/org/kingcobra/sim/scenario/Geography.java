package org.kingcobra.sim.scenario;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kingcobra.sim.random.RandomStream;

/**
 * Where the hosts of a run are: a round trip for each pair, and a rate up and down for each. It is immutable.
 *
 * <p>Its text is a list of rules with commas between, such as {@code rtt=10,mbit=100,r3/rtt=200}. A later rule overrides
 * an earlier one. Without a rule, a round trip takes no time and a rate has no limit.
 *
 * <ul>
 *   <li>{@code rtt=80} is a round trip in milliseconds.
 *   <li>{@code up=5} and {@code down=50} are the rates of a host in Mbit/s, and {@code mbit=20} is both. 0 is no limit.
 *   <li>{@code site=2} gives a host the round trips that the rules name for replica 2. It keeps its own rates.
 * </ul>
 *
 * <p>A prefix limits a rule to some hosts: {@code r3/} to replica 3, {@code c0/} to client 0, and {@code r/} or {@code
 * c/} to all replicas or clients. A round trip may name a pair, as in {@code r0-r1/rtt=30}.
 *
 * <p>These names stand for rules: {@code continent} for {@code rtt=80}, {@code world} for {@code rtt=300}, {@code thin}
 * for {@code rtt=80,mbit=20}, and {@code far-replica} for {@code rtt=10,r3/rtt=200}.
 */
public final class Geography {
    /** No geography: messages travel one by one and in any order, and their size does not matter. Its text is empty. */
    public static final Geography NONE = new Geography(List.of());

    /** The text for which {@link #of} generates a geography. */
    public static final String RANDOM = "random";

    private static final ImmutableMap<String, String> NAMED = ImmutableMap.of(
            "continent", "rtt=80", "world", "rtt=300", "thin", "rtt=80,mbit=20", "far-replica", "rtt=10,r3/rtt=200");

    private static final String HOSTS = "([rc](?:0|[1-9][0-9]?)?)";
    private static final Pattern RULE =
            Pattern.compile("(?:" + HOSTS + "(?:-" + HOSTS + ")?/)?(rtt|up|down|mbit|site)=([0-9]{1,5})");
    private static final Splitter RULES = Splitter.on(',');
    private static final String ROUND_TRIP = "rtt";
    private static final String SITE = "site";
    private static final long MILLION = 1_000_000;

    private static final List<Integer> RANDOM_MILLIS = List.of(0, 2, 10, 30, 80, 160, 300);
    private static final List<Integer> RANDOM_MBIT = List.of(0, 10, 20, 20, 100, 1_000);
    private static final int RANDOM_SITES_MAX = 4;

    /** One rule. An empty name stands for all hosts. */
    private record Rule(String hosts, String peers, String key, int value) {
        boolean isRate() {
            return !key.equals(ROUND_TRIP) && !key.equals(SITE);
        }

        boolean covers(String host, String peer) {
            return names(hosts, host) && names(peers, peer);
        }

        private static boolean names(String some, String host) {
            return some.length() <= 1 ? host.startsWith(some) : host.equals(some);
        }

        @Override
        public String toString() {
            return hosts + (peers.isEmpty() ? "" : "-" + peers) + (hosts.isEmpty() ? "" : "/") + key + "=" + value;
        }
    }

    private final ImmutableList<Rule> rules;

    private Geography(List<Rule> rules) {
        this.rules = ImmutableList.copyOf(rules);
    }

    /**
     * Reads rules and names.
     *
     * @throws IllegalArgumentException if a part of the text is neither
     */
    public static Geography parse(String text) {
        return text.isEmpty()
                ? NONE
                : new Geography(RULES.splitToStream(text)
                        .flatMap(word -> RULES.splitToStream(NAMED.getOrDefault(word, word)))
                        .map(Geography::rule)
                        .toList());
    }

    private static Rule rule(String text) {
        Matcher parts = RULE.matcher(text);
        checkArgument(
                parts.matches() && (parts.group(2) == null || ROUND_TRIP.equals(parts.group(3))),
                "expected a geography from %s, or rules such as rtt=80,mbit=20,r3/up=5,r0-r1/rtt=30,c/site=0, got '%s'",
                NAMED.keySet(),
                text);
        return new Rule(
                Strings.nullToEmpty(parts.group(1)),
                Strings.nullToEmpty(parts.group(2)),
                parts.group(3),
                Integer.parseInt(parts.group(4)));
    }

    /**
     * The geography of one schedule. It is generated from the seed if the text is {@link #RANDOM}, with round trips of 0
     * to 300 ms and rates from 10 Mbit/s. Any other text is {@linkplain #parse parsed}.
     *
     * @throws IllegalArgumentException if the text is no geography
     */
    public static Geography of(String text, long seed, int replicas) {
        return parse(text.equals(RANDOM) ? draw(RandomStream.named(seed, "geography"), replicas) : text);
    }

    private static String draw(RandomStream random, int replicas) {
        List<String> words = new ArrayList<>();
        words.add("rtt=" + random.pick(RANDOM_MILLIS));
        words.add("mbit=" + random.pick(RANDOM_MBIT));
        if (random.below(3) == 0) {
            int sites = Math.min(replicas, 2 + random.below(RANDOM_SITES_MAX - 1));
            for (int site = 0; site < sites; site++) {
                for (int other = 0; other < site; other++) {
                    words.add("r" + other + "-r" + site + "/rtt=" + random.pick(RANDOM_MILLIS));
                }
            }
            for (int replicaId = sites; replicaId < replicas; replicaId++) {
                words.add("r" + replicaId + "/site=" + random.below(sites));
            }
            words.add("c/site=" + random.below(sites));
            words.add("c0/site=" + random.below(sites));
        } else if (random.below(2) == 0) {
            words.add(drawHosts(random, replicas) + "/rtt=" + random.pick(RANDOM_MILLIS));
        }
        if (random.below(3) == 0) {
            words.add(drawHosts(random, replicas) + random.pick(List.of("/up=", "/down=")) + random.pick(RANDOM_MBIT));
        }
        return String.join(",", words);
    }

    private static String drawHosts(RandomStream random, int replicas) {
        int generated = random.below(replicas + 1);
        return generated < replicas ? "r" + generated : "c";
    }

    /** Whether this is {@link #NONE}. */
    public boolean isNone() {
        return rules.isEmpty();
    }

    /** The one-way delay between two nodes of a run with this many replicas. The clients follow the replicas. */
    public long delayMicros(int from, int to, int replicas) {
        String here = site(host(from, replicas));
        String there = site(host(to, replicas));
        return here.equals(there)
                ? 0
                : 500L
                        * last(rule -> rule.key().equals(ROUND_TRIP)
                                        && (rule.covers(here, there) || rule.covers(there, here)))
                                .orElse(0);
    }

    /** The rate at which a node can send; 0 if it has no limit. */
    public long upBitsPerSecond(int node, int replicas) {
        return rate("up", host(node, replicas));
    }

    /** The rate at which a node can receive; 0 if it has no limit. */
    public long downBitsPerSecond(int node, int replicas) {
        return rate("down", host(node, replicas));
    }

    /** A time that no round trip exceeds on idle links. */
    public long roundTripMicrosMax() {
        return 1_000L
                * rules.stream()
                        .filter(rule -> rule.key().equals(ROUND_TRIP))
                        .mapToInt(Rule::value)
                        .max()
                        .orElse(0);
    }

    /** A time in which every host can send or receive this many bytes. */
    public long transferMicrosMax(long bytes) {
        return rules.stream()
                .filter(rule -> rule.isRate() && rule.value() > 0)
                .mapToLong(rule -> Math.ceilDiv(bytes * Byte.SIZE, rule.value()))
                .max()
                .orElse(0);
    }

    private static String host(int node, int replicas) {
        return node < replicas ? "r" + node : "c" + (node - replicas);
    }

    private String site(String host) {
        return last(rule -> rule.key().equals(SITE) && rule.covers(host, ""))
                .map(site -> "r" + site)
                .orElse(host);
    }

    private long rate(String direction, String host) {
        return MILLION
                * last(rule -> List.of(direction, "mbit").contains(rule.key()) && rule.covers(host, ""))
                        .orElse(0);
    }

    private Optional<Integer> last(Predicate<Rule> applies) {
        return rules.reverse().stream().filter(applies).findFirst().map(Rule::value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Geography that && rules.equals(that.rules);
    }

    @Override
    public int hashCode() {
        return rules.hashCode();
    }

    /** The rules, as {@link #parse} reads them. */
    @Override
    public String toString() {
        return Joiner.on(',').join(rules);
    }
}
