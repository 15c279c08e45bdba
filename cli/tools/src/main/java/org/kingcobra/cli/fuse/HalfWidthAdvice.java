package org.kingcobra.cli.fuse;

import com.google.common.primitives.Floats;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.Interval;

/**
 * Advises a half-width from a recording, which may itself hold faults.
 *
 * <p>A half-width that is too narrow alarms healthy sensors, and one that covers the recording's faults hides them. So
 * the advice is the smallest half-width with which all readings share a point in 99 % of the rounds, and no sensor
 * misses in more than the 0.27 % that an alarm assumes. It is capped at {@link #FAR} times the half-width that fusion
 * needs, which tau faulty sensors cannot raise beyond the spread of the others.
 *
 * <p>A shared outage of more than tau sensors does not count, so its rounds lack a quorum. No half-width is advised that
 * would miss a dead sensor, which reads 0.
 *
 * <p>Where the errors grow with the readings, as with prices, the advice includes a percentage. See
 * {@code docs/explanation/fusion.md}, section 9.
 */
final class HalfWidthAdvice implements RoundReader.Sink {
    /** Of a longer file, a uniform random sample of this many rounds is kept (reservoir sampling). */
    private static final int ROUNDS_MAX = 50_000;

    /** A sensor counts as faulty if it needs this many times the half-width that fusion needs. */
    private static final int FAR = 3;

    /** In a shared outage, fusion needs this many times more than the closest half of the readings and a typical round. */
    private static final int OUTAGE = 5;

    /** The largest half-width that notices a dead sensor, as a share of the reading. It leaves room for rounding up. */
    private static final double DEAD = 0.45;

    /** The share of the rounds in which a healthy sensor may miss. */
    private static final double RARE = 0.0027;

    /** The share of the rounds that may lack a common point. A sensor that is far off more often has a lasting fault. */
    private static final double OCCASIONAL = 0.01;

    /** How many times narrower a percentage must be on average, to be advised instead of an absolute half-width. */
    private static final double GAIN_OF_PERCENTAGE = 1.5;

    /** The same for the sum of both, instead of a percentage alone. */
    private static final double GAIN_OF_SUM = 1.2;

    /** From half of the reading on, a percentage says little about the reading. */
    private static final double SLOPE_MAX = 0.5;

    /** An interval counts as too narrow only beyond this factor, which covers rounding. */
    private static final double TOLERANCE = 1.01;

    private static final MathContext WITHOUT_FLOAT_ERROR = new MathContext(5);
    private static final MathContext ADVISED_DIGITS = new MathContext(2, RoundingMode.CEILING);

    /**
     * The half-widths that one round needs, in units of the file's resolution.
     *
     * @param median the median reading
     * @param present the half-width that the median reading has now
     * @param toFuse with it, all readings but tau share a point
     * @param toAccuseNobody with it, the reading of the sensor {@code outermost} reaches such a point too
     * @param toAgree with it, all readings share a point
     * @param isSplit whether half of the readings agree far better than all but tau
     * @param isComplete whether there are more than 2 tau readings. Otherwise a faulty one may be among those that fuse
     */
    private record Needs(
            float median,
            float present,
            float toFuse,
            float toAccuseNobody,
            float toAgree,
            int outermost,
            boolean isSplit,
            boolean isComplete) {
        double level() {
            return Math.abs(median);
        }
    }

    /** A half-width in units, as a linear function of the level. */
    private record Line(double intercept, double slope) {
        double at(Needs round) {
            return intercept + slope * round.level();
        }

        Line times(double factor) {
            return new Line(factor * intercept, factor * slope);
        }
    }

    private final int tau;
    private final BigDecimal resolution;
    private final List<Needs> sample = new ArrayList<>();

    /** The seed is fixed, so that a file always gets the same advice. */
    private final SplittableRandom random = new SplittableRandom(0);

    private long rounds;

    /** @param resolution the precision of the file's numbers, a power of ten. No smaller half-width is advised */
    HalfWidthAdvice(int tau, BigDecimal resolution) {
        this.tau = tau;
        this.resolution = resolution;
    }

    @Override
    public void round(RoundReadings round) {
        List<Integer> ascending = round.reporting().stream()
                .sorted(Comparator.comparingLong(position -> middle(round.reading(position))))
                .toList();
        if (!round.isLabelUnique() || ascending.size() < round.parameters(tau).needed()) {
            return;
        }
        long slot = rounds < ROUNDS_MAX ? rounds : random.nextLong(rounds + 1);
        rounds++;
        if (slot < sample.size()) {
            sample.set((int) slot, needs(round, ascending));
        } else if (slot < ROUNDS_MAX) {
            sample.add(needs(round, ascending));
        }
    }

    private Needs needs(RoundReadings round, List<Integer> ascending) {
        long[] values = ascending.stream()
                .mapToLong(position -> middle(round.reading(position)))
                .toArray();
        int last = values.length - 1;
        boolean isComplete = values.length > 2 * tau;
        int spare = isComplete ? tau : values.length - round.parameters(tau).needed();
        float toFuse = halfOf(round, narrowest(values, values.length - spare));
        float toFuseHalf = halfOf(round, narrowest(values, Math.min(values.length, Math.max(2, last / 2 + 1))));
        long withLowest = values[last - spare] - values[0];
        long withHighest = values[last] - values[spare];
        return new Needs(
                units(round, values[last / 2]),
                units(round, round.reading(ascending.get(last / 2)).width()) / 2,
                toFuse,
                halfOf(round, Math.max(withLowest, withHighest)),
                halfOf(round, values[last] - values[0]),
                round.sensors().get(ascending.get(withLowest > withHighest ? 0 : last)),
                toFuse > OUTAGE * toFuseHalf,
                isComplete);
    }

    /** The shortest distance that spans so many of the ascending values. */
    private static long narrowest(long[] values, int count) {
        return IntStream.rangeClosed(0, values.length - count)
                .mapToLong(first -> values[first + count - 1] - values[first])
                .min()
                .orElseThrow();
    }

    private static long middle(Interval reading) {
        return reading.lo() + reading.width() / 2;
    }

    private float halfOf(RoundReadings round, long distance) {
        return Math.max(1, units(round, distance) / 2);
    }

    /** Converts from the scale of a round. The result is finite. */
    private float units(RoundReadings round, long number) {
        BigDecimal units = BigDecimal.valueOf(number, round.scale().decimals() - resolution.scale());
        return Floats.constrainToRange(units.floatValue(), -Float.MAX_VALUE, Float.MAX_VALUE);
    }

    /** The advice; empty if no round can fuse, if it has too many digits, or if there is an {@link #obstacle}. */
    Optional<HalfWidth> halfWidth() {
        return best().flatMap(this::rounded);
    }

    /** The advice, if it is wider than the present intervals at some level of the readings. */
    Optional<HalfWidth> widerHalfWidth() {
        return best().filter(line -> sample.stream().anyMatch(round -> round.present * TOLERANCE < line.at(round)))
                .flatMap(this::rounded);
    }

    /** Says how large an error a half-width notices at a typical reading, beside the range of the readings. */
    String sensitivity(HalfWidth halfWidth) {
        BigDecimal typical = physical(typicalLevel(working()));
        BigDecimal error = halfWidth.at(typical).multiply(BigDecimal.valueOf(2));
        DoubleSummaryStatistics medians =
                sample.stream().mapToDouble(Needs::median).summaryStatistics();
        return "a half-width of " + halfWidth + " notices errors above about "
                + error.round(ADVISED_DIGITS).stripTrailingZeros().toPlainString()
                + (halfWidth.percent().signum() > 0 ? " at a reading of " + typical.toPlainString() : "")
                + "; the readings range from " + physical(medians.getMin()).toPlainString() + " to "
                + physical(medians.getMax()).toPlainString()
                + (error.compareTo(typical) < 0 ? "" : ", so a sensor that is stuck at 0 looks healthy");
    }

    /** Explains that the sensors disagree too much for any advice; empty if they do not. */
    Optional<String> obstacle() {
        return sample.isEmpty() || best().isPresent()
                ? Optional.empty()
                : Optional.of("no half-width is advised: one that fits these readings would miss a dead sensor, which"
                        + " reads 0. Raise --tau, leave out sensors with --where, or take it from the data sheet");
    }

    private BigDecimal physical(double units) {
        return new BigDecimal(units, MathContext.DECIMAL32).multiply(resolution).stripTrailingZeros();
    }

    /** The rounds without those of very low readings, such as a solar plant's nights. */
    private List<Needs> working() {
        double high = largest(sample, Needs::level, (int) (OCCASIONAL * sample.size()));
        return sample.stream().filter(round -> 10 * round.level() >= high).toList();
    }

    private static double typicalLevel(List<Needs> working) {
        return largest(working, Needs::level, working.size() / 2);
    }

    private Optional<Line> best() {
        List<Needs> complete = sample.stream().filter(Needs::isComplete).toList();
        List<Needs> usable = 10 * complete.size() >= sample.size() ? complete : sample;
        if (usable.isEmpty()) {
            return Optional.empty();
        }
        List<Needs> working = working();
        double level = typicalLevel(working);
        long positive = working.stream().filter(round -> round.median > 0).count();
        boolean isZeroNormal = level == 0 || 10 * Math.min(positive, working.size() - positive) > working.size();
        Predicate<Line> noticesDead = line -> isZeroNormal || line.intercept + line.slope * level <= DEAD * level;
        return Optional.of(bestFor(usable)).filter(noticesDead).or(() -> {
            List<Needs> calm = usable.stream()
                    .filter(round -> FAR * round.toFuse <= DEAD * level)
                    .toList();
            return 2 * calm.size() > usable.size() ? Optional.of(bestFor(calm)).filter(noticesDead) : Optional.empty();
        });
    }

    private static Line bestFor(List<Needs> rounds) {
        Line absolute = fitted(rounds, new Line(1, 0));
        return relativeShape(rounds)
                .map(shape -> fitted(rounds, shape))
                .filter(line -> line.slope < SLOPE_MAX)
                .filter(line -> GAIN_OF_PERCENTAGE * cost(rounds, line) < cost(rounds, absolute))
                .orElse(absolute);
    }

    private static List<Needs> withoutOutages(List<Needs> rounds, Line shape) {
        double far = OUTAGE * toFuse(rounds, shape, 0.5);
        return rounds.stream()
                .filter(round -> !round.isSplit || round.toFuse / shape.at(round) <= far)
                .toList();
    }

    /**
     * The proportion of the absolute part to the percentage that lets the rounds fuse most narrowly. Faulty sensors
     * have little influence on that. Both parts of a shape are equal at the level of its intercept.
     */
    private static Optional<Line> relativeShape(List<Needs> rounds) {
        double high = largest(rounds, Needs::level, rounds.size() / 10);
        return DoubleStream.of(0, high / 1_000, high / 100, high / 10)
                .mapToObj(intercept -> new Line(intercept, 1))
                .min(Comparator.comparingDouble(shape -> (shape.intercept > 0 ? GAIN_OF_SUM : 1)
                        * geometricMean(
                                rounds, shape.times(toFuse(withoutOutages(rounds, shape), shape, OCCASIONAL)))));
    }

    /** The multiple of a shape that the rounds need. It is infinite if the shape is 0 in too many of them. */
    private static Line fitted(List<Needs> all, Line shape) {
        List<Needs> rounds = withoutOutages(all, shape);
        double lastingFault = FAR * toFuse(rounds, shape, OCCASIONAL);
        if (toAccuseNobody(rounds, shape, OCCASIONAL) > lastingFault) {
            return shape.times(lastingFault);
        }
        double toAgree = largest(rounds, round -> round.toAgree / shape.at(round), (int) (OCCASIONAL * rounds.size()));
        double healthy = Math.max(toAgree, toAccuseNobody(rounds, shape, RARE));
        return shape.times(Math.min(healthy, FAR * toFuse(rounds, shape, RARE)));
    }

    /** The multiple of a shape with which all but this share of the rounds fuse. */
    private static double toFuse(List<Needs> rounds, Line shape, double share) {
        return largest(rounds, round -> round.toFuse / shape.at(round), (int) (share * rounds.size()));
    }

    /** The multiple of a shape with which no sensor is the outermost and accused in more than this share of the rounds. */
    private static double toAccuseNobody(List<Needs> rounds, Line shape, double share) {
        int skipped = (int) (share * rounds.size());
        return rounds.stream().collect(Collectors.groupingBy(Needs::outermost)).values().stream()
                .mapToDouble(ofSensor -> largest(ofSensor, round -> round.toAccuseNobody / shape.at(round), skipped))
                .max()
                .orElseThrow();
    }

    /** The largest need after skipping some; 0 if none is left. */
    private static double largest(List<Needs> rounds, ToDoubleFunction<Needs> need, int skipped) {
        double[] ascending = rounds.stream().mapToDouble(need).sorted().toArray();
        return skipped < ascending.length ? ascending[ascending.length - 1 - skipped] : 0;
    }

    /**
     * The mean half-width, with a penalty. A shape that fits badly can be narrow because it takes healthy readings for
     * faults, so accusations in a tenth of the rounds double the cost.
     */
    private static double cost(List<Needs> rounds, Line line) {
        long accusing = rounds.stream()
                .filter(round -> round.toAccuseNobody > line.at(round))
                .count();
        return geometricMean(rounds, line) * (1 + Math.min(1, 10.0 * accusing / rounds.size()));
    }

    private static double geometricMean(List<Needs> rounds, Line line) {
        return Math.exp(rounds.stream()
                .mapToDouble(round -> Math.log(Math.max(1, line.at(round))))
                .average()
                .orElseThrow());
    }

    private Optional<HalfWidth> rounded(Line line) {
        try {
            return Optional.of(
                    new HalfWidth(roundedUp(line.intercept).multiply(resolution), roundedUp(100 * line.slope)));
        } catch (IllegalArgumentException tooManyDigits) {
            return Optional.empty();
        }
    }

    private static BigDecimal roundedUp(double number) {
        return new BigDecimal(number, WITHOUT_FLOAT_ERROR).round(ADVISED_DIGITS).stripTrailingZeros();
    }
}
