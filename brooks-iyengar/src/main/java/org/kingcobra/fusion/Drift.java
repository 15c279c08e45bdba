package org.kingcobra.fusion;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/**
 * One sensor's state in the test for a lasting offset, which finds a bias that is too small to show in a single round.
 *
 * <p>Each sensor has a running estimate of its offset from the median reading. A sensor <i>drifts</i> if that offset
 * stands out among those of its peers for many rounds. The yardstick is the median absolute deviation of the offsets
 * (Hampel, 1974), so healthy sensors may differ by any amount.
 *
 * <p>Drift is a maintenance hint, and is never punished. See {@code docs/internals/fusion-derivations.md#the-test-for-drift}.
 *
 * @param offsetMicros the typical offset in millionths of a half-width; negative if the sensor reads low
 * @param rounds how many rounds the estimate rests on, up to {@link #MEMORY_ROUNDS}
 * @param score rises by 1 in a round in which the sensor stands out, and falls by 1 in any other. It stays between 0 and
 *     twice {@link #LASTING_ROUNDS}
 */
@API(status = API.Status.INTERNAL)
public record Drift(long offsetMicros, int rounds, int score) {
    /** A round with fewer readings has too few peers to show a normal spread, and changes no state. */
    public static final int SENSORS_MIN = 7;

    /** The score from which a sensor drifts. */
    public static final int LASTING_ROUNDS = 32;

    /** The estimate is an average over about so many rounds. */
    public static final int MEMORY_ROUNDS = 128;

    /** The state before any reading. */
    public static final Drift START = new Drift(0, 0, 0);

    private static final long ONE_MICROS = 1_000_000;

    /** A reading counts as at most this far from the estimate, or three times the round's noise, so a spike weighs little. */
    private static final long STEP_MICROS = ONE_MICROS / 8;

    /** No smaller offset stands out, however well the peers agree. */
    private static final long OFFSET_MIN_MICROS = ONE_MICROS / 32;

    private static final long OFFSET_MAX_MICROS = 1_000 * ONE_MICROS;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public Drift {
        if (offsetMicros < -OFFSET_MAX_MICROS
                || offsetMicros > OFFSET_MAX_MICROS
                || rounds < 0
                || rounds > MEMORY_ROUNDS
                || score < 0
                || score > 2 * LASTING_ROUNDS) {
            throw new IllegalArgumentException("expected a state that the test can reach, got offset " + offsetMicros
                    + ", rounds " + rounds + " and score " + score);
        }
    }

    /** Whether the score is at least {@link #LASTING_ROUNDS}. */
    public boolean isDrifting() {
        return score >= LASTING_ROUNDS;
    }

    /**
     * Advances the sensors of one round, in O(n log n).
     *
     * @param states the state of each sensor that has a reading
     * @param readings their readings in the same order. The unit may differ from round to round
     * @return their new states in that order
     */
    public static List<Drift> next(List<Drift> states, List<Interval> readings) {
        int count = readings.size();
        if (states.size() != count) {
            throw new IllegalArgumentException(
                    "expected " + count + " states, one for each reading, got " + states.size());
        }
        if (count < SENSORS_MIN) {
            return states;
        }
        long[] sums = readings.stream().mapToLong(each -> each.lo() + each.hi()).toArray();
        long medianSum = median(sums.clone());
        long[] now = offsetsMicros(readings, medianSum);
        long noise = median(IntStream.range(0, count)
                .mapToLong(i -> Math.abs(now[i] - states.get(i).offsetMicros))
                .toArray());
        long[] offsets = IntStream.range(0, count)
                .mapToLong(i -> states.get(i).offsetAfter(now[i], Math.max(STEP_MICROS, 3 * noise)))
                .toArray();
        long[] ascending = Arrays.stream(offsets).sorted().toArray();
        long center = ascending[count / 2];
        long deviation = median(
                Arrays.stream(offsets).map(offset -> Math.abs(offset - center)).toArray());
        // 8 median deviations are 5.4 sigma. Few peers estimate the deviation badly, so they need more.
        long least = Math.max(8 * deviation + 64 * deviation / count, Math.max(noise / 2, OFFSET_MIN_MICROS));
        // Over a quarter of the sensors on one side are a group, such as a second room, and none of them stands out.
        int quarter = (count + 3) / 4;
        long below = Math.max(least, 3 * (center - ascending[quarter]));
        long above = Math.max(least, 3 * (ascending[count - 1 - quarter] - center));
        long resolution = Arrays.stream(sums).reduce(0, Drift::gcd);
        List<Drift> next = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            // The present reading must confirm the estimate, which lags behind a repair.
            boolean standsOut = (offsets[i] - center > above && 2 * (now[i] - center) > above)
                    || (center - offsets[i] > below && 2 * (center - now[i]) > below);
            // Coarse sensors round to neighboring steps for hours, however close their true values are.
            standsOut &= Math.abs(sums[i] - medianSum) > resolution;
            Drift before = states.get(i);
            int score = Math.clamp(before.score + (standsOut ? 1L : -1L), 0, 2 * LASTING_ROUNDS);
            next.add(new Drift(offsets[i], before.roundsAfter(), score));
        }
        return next;
    }

    private int roundsAfter() {
        return Math.min(rounds + 1, MEMORY_ROUNDS);
    }

    private long offsetAfter(long nowMicros, long stepMax) {
        long step = Math.max(-stepMax, Math.min(stepMax, nowMicros - offsetMicros));
        return offsetMicros + step / roundsAfter();
    }

    /**
     * The distance of each reading from the median one, in its own half-widths or the median half-width, whichever is
     * wider. It uses the sums of the ends, because a rounded middle is biased by up to half a unit.
     */
    private static long[] offsetsMicros(List<Interval> readings, long medianSum) {
        long width =
                Math.max(1, median(readings.stream().mapToLong(Interval::width).toArray()));
        return readings.stream()
                .mapToLong(each -> micros(each.lo() + each.hi() - medianSum, Math.max(width, each.width())))
                .toArray();
    }

    /** The quotient in millionths, towards 0 and capped. A divisor near the limit of longs loses its last digits. */
    private static long micros(long dividend, long divisor) {
        if (Math.abs(dividend / divisor) >= OFFSET_MAX_MICROS / ONE_MICROS) {
            return Long.signum(dividend) * OFFSET_MAX_MICROS;
        }
        long rest = dividend % divisor;
        return dividend / divisor * ONE_MICROS
                + (divisor <= Long.MAX_VALUE / ONE_MICROS
                        ? rest * ONE_MICROS / divisor
                        : rest / (divisor / ONE_MICROS));
    }

    private static long gcd(long a, long b) {
        return b == 0 ? Math.abs(a) : gcd(b, a % b);
    }

    /** Sorts the values. Of two in the middle, it returns the greater. */
    private static long median(long[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }
}
