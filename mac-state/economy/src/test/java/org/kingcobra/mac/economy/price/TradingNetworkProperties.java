package org.kingcobra.mac.economy.price;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.mac.economy.price.TradingNetwork.Agent;
import org.kingcobra.mac.economy.price.TradingNetwork.Link;
import org.kingcobra.mac.economy.price.TradingNetwork.Play;

class TradingNetworkProperties {
    @Example
    void monopolistsBidZeroAndAskOneUntilARivalCanUndercut() {
        Agent contested = Agent.buyer("B2", 1);
        List<Link> links = List.of(
                Agent.seller("S1", 0).via("T1"),
                Agent.seller("S2", 0).via("T1"),
                Agent.buyer("B1", 1).via("T1"),
                Agent.seller("S3", 0).via("T2"),
                contested.via("T2"));
        Play play = new TradingNetwork(links).equilibrium();
        assertEquals(2, play.welfare());
        play.offers()
                .forEach((link, offer) -> assertEquals(link.agent().sells() ? Rational.ZERO : Rational.ONE, offer));

        Map<Link, Rational> offers = new LinkedHashMap<>(play.offers());
        offers.put(contested.via("T1"), Rational.ONE);
        TradingNetwork wider = new TradingNetwork(offers.keySet());
        assertFalse(wider.isEquilibrium(new Play(offers, play.accepted())));
        assertEquals(Rational.ZERO, wider.equilibrium().profit("T2"));
    }

    private static List<Link> draw(Random random, int agents, int count, int values) {
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < agents; i++) {
            Agent agent = new Agent("a" + i, i % 2 == 0, i % 2 + (long) random.nextInt(values));
            IntStream.range(0, agents / 2 + 1).forEach(trader -> links.add(agent.via("t" + trader)));
        }
        Collections.shuffle(links, random);
        return links.subList(0, count);
    }

    private static long bestWelfare(List<Link> links) {
        long best = 0;
        for (Link from : links) {
            for (Link to : links) {
                if (from.agent().sells() && !to.agent().sells() && from.trader().equals(to.trader())) {
                    List<Link> rest = links.stream()
                            .filter(link -> !link.agent().equals(from.agent())
                                    && !link.agent().equals(to.agent()))
                            .toList();
                    best = Math.max(best, to.agent().value() - from.agent().value() + bestWelfare(rest));
                }
            }
        }
        return best;
    }

    private static boolean isEssential(Link link, List<Link> links) {
        return bestWelfare(links.stream().filter(other -> !other.equals(link)).toList()) < bestWelfare(links);
    }

    @Property(tries = 40)
    void anEfficientEquilibriumExistsInWhichExactlyTheEssentialTradersProfit(
            @ForAll long seed, @ForAll @IntRange(max = 14) int count) {
        List<Link> links = draw(new Random(seed), 7, count, 5);
        TradingNetwork network = new TradingNetwork(links);
        Play play = network.equilibrium();
        assertEquals(bestWelfare(links), play.welfare());
        List<Link> essential =
                links.stream().filter(link -> isEssential(link, links)).toList();
        for (Link link : links) {
            assertEquals(
                    essential.stream().anyMatch(one -> one.trader().equals(link.trader())),
                    play.profit(link.trader()).signum() > 0);
        }
    }

    @Property(tries = 4)
    void everyEquilibriumIsEfficientAndPaysOnlyEssentialTraders(@ForAll long seed) {
        List<Link> links = draw(new Random(seed), 3, 4, 2);
        TradingNetwork network = new TradingNetwork(links);
        int found = 0;
        for (List<Integer> prices : Lists.cartesianProduct(Collections.nCopies(4, List.of(0, 1, 2)))) {
            Map<Link, Rational> offers = Maps.toMap(links, link -> Rational.of(prices.get(links.indexOf(link))));
            for (Set<Link> accepted : Sets.powerSet(offers.keySet())) {
                Play play = new Play(offers, accepted);
                if (network.isEquilibrium(play)) {
                    found++;
                    assertEquals(bestWelfare(links), play.welfare());
                    Stream.of("t0", "t1")
                            .filter(trader -> play.profit(trader).signum() > 0)
                            .forEach(trader -> assertTrue(links.stream()
                                    .anyMatch(link -> link.trader().equals(trader) && isEssential(link, links))));
                }
            }
        }
        assertTrue(found > 0);
    }
}
