package org.kingcobra.demo;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.court.CourtRules;
import org.kingcobra.sim.random.RandomStream;

/** The members of a cloud and their conduct, generated from a seed. The group never sees it. */
public final class Population {
    public static final int MEMBERS_MIN = 16;
    public static final int MEMBERS_MAX = 2_048;

    /** Fusion and panels both need fewer than a third. */
    public static final int CORRUPT_PERMILLE_MAX = 333;

    static final int REPLICAS = 4;

    private static final int STORY_ROUNDS = 7;
    private static final int STORY_SELLERS = 6;

    /** An alarm for poor goods takes six honest ones. */
    private static final int STORY_BUYERS = 8;

    private static final int STORY_SENSORS = 7;

    /**
     * How often things go wrong, in a thousand.
     *
     * @param cheating of a cheat's trades
     * @param defects of the other sellers' trades
     * @param misjudging of an honest arbiter's votes
     */
    record Rates(int cheating, int defects, int misjudging) {
        static final Rates STORY = new Rates(1_000, 0, 0);
        static final Rates AT_SCALE = new Rates(250, 10, 50);
    }

    private final long seed;
    private final int rounds;
    private final Rates rates;
    private final SensorField field;
    private final List<String> buyers;
    private final List<String> sellers;
    private final List<String> arbiters;
    private final RandomStream lots;
    private final Map<String, MemberBehavior> conducts = new TreeMap<>();
    private final int tamperedReplica;

    private record Sizes(int buyers, int sellers, int arbiters) {}

    private Population(long seed, int rounds, Rates rates, SensorField field, Sizes sizes) {
        this.seed = seed;
        this.rounds = rounds;
        this.rates = rates;
        this.field = field;
        buyers = named("buyer", sizes.buyers);
        sellers = named("seller", sizes.sellers);
        arbiters = named("arbiter", sizes.arbiters);
        lots = RandomStream.named(seed, "population");
        // The attacker restarts it. A restart of the first leader would only add a wait for the leader timeout.
        tamperedReplica = 1 + lots.below(REPLICAS - 1);
    }

    /**
     * The short story: each kind of misbehavior once, and no honest mistakes. The roll has five arbiters, as that of a
     * new group.
     *
     * @param measured the sensors; empty for seven simulated ones
     */
    public static Population story(long seed, Optional<SensorField> measured) {
        SensorField field = measured.orElseGet(() -> SensorField.simulated(seed, STORY_SENSORS));
        Population population = new Population(
                seed, STORY_ROUNDS, Rates.STORY, field, new Sizes(STORY_BUYERS, STORY_SELLERS, CourtRules.SEATS));
        population.draw(population.buyers, MemberBehavior.DOUBLE_SPENDER, 1);
        population.draw(population.buyers, MemberBehavior.RIVAL, 1);
        population.draw(population.sellers, MemberBehavior.CHEAT, 1);
        population.draw(population.sellers, MemberBehavior.DENIER, 2);
        population.draw(population.sellers, MemberBehavior.OUTAGE, 1);
        population.draw(population.arbiters, MemberBehavior.FALSE_VOTER, 1);
        population.draw(field.constant(), MemberBehavior.BIASED, 1);
        return population;
    }

    /**
     * A quarter of the members are arbiters, an eighth are sensors, and the others buy or sell. Cheats cheat in a quarter of
     * their trades. Honest sellers have 1 % of defects, and honest arbiters err in 5 % of their votes.
     *
     * @param corruptPermille of each role, rounded down
     * @param rounds each seller gets one order in each
     */
    public static Population atScale(long seed, int members, int corruptPermille, int rounds) {
        checkArgument(members >= MEMBERS_MIN && members <= MEMBERS_MAX, "expected 16 to 2,048 members");
        checkArgument(corruptPermille >= 0 && corruptPermille <= CORRUPT_PERMILLE_MAX, "expected less than a third");
        checkArgument(rounds >= 1, "expected at least 1 round");
        int arbiters = Math.max(CourtRules.SEATS, members / 4);
        int sensors = Math.max(SensorField.SENSORS_MIN, members / 8);
        int traders = members - arbiters - sensors;
        Sizes sizes = new Sizes(traders - traders / 2, traders / 2, arbiters);
        Population population =
                new Population(seed, rounds, Rates.AT_SCALE, SensorField.simulated(seed, sensors), sizes);

        int badBuyers = sizes.buyers * corruptPermille / 1_000;
        int rivals = (badBuyers + 2) / 4;
        population.draw(population.buyers, MemberBehavior.RIVAL, rivals);
        population.draw(population.buyers, MemberBehavior.DOUBLE_SPENDER, badBuyers - rivals);
        int badSellers = sizes.sellers * corruptPermille / 1_000;
        int deniers = 2 * ((badSellers + 2) / 6); // About a third, in pairs.
        population.draw(population.sellers, MemberBehavior.DENIER, deniers);
        population.draw(population.sellers, MemberBehavior.CHEAT, badSellers - deniers);
        population.draw(population.sellers, MemberBehavior.OUTAGE, Math.max(1, sizes.sellers / 20));
        population.draw(population.arbiters, MemberBehavior.FALSE_VOTER, arbiters * corruptPermille / 1_000);
        int badSensors = sensors * corruptPermille / 1_000;
        population.draw(population.sensors(), MemberBehavior.EQUIVOCATOR, badSensors / 2);
        population.draw(population.sensors(), MemberBehavior.BIASED, badSensors - badSensors / 2);
        return population;
    }

    private static List<String> named(String role, int count) {
        return IntStream.range(0, count).mapToObj(i -> role + "-" + i).toList();
    }

    private void draw(List<String> role, MemberBehavior conduct, int count) {
        List<String> free = new ArrayList<>(with(MemberBehavior.HONEST, role));
        for (int i = 0; i < count; i++) {
            conducts.put(free.remove(lots.below(free.size())), conduct);
        }
    }

    public long seed() {
        return seed;
    }

    public int rounds() {
        return rounds;
    }

    /** The names of all members. */
    public List<String> members() {
        return Stream.of(buyers, sellers, arbiters, sensors())
                .flatMap(List::stream)
                .toList();
    }

    /** How many members are corrupt. */
    public int corrupt() {
        return (int)
                conducts.values().stream().filter(MemberBehavior::isCorrupt).count();
    }

    /** In the short story nothing is left to chance, so each offender must be caught. */
    boolean isStory() {
        return rates.equals(Rates.STORY);
    }

    Rates rates() {
        return rates;
    }

    SensorField field() {
        return field;
    }

    List<String> buyers() {
        return buyers;
    }

    List<String> sellers() {
        return sellers;
    }

    List<String> arbiters() {
        return arbiters;
    }

    List<String> sensors() {
        return field.sensors();
    }

    int tamperedReplica() {
        return tamperedReplica;
    }

    MemberBehavior conduct(String member) {
        return conducts.getOrDefault(member, MemberBehavior.HONEST);
    }

    List<String> with(MemberBehavior conduct) {
        return with(conduct, members());
    }

    List<String> with(MemberBehavior conduct, List<String> role) {
        return role.stream().filter(member -> conduct(member) == conduct).toList();
    }

    /** The honest member that a corrupt one wrongs. Two deniers share one buyer. */
    String victim(String member) {
        MemberBehavior conduct = conduct(member);
        int position = with(conduct).indexOf(member);
        List<String> victims = with(
                MemberBehavior.HONEST,
                conduct == MemberBehavior.DENIER || conduct == MemberBehavior.EQUIVOCATOR ? buyers : sellers);
        return victims.get((conduct == MemberBehavior.DENIER ? position / 2 : position) % victims.size());
    }

    /** A random choice that depends only on the seed and the event, and so not on the order of events. */
    boolean happens(int permille, String event) {
        return RandomStream.named(seed, event).below(1_000) < permille;
    }
}
