package org.kingcobra.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Unit;
import org.kingcobra.sim.random.RandomStream;

/**
 * The sensors of a cloud and their true values, round by round.
 *
 * @param sensors the sensors' names
 * @param rounds the label of each round
 * @param truth by sensor and round; empty where a sensor measured nothing
 * @param origin describes the source of the readings
 */
public record SensorField(
        Unit unit, List<String> sensors, List<String> rounds, List<List<Optional<Interval>>> truth, String origin) {
    /** The number of rounds played. It is enough for a sequential test to reach a decision. */
    public static final int ROUNDS = 6;

    /** With fewer sensors, no faulty one is tolerated. */
    public static final int SENSORS_MIN = 4;

    /** The largest magnitude of a true reading. It leaves a margin for false readings. */
    public static final long REACH_MAX = Interval.LIMIT / 8;

    private static final String ROLE = "sensor-";

    /** The temperature around which simulated sensors measure, in thousandths of a degree. */
    private static final long TRUTH_MILLIDEGREES = 21_300;

    private static final int HALF_WIDTH_MILLIDEGREES = 1_000;
    private static final int NOISE_MILLIDEGREES = 900;
    private static final int MICRO = 6;

    public SensorField {
        sensors = List.copyOf(sensors);
        rounds = List.copyOf(rounds);
        truth = truth.stream().map(List::copyOf).toList();
    }

    /** Sensors in one room. */
    public static SensorField simulated(long seed, int count) {
        RandomStream noise = RandomStream.named(seed, "sensor noise");
        List<List<Optional<Interval>>> truth = new ArrayList<>();
        for (int sensor = 0; sensor < count; sensor++) {
            List<Optional<Interval>> ofSensor = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                long middle = TRUTH_MILLIDEGREES + noise.below(2 * NOISE_MILLIDEGREES + 1) - NOISE_MILLIDEGREES;
                ofSensor.add(
                        Optional.of(new Interval(middle - HALF_WIDTH_MILLIDEGREES, middle + HALF_WIDTH_MILLIDEGREES)));
            }
            truth.add(ofSensor);
        }
        List<String> names = numbered(0, count).map(ROLE::concat).toList();
        List<String> rounds = numbered(1, ROUNDS).toList();
        return new SensorField(new Unit("celsius", 3), names, rounds, truth, "readings");
    }

    /**
     * Sensors that really measured this, in millionths of any unit.
     *
     * @param ids of the sensors, which are called by their role and id
     */
    public static SensorField measured(List<String> ids, List<String> rounds, List<List<Optional<Interval>>> truth) {
        List<String> names = ids.stream().map(ROLE::concat).toList();
        return new SensorField(new Unit("unit", MICRO), names, rounds, truth, "measured readings");
    }

    private static Stream<String> numbered(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(Integer::toString);
    }

    private static Stream<Interval> readings(List<List<Optional<Interval>>> truth) {
        return truth.stream().flatMap(List::stream).flatMap(Optional::stream);
    }

    /** The sensors that have a reading in every round, and so can act as the faulty one. */
    public List<String> constant() {
        return IntStream.range(0, sensors.size())
                .filter(sensor -> truth.get(sensor).stream().allMatch(Optional::isPresent))
                .mapToObj(sensors::get)
                .toList();
    }

    /** How many sensors may be faulty: fewer than a third, so that honest widths bound the result (docs/explanation/fusion.md). */
    int tau() {
        return (sensors.size() - 1) / 3;
    }

    /** The error of a false reading. It lies beyond all measured values. */
    long bias() {
        return highest() - lowest() + 1;
    }

    /**
     * The range that a sensor of the channel may sign: all true values, and false ones that are off by {@link #bias()}.
     */
    ReadingLimits limits() {
        long widest = readings(truth).mapToLong(Interval::width).max().orElse(0);
        return new ReadingLimits(lowest() - bias(), highest() + bias(), 0, widest);
    }

    private long lowest() {
        return readings(truth).mapToLong(Interval::lo).min().orElse(0);
    }

    private long highest() {
        return readings(truth).mapToLong(Interval::hi).max().orElse(0);
    }
}
