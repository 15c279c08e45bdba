package org.kingcobra.fusion;

import java.util.Arrays;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.fusion.FusionResult.Outcome;

/**
 * Reusable arrays for running Brooks-Iyengar fusion at high rates without allocating memory. It reads the
 * intervals' endpoints from arrays, and takes O(N + tau log tau) time for N sensors with up to tau faults. This class
 * is not thread-safe.
 *
 * <p>The accessors return the results of the most recent fusion, and are defined only if its outcome was
 * {@link Outcome#FUSED}. {@link #maxOverlap} is also defined after {@link Outcome#NO_QUORUM}.
 *
 * <p>Memory is allocated in two cases: when the numerator of {@link Estimator#LENGTH_WEIGHTED} exceeds 128 bits, and
 * when the JDK sorts more than 4,000 selected endpoints.
 */
public final class FusionWorkspace {
    private final int sensorsMax;
    private final long[] lowWork;
    private final long[] highWork;
    private final RegionSweep regions;
    private final RegionEstimates estimates = new RegionEstimates();
    private Estimator estimator = Estimator.BI_MIDPOINT;
    private long estimate;
    private int maxOverlap;
    private long faultTolerantLo;
    private long faultTolerantHi;
    private long medianNumerator;
    private int medianDenominator = 2;

    /** A workspace for channels of up to {@code sensorsMax} sensors. */
    public FusionWorkspace(int sensorsMax) {
        this.sensorsMax = new FusionParameters(sensorsMax, 0).sensors();
        lowWork = new long[sensorsMax];
        highWork = new long[sensorsMax];
        regions = new RegionSweep(sensorsMax);
    }

    /**
     * Fuses the first {@code present} readings {@code [lows[i], highs[i]]}, and leaves the columns unchanged. The other
     * sensors are absent, and count against tau. All absences are alike here, so it never returns
     * {@link Outcome#ASSUMPTION_VIOLATED}.
     *
     * @throws IllegalArgumentException if a reading is not a legal {@link Interval}, or the readings do not fit the
     *     parameters or this workspace
     */
    public Outcome fuse(FusionParameters parameters, long[] lows, long[] highs, int present, Estimator with) {
        requireFit(parameters, Math.min(lows.length, highs.length), present);
        if (present < parameters.needed()) {
            return Outcome.TOO_FEW_READINGS;
        }
        int tail = present - parameters.needed() + 1;
        long negativeIfIllegal = tail <= PartialSort.INSERTION_MAX
                ? insertTails(lows, highs, present, tail)
                : selectTails(lows, highs, present, tail);
        if (negativeIfIllegal < 0) {
            throw illegalReading(lows, highs, present);
        }
        mirrorBack(tail);
        if (!regions.sweep(lowWork, highWork, tail, parameters.needed())) {
            maxOverlap = maxOverlapOf(lows, highs, present);
            return Outcome.NO_QUORUM;
        }
        faultTolerantLo = lowWork[0];
        faultTolerantHi = highWork[tail - 1];
        if (with == Estimator.MEDIAN) {
            selectMedian(lows, highs, present);
        }
        finish(parameters, with);
        return Outcome.FUSED;
    }

    /** Computes the estimate from the regions of the last sweep. */
    private void finish(FusionParameters parameters, Estimator with) {
        maxOverlap = regions.maxOverlap();
        estimator = with;
        estimate = switch (with) {
            case BI_MIDPOINT -> estimates.midpoints(regions);
            case LENGTH_WEIGHTED -> estimates.lengthWeighted(regions, parameters.sensors());
            case BOUNDS_MIDPOINT -> WideSum.ratio(regions.boundLo() + regions.boundHi(), 2);
            case FTI_MIDPOINT -> WideSum.ratio(faultTolerantLo + faultTolerantHi, 2);
            case MEDIAN -> WideSum.ratio(medianNumerator, medianDenominator);
        };
    }

    private void requireFit(FusionParameters parameters, int columnLength, int present) {
        if (parameters.sensors() > sensorsMax || present > columnLength || present > parameters.sensors()) {
            throw new IllegalArgumentException("expected at most " + Math.min(columnLength, parameters.sensors())
                    + " readings of at most " + sensorsMax + " sensors, got " + present + " of "
                    + parameters.sensors());
        }
    }

    /**
     * Leaves the {@code tail} smallest mirrored lows and smallest highs ascending in the work columns, reading each
     * column once. The largest lows are the smallest mirrored lows, so one order serves both.
     */
    private long insertTails(long[] lows, long[] highs, int present, int tail) {
        long negativeIfIllegal = 0;
        for (int i = 0; i < tail; i++) {
            negativeIfIllegal |= negativeIfIllegal(lows[i], highs[i]);
            PartialSort.insert(lowWork, i, -lows[i]);
            PartialSort.insert(highWork, i, highs[i]);
        }
        int last = tail - 1;
        long lowLimit = -lowWork[last];
        long highLimit = highWork[last];
        for (int i = tail; i < present; i++) {
            long lo = lows[i];
            long hi = highs[i];
            negativeIfIllegal |= negativeIfIllegal(lo, hi);
            if (lo > lowLimit) {
                PartialSort.insert(lowWork, last, -lo);
                lowLimit = -lowWork[last];
            }
            if (hi < highLimit) {
                PartialSort.insert(highWork, last, hi);
                highLimit = highWork[last];
            }
        }
        return negativeIfIllegal;
    }

    /** As {@link #insertTails}, by partitioning, for longer tails. */
    private long selectTails(long[] lows, long[] highs, int present, int tail) {
        long negativeIfIllegal = 0;
        for (int i = 0; i < present; i++) {
            long lo = lows[i];
            long hi = highs[i];
            negativeIfIllegal |= negativeIfIllegal(lo, hi);
            lowWork[i] = -lo;
            highWork[i] = hi;
        }
        PartialSort.sortSmallest(lowWork, present, tail);
        PartialSort.sortSmallest(highWork, present, tail);
        return negativeIfIllegal;
    }

    /**
     * Returns a negative number for an illegal reading, so that the loops need no branch. If lo is within the limit and
     * hi is not above it, hi - lo cannot overflow.
     */
    private static long negativeIfIllegal(long lo, long hi) {
        return (Interval.LIMIT + lo) | (Interval.LIMIT - lo) | (Interval.LIMIT - hi) | (hi - lo);
    }

    private static IllegalArgumentException illegalReading(long[] lows, long[] highs, int present) {
        int at = 0;
        while (at < present - 1 && Interval.check(lows[at], highs[at]) == Interval.Status.LEGAL) {
            at++;
        }
        return new IllegalArgumentException("expected a legal interval at " + at + ", got [" + lows[at] + ", "
                + highs[at] + "]: " + Interval.check(lows[at], highs[at]));
    }

    private void mirrorBack(int tail) {
        for (int left = 0, right = tail - 1; left <= right; left++, right--) {
            long kept = -lowWork[left];
            lowWork[left] = -lowWork[right];
            lowWork[right] = kept;
        }
    }

    private int maxOverlapOf(long[] lows, long[] highs, int present) {
        System.arraycopy(lows, 0, lowWork, 0, present);
        System.arraycopy(highs, 0, highWork, 0, present);
        Arrays.sort(lowWork, 0, present);
        Arrays.sort(highWork, 0, present);
        return RegionSweep.maxOverlap(lowWork, highWork, present);
    }

    private void selectMedian(long[] lows, long[] highs, int present) {
        for (int i = 0; i < present; i++) {
            lowWork[i] = lows[i] + highs[i];
        }
        int upper = present / 2;
        PartialSort.select(lowWork, present, upper + 1);
        long lowerValue = lowWork[upper];
        if (present % 2 == 0) {
            lowerValue = lowWork[0];
            for (int i = 1; i < upper; i++) {
                lowerValue = Math.max(lowerValue, lowWork[i]);
            }
        }
        setMedian(lowerValue, lowWork[upper], present);
    }

    /**
     * Sets the median from the one or two middle values of lo + hi, each of which is twice a midpoint. The true value
     * lies within the bounds, so a median outside them moves to the nearer one.
     */
    private void setMedian(long lowerSum, long upperSum, int present) {
        boolean odd = present % 2 == 1;
        medianDenominator = odd ? 2 : 4;
        long median = odd ? upperSum : lowerSum + upperSum;
        medianNumerator = Math.max(medianDenominator * boundLo(), Math.min(medianDenominator * boundHi(), median));
    }

    /** The lowest qualifying point. */
    public long boundLo() {
        return regions.boundLo();
    }

    /** The highest qualifying point. */
    public long boundHi() {
        return regions.boundHi();
    }

    /** The point estimate, rounded half-even. */
    public long estimate() {
        return estimate;
    }

    /** The largest number of readings that cover one point. */
    public int maxOverlap() {
        return maxOverlap;
    }

    /** Whether a reading meets no qualifying point: the exact test for a false reading given tau. O(log tau). */
    public boolean isDisjointFromRegions(long lo, long hi) {
        return regions.isDisjoint(lo, hi);
    }

    /** The estimate of the last fusion before rounding; allocates. */
    public Rational exactEstimate() {
        return switch (estimator) {
            case BI_MIDPOINT -> RegionEstimates.exactMidpoints(regions);
            case LENGTH_WEIGHTED -> RegionEstimates.exactLengthWeighted(regions);
            case BOUNDS_MIDPOINT -> Rational.of(regions.boundLo() + regions.boundHi(), 2);
            case FTI_MIDPOINT -> Rational.of(faultTolerantLo + faultTolerantHi, 2);
            case MEDIAN -> Rational.of(medianNumerator, medianDenominator);
        };
    }

    RegionSweep regions() {
        return regions;
    }
}
