package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.internal.byzantine.TwinScenario;

/** Two replicas with one key, by the small-scope method: every scenario of a few rounds, a sample of them in each build. */
public class TwinsTest {
    private static final List<Long> LENGTHS_MICROS = List.of(1_500L, 300_000L);
    private static final TwinScenarios THREE_ROUNDS = new TwinScenarios(4, 3, 2, LENGTHS_MICROS);
    private static final TwinScenarios TWO_ROUNDS = new TwinScenarios(4, 2, 5, LENGTHS_MICROS);
    private static final TwinScenarios OF_SEVEN = new TwinScenarios(7, 3, 2, LENGTHS_MICROS);
    private static final int SAMPLE = 60;
    private static final int SLICES = 16;

    @Test
    void theScopeIsEveryReplicaPartitionAndLengthOnce() {
        assertEquals(4 * 32 * 32 * 32, THREE_ROUNDS.count());
        assertEquals(4 * 104 * 104, TWO_ROUNDS.count());
        Set<TwinScenario> different = new HashSet<>();
        for (long number = 0; number < TWO_ROUNDS.count(); number++) {
            different.add(TWO_ROUNDS.at(number));
        }
        assertEquals(TWO_ROUNDS.count(), different.size());
    }

    @Test
    @Tag("scaled")
    void aSampleOfThreeRoundsOfTwoSidesIsSurvived() {
        sample(THREE_ROUNDS);
    }

    @Test
    @Tag("scaled")
    void aSampleOfTwoRoundsOfAnySidesIsSurvived() {
        sample(TWO_ROUNDS);
    }

    @Test
    @Tag("scaled")
    @Tag("nightly")
    void aSampleWithAThirdOfSevenIsSurvived() {
        sample(OF_SEVEN);
    }

    @Test
    void twinsAreConvictedByWhatTheySigned() {
        long convictions = 0;
        for (int number = 0; number < SAMPLE && convictions == 0; number++) {
            TwinScenario scenario = THREE_ROUNDS.at(spread(number, THREE_ROUNDS.count()));
            convictions += survived(scenario, number).accused().size();
        }
        assertTrue(convictions > 0, "no scenario made twins contradict each other");
    }

    @Test
    @Tag("release")
    void everyScenarioOfThreeRoundsIsSurvived() {
        enumerate(THREE_ROUNDS, 0, THREE_ROUNDS.count());
        enumerate(TWO_ROUNDS, 0, TWO_ROUNDS.count());
    }

    /** Consecutive days take consecutive slices. A slice is spread over the whole scope, and ends early if its time does. */
    @Test
    @Tag("nightly")
    @Tag("long")
    void theSliceOfTheDayIsSurvived() {
        long day = Long.getLong("kingcobra.day", 0);
        long seed = Long.getLong("kingcobra.seed", 0);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("kingcobra.twins.seconds", 300));
        LongAdder count = new LongAdder();
        LongStream.range(0, (THREE_ROUNDS.count() + TWO_ROUNDS.count()) / SLICES)
                .parallel()
                .forEach(place -> {
                    if (System.nanoTime() - end < 0) {
                        long number = place * SLICES + (day + place) % SLICES;
                        long beyond = number - THREE_ROUNDS.count();
                        survived(beyond < 0 ? THREE_ROUNDS.at(number) : TWO_ROUNDS.at(beyond), seed + number);
                        count.increment();
                    }
                });
        System.out.println("survived " + count);
    }

    private static void sample(TwinScenarios scenarios) {
        for (int number = 0; number < TestCluster.seeds(SAMPLE); number++) {
            survived(scenarios.at(spread(number, scenarios.count())), number);
        }
    }

    private static long spread(int number, long count) {
        return Math.floorMod(number * 1_000_003L, count);
    }

    private static void enumerate(TwinScenarios scenarios, long from, long to) {
        LongStream.range(from, to).parallel().forEach(number -> survived(scenarios.at(number), number));
    }

    private static TestCluster survived(TwinScenario scenario, long seed) {
        try {
            TestCluster cluster = new TestCluster(seed, new TestCluster.Size(scenario.replicas(), 2, 4));
            return cluster.twins(scenario).survives();
        } catch (AssertionError e) {
            throw new AssertionError(scenario + " with seed " + seed + ": " + e.getMessage(), e);
        }
    }
}
