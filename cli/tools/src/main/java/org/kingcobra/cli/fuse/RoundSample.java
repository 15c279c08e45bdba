package org.kingcobra.cli.fuse;

import com.google.common.math.Quantiles;
import com.google.common.primitives.Floats;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.Interval;

/**
 * The rounds of a file that have enough readings to fuse. Of a long file it keeps a uniform random sample (reservoir
 * sampling), so memory does not grow with the rounds.
 */
final class RoundSample {
    /** A round takes about 100 bytes. A sensor that misses at the rate that an alarm assumes still misses in 54 of these. */
    private static final int ROUNDS_MAX = 20_000;

    /** With many sensors, this limits the sample instead. A reading takes eight bytes. */
    private static final int READINGS_MAX = 1_000_000;

    /**
     * The readings of one round in ascending order, in units of the file's resolution.
     *
     * @param median the median reading, which is the lower one if two are in the middle
     * @param halfWidth the half-width that the median reading has in the file
     * @param spare how many readings may disagree with the rest
     * @param offsets each reading minus the median. Unlike the readings, these differences are precise enough as floats
     */
    @SuppressWarnings(
            "ArrayRecordComponent") // A sample holds a million readings, and no round is compared with another.
    record Round(float median, float halfWidth, int spare, int[] sensors, float[] offsets) {
        int size() {
            return sensors.length;
        }

        int sensor(int rank) {
            return sensors[rank];
        }

        /** How far one reading is above another. */
        double distance(int lowerRank, int higherRank) {
            return (double) offsets[higherRank] - offsets[lowerRank];
        }

        /** The same round with some of its readings, of which fewer than half are spare. */
        Round only(IntPredicate isRankKept) {
            int[] ranks = IntStream.range(0, size()).filter(isRankKept).toArray();
            float[] kept = new float[ranks.length];
            for (int i = 0; i < kept.length; i++) {
                kept[i] = offsets[ranks[i]];
            }
            int[] keptSensors = IntStream.of(ranks).map(this::sensor).toArray();
            return new Round(median, halfWidth, Math.min(spare, (kept.length - 1) / 2), keptSensors, kept);
        }
    }

    private final int tau;
    private final BigDecimal resolution;
    private final int capacity;
    private final List<Round> sample = new ArrayList<>();

    /** The seed is fixed, so that a file always gets the same sample. */
    private final SplittableRandom random = new SplittableRandom(0);

    private long rounds;

    /** @param resolution the precision of the file's numbers, a power of ten */
    RoundSample(FusionParameters parameters, BigDecimal resolution) {
        this.tau = parameters.tau();
        this.resolution = resolution;
        capacity = Math.max(1, Math.min(ROUNDS_MAX, READINGS_MAX / parameters.sensors()));
    }

    void round(RoundReadings round) {
        List<Integer> reporting = round.reporting();
        if (!round.isLabelUnique() || reporting.size() < round.parameters(tau).needed()) {
            return;
        }
        long slot = rounds < capacity ? rounds : random.nextLong(rounds + 1);
        rounds++;
        if (slot < sample.size()) {
            sample.set((int) slot, sorted(round, reporting));
        } else if (slot < capacity) {
            sample.add(sorted(round, reporting));
        }
    }

    private Round sorted(RoundReadings round, List<Integer> reporting) {
        List<Integer> ascending = reporting.stream()
                .sorted(Comparator.comparingLong(position -> middle(round.reading(position))))
                .toList();
        int size = ascending.size();
        Interval median = round.reading(ascending.get((size - 1) / 2));
        float[] offsets = new float[size];
        for (int rank = 0; rank < size; rank++) {
            offsets[rank] = units(round, middle(round.reading(ascending.get(rank))) - middle(median));
        }
        return new Round(
                units(round, middle(median)),
                units(round, median.width()) / 2,
                size > 2 * tau ? tau : size - round.parameters(tau).needed(),
                ascending.stream().mapToInt(round.sensors()::get).toArray(),
                offsets);
    }

    private static long middle(Interval reading) {
        return reading.lo() + reading.width() / 2;
    }

    /** Converts from the scale of a round. The result is finite. */
    private float units(RoundReadings round, long number) {
        BigDecimal units = BigDecimal.valueOf(number, round.scale().decimals() - resolution.scale());
        return Floats.constrainToRange(units.floatValue(), -Float.MAX_VALUE, Float.MAX_VALUE);
    }

    List<Round> rounds() {
        return sample;
    }

    int tau() {
        return tau;
    }

    BigDecimal resolution() {
        return resolution;
    }

    /** Converts from units of the file's resolution to the unit of the readings. */
    BigDecimal physical(double units) {
        return new BigDecimal(units, MathContext.DECIMAL32).multiply(resolution).stripTrailingZeros();
    }

    /**
     * For each sensor by index, the median of its offsets from the median reading of each round, in the unit of the
     * readings. Unlike a mean, it ignores spikes. A sensor that never reports together with another has no entry.
     * Rounds near zero are left out, because even a weak solar inverter agrees with the others at night.
     */
    Map<Integer, BigDecimal> typicalOffsets() {
        Map<Integer, DoubleStream.Builder> offsets = new TreeMap<>();
        double[] levels =
                sample.stream().mapToDouble(round -> Math.abs(round.median())).toArray();
        double idle = levels.length == 0 ? 0 : Quantiles.percentiles().index(99).computeInPlace(levels) / 50;
        for (Round round : sample) {
            int size = Math.abs(round.median()) < idle ? 0 : round.size();
            for (int rank = 0; size > 1 && rank < size; rank++) {
                offsets.computeIfAbsent(round.sensor(rank), sensor -> DoubleStream.builder())
                        .add((round.distance((size - 1) / 2, rank) + round.distance(size / 2, rank)) / 2);
            }
        }
        Map<Integer, BigDecimal> typical = new TreeMap<>();
        offsets.forEach((sensor, all) -> typical.put(
                sensor, physical(Quantiles.median().computeInPlace(all.build().toArray()))));
        return typical;
    }
}
