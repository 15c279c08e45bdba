package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.testing.ShareOfTries;

/** The test for a lasting offset of docs/internals/fusion-derivations.md#the-test-for-drift. */
class DriftTest {
    private static final int HALF_WIDTH = 1_000;

    /** A prime, so that readings without noise do not look like the steps of a coarse sensor. */
    private static final int LEVEL = 20_011;

    private final Random random = new Random(1);

    private static List<Drift> next(List<Drift> states, int round, IntBinaryOperator value) {
        return Drift.next(
                states,
                IntStream.range(0, states.size())
                        .map(sensor -> LEVEL + value.applyAsInt(round, sensor))
                        .mapToObj(middle -> new Interval(middle - HALF_WIDTH, middle + HALF_WIDTH))
                        .toList());
    }

    /** The sensors that drift at some time, given the value for each round and sensor. */
    private static Set<Integer> named(int sensors, int rounds, IntBinaryOperator value) {
        Set<Integer> named = new TreeSet<>();
        List<Drift> states = Collections.nCopies(sensors, Drift.START);
        for (int round = 0; round < rounds; round++) {
            List<Drift> after = next(states, round, value);
            IntStream.range(0, sensors).filter(i -> after.get(i).isDrifting()).forEach(named::add);
            states = after;
        }
        return named;
    }

    private int noise(int sigma) {
        return (int) (sigma * random.nextGaussian());
    }

    @Test
    void aStateThatTheTestCannotReachIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new Drift(Long.MIN_VALUE, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> new Drift(0, -1, 0));
        assertThrows(IllegalArgumentException.class, () -> new Drift(0, 0, 2 * Drift.LASTING_ROUNDS + 1));
    }

    @Test
    void anOffsetOnEitherSideIsNamedAfter32RoundsAmongSevenSensors() {
        IntBinaryOperator value = (round, sensor) -> sensor == 0 ? 100 : sensor == 1 ? -100 : 0;
        assertEquals(Set.of(0, 1), named(7, 32, value));
        assertEquals(Set.of(), named(7, 31, value));
        assertEquals(Set.of(), named(6, 200, value));
    }

    @Test
    void aRepairedSensorStopsDriftingAfter33Rounds() {
        List<Drift> states = Collections.nCopies(7, Drift.START);
        for (int round = 0; round < 533; round++) {
            states = next(states, round, (at, sensor) -> sensor == 0 && at < 500 ? 1_500 : 0);
            assertEquals(round >= 31 && round < 532, states.get(0).isDrifting(), "round " + round);
        }
    }

    @Test
    void spikesAShortOutageAndATinyOffsetAreNoDrift() {
        assertEquals(Set.of(), named(7, 300, (round, sensor) -> sensor == 0 && round % 3 == 0 ? 1_000_000 : 0));
        assertEquals(Set.of(), named(7, 300, (round, sensor) -> sensor == 0 && round < 30 ? -1_000_000 : 0));
        assertEquals(Set.of(), named(7, 300, (round, sensor) -> sensor == 0 ? 30 : 0));
    }

    @Test
    void coarseSensorsMustBeMoreThanOneStepOff() {
        int[] steps = {41, 39, 42, 40, 40, 40, 40, 40, 40, 40, 40, 40};
        assertEquals(Set.of(2), named(12, 300, (round, sensor) -> 500 * steps[sensor] - LEVEL));
        assertEquals(Set.of(2), named(12, 300, (round, sensor) -> -500 * steps[sensor] - LEVEL));
    }

    @Test
    void aQuarterOfTheSensorsIsNamedButALargerGroupIsNotAndHidesNobodyOnTheOtherSide() {
        assertEquals(Set.of(0, 1, 2, 3), named(16, 100, (round, sensor) -> sensor < 4 ? 200 : 0));
        assertEquals(Set.of(15), named(16, 100, (round, sensor) -> sensor < 5 ? 200 : sensor == 15 ? -200 : 0));
    }

    @Test
    void aGroupBelowTheRestIsNotNamedEither() {
        assertEquals(Set.of(15), named(16, 100, (round, sensor) -> sensor < 5 ? -200 : sensor == 15 ? 200 : 0));
    }

    @Test
    void aWeakInverterIsNamedAlthoughAllReadZeroAtNight() {
        assertEquals(Set.of(3), named(22, 960, (round, sensor) -> {
            double sun = Math.max(0, Math.sin(2 * Math.PI * round / 96));
            return (int) (sun * (4_000 + noise(80) - (sensor == 3 ? 300 : 0)));
        }));
    }

    @Test
    void theWidestAndFarthestIntervalsDoNotOverflow() {
        Interval low = Interval.point(-Interval.LIMIT);
        List<Interval> readings = List.of(
                low, low, low, low, low, new Interval(-Interval.LIMIT, Interval.LIMIT), Interval.point(Interval.LIMIT));
        assertEquals(
                List.of(0L, 0L, 0L, 0L, 0L, 125_000L, 125_000L),
                Drift.next(Collections.nCopies(7, Drift.START), readings).stream()
                        .map(Drift::offsetMicros)
                        .toList());
    }

    @Test
    @Tag("scaled")
    void atMostTwoPercentOfChannelsWithNormallyDistributedOffsetsGetAHint() {
        for (int sensors : ShareOfTries.of(List.of(7, 8, 9, 12, 24))) {
            int hints = 0;
            for (int run = 0; run < 500; run++) {
                int[] own =
                        IntStream.range(0, sensors).map(sensor -> noise(100)).toArray();
                hints += named(sensors, 80, (round, sensor) -> own[sensor] + noise(20))
                                .isEmpty()
                        ? 0
                        : 1;
            }
            assertTrue(hints <= 10, sensors + " sensors: " + hints);
        }
    }
}
