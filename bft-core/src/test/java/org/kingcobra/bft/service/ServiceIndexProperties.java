package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.testing.ServiceHarness;

/** A map and its indexes equal a {@link TreeMap} under undo, flushes, restoring and an upgrade. */
class ServiceIndexProperties {
    /** Some begin others, and some have the lowest and the highest bytes. */
    private static final List<String> TEXTS = List.of("", "\0", "bob", "bob\0", "bobby", "\u00fe", "\uffff");

    private static final List<Long> NUMBERS = List.of(Long.MIN_VALUE, -1L, 0L, 1L, 200L, 256L, Long.MAX_VALUE);

    enum Refusal {
        TAKEN,
        UNDONE
    }

    enum Verb {
        PUT,
        REMOVE,
        CLEAR_TEAM
    }

    record Player(String team, long shirt) {}

    record Step(Verb verb, String name, Player player, boolean isUndone, boolean isRestored) implements Command<Done> {
        /** A command cannot hold the lowest byte, so it travels as the next one. */
        Step replacing(char old, char next) {
            return new Step(
                    verb,
                    name.replace(old, next),
                    new Player(player.team().replace(old, next), player.shirt()),
                    isUndone,
                    isRestored);
        }
    }

    /** Adds or removes so many entries that the map and its indexes move their buffers to pages. */
    record Ballast(boolean isAdded) implements Command<Done> {}

    static final class League {
        final ServiceMap<String, Player> players;
        final ServiceIndex<String, String, Player> byTeam;
        final ServiceIndex<Player, String, Player> byValue;
        final ServiceIndex<Long, String, Player> byShirt;

        League(Definition service) {
            players = service.map("players", String.class, Player.class);
            byTeam = players.index("team", String.class, Player::team);
            byValue = players.index("value", Player.class, player -> player).unique(Refusal.TAKEN);
            byShirt = service.since(2).index(players, "shirt", Long.class, Player::shirt);
            service.since(2).migrate(players, ServiceIndexProperties::migrated, byValue);
            service.action(Ballast.class, (ballast, call) -> {
                byTeam.withKey("ballast").clear();
                for (int i = 0; ballast.isAdded() && i < 70; i++) {
                    players.put(i + "x".repeat(1_900), new Player("ballast", i));
                }
            });
            service.action(Step.class, (sent, call) -> {
                Step step = sent.replacing('\1', '\0');
                try {
                    switch (step.verb()) {
                        case PUT -> players.put(step.name(), step.player());
                        case REMOVE -> players.remove(step.name());
                        case CLEAR_TEAM -> byTeam.withKey(step.player().team()).clear();
                    }
                } catch (RefusedException e) { // No undo follows, so a refused write must have changed nothing.
                    call.require(e.is(Refusal.TAKEN), Refusal.UNDONE);
                }
                call.require(!step.isUndone(), Refusal.UNDONE);
            });
        }
    }

    private static Player migrated(Player old) {
        return new Player(old.team(), ~old.shirt());
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Boolean> seldom = Arbitraries.integers().between(0, 4).map(generated -> generated == 3);
        return Combinators.combine(
                        Arbitraries.integers().between(-5, 2).map(generated -> Verb.values()[Math.max(0, generated)]),
                        Arbitraries.of(TEXTS),
                        Combinators.combine(Arbitraries.of(TEXTS), Arbitraries.of(NUMBERS))
                                .as(Player::new),
                        seldom,
                        seldom)
                .as(Step::new)
                .list()
                .ofMaxSize(30);
    }

    @Property(tries = 200)
    @Tag("heavy")
    void everyRangeEqualsTheModel(@ForAll("steps") List<Step> before, @ForAll("steps") List<Step> after) {
        TreeMap<String, Player> model = new TreeMap<>();
        ServiceHarness harness = ServiceHarness.with(Services.mount(1, "league", League::new));
        harness.switchTo(1, 1);
        harness = play(harness, before, model);
        harness.switchTo(1, 2);
        model.replaceAll((name, player) -> migrated(player));
        assertIndex(harness.service(League.class).byTeam, TEXTS, Player::team, model);
        harness.advance(Duration.ofSeconds(1));
        League league = play(harness, after, model).service(League.class);
        assertIndex(league.byTeam, TEXTS, Player::team, model);
        assertIndex(league.byShirt, NUMBERS, Player::shirt, model);
        for (String team : TEXTS) {
            assertEquals(
                    league.byTeam.withKey(team).size(),
                    league.byValue.withPrefix(team).size());
        }
    }

    private static ServiceHarness play(ServiceHarness start, List<Step> steps, Map<String, Player> model) {
        ServiceHarness harness = start;
        for (Step step : steps) {
            assertEquals(
                    !step.isUndone(),
                    harness.execute(ServiceHarness.identity("alice"), step.replacing('\0', '\1'))
                            .isDone());
            if (!step.isUndone()) {
                switch (step.verb()) {
                    case PUT ->
                        model.compute(
                                step.name(), (name, old) -> model.containsValue(step.player()) ? old : step.player());
                    case REMOVE -> model.remove(step.name());
                    case CLEAR_TEAM ->
                        model.values()
                                .removeIf(player ->
                                        player.team().equals(step.player().team()));
                }
            }
            if (step.name().equals("bob") && !step.isRestored()) {
                harness.client("alice").call(new Ballast(true));
                harness.client("alice").call(new Ballast(false));
            }
            harness = step.isRestored() ? harness.restoredCopy() : harness;
            assertRange(harness.service(League.class).players, List.copyOf(model.entrySet()), name -> true);
        }
        return harness;
    }

    private static <I extends Comparable<I>> void assertIndex(
            ServiceIndex<I, String, Player> index,
            List<I> bounds,
            Function<Player, I> keyOf,
            Map<String, Player> model) {
        assertBounds(
                index,
                bounds,
                model.entrySet().stream()
                        .map(entry -> Map.entry(keyOf.apply(entry.getValue()), entry))
                        .sorted(Comparator.comparing(Map.Entry::getKey))
                        .toList());
        for (I key : bounds) {
            assertBounds(
                    index.withKey(key),
                    TEXTS,
                    model.entrySet().stream()
                            .filter(entry -> keyOf.apply(entry.getValue()).equals(key))
                            .toList());
        }
    }

    private static <K extends Comparable<K>, V> void assertBounds(
            MapRange<K, V> range, List<K> bounds, List<Map.Entry<K, V>> all) {
        for (K bound : bounds) {
            assertRange(range.from(bound), all, key -> key.compareTo(bound) >= 0);
            assertRange(range.greaterThan(bound), all, key -> key.compareTo(bound) > 0);
            assertRange(range.lessThan(bound), all, key -> key.compareTo(bound) < 0);
            if (!(range instanceof ServiceIndex)) {
                assertRange(range.after(bound), all, key -> key.compareTo(bound) > 0);
                assertRange(range.before(bound), all, key -> key.compareTo(bound) < 0);
            }
            assertRange(range.upTo(bound), all, key -> key.compareTo(bound) <= 0);
        }
    }

    private static <K, V> void assertRange(MapRange<K, V> range, List<Map.Entry<K, V>> all, Predicate<K> isWithin) {
        List<Map.Entry<K, V>> expected =
                all.stream().filter(entry -> isWithin.test(entry.getKey())).toList();
        assertEquals(expected, range.entries().toList());
        assertEquals(Lists.reverse(expected), range.reversed().entries().toList());
    }
}
