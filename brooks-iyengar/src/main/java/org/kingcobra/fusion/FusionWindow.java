package org.kingcobra.fusion;

import org.kingcobra.fusion.FusionResult.Outcome;

/**
 * Keeps the latest reading of every sensor of a channel, for fusing again after each change. A change takes O(log N)
 * and one move of memory, and a fusion takes O(tau). The results equal those of fusing the same readings from scratch.
 *
 * <p>It is not thread-safe, and allocates nothing after its construction.
 */
public final class FusionWindow {
    private final FusionParameters parameters;
    private final FusionScratch scratch;
    private final long[] lowOf;
    private final long[] highOf;
    private final boolean[] isPresent;
    private final SortedColumn lows;
    private final SortedColumn highs;
    private final SortedColumn sums;

    /** A window in which no sensor has reported yet. */
    public FusionWindow(FusionParameters parameters) {
        int sensors = parameters.sensors();
        this.parameters = parameters;
        scratch = new FusionScratch(sensors);
        lowOf = new long[sensors];
        highOf = new long[sensors];
        isPresent = new boolean[sensors];
        lows = new SortedColumn(sensors);
        highs = new SortedColumn(sensors);
        sums = new SortedColumn(sensors);
    }

    /**
     * Sets or replaces the reading of a sensor.
     *
     * @throws IllegalArgumentException if the reading is not a legal {@link Interval}
     */
    public void report(int sensor, long lo, long hi) {
        Interval.Status status = Interval.check(lo, hi);
        if (status != Interval.Status.LEGAL) {
            throw new IllegalArgumentException(
                    "expected a legal interval of sensor " + sensor + ", got [" + lo + ", " + hi + "]: " + status);
        }
        if (isPresent[sensor]) {
            lows.replace(lowOf[sensor], lo);
            highs.replace(highOf[sensor], hi);
            sums.replace(lowOf[sensor] + highOf[sensor], lo + hi);
        } else {
            lows.insert(lo);
            highs.insert(hi);
            sums.insert(lo + hi);
        }
        lowOf[sensor] = lo;
        highOf[sensor] = hi;
        isPresent[sensor] = true;
    }

    /** Removes the reading of a sensor, if there is one. The sensor is then absent. */
    public void withdraw(int sensor) {
        if (isPresent[sensor]) {
            lows.remove(lowOf[sensor]);
            highs.remove(highOf[sensor]);
            sums.remove(lowOf[sensor] + highOf[sensor]);
            isPresent[sensor] = false;
        }
    }

    /** The number of sensors that have a reading. */
    public int present() {
        return lows.size();
    }

    /**
     * Fuses the current readings, with the outcomes of {@link FusionScratch#fuse}. {@link #result()} has the details.
     */
    public Outcome fuse(Estimator estimator) {
        Outcome outcome = scratch.fuseSorted(parameters, lows, highs, sums);
        if (outcome == Outcome.FUSED) {
            scratch.finish(parameters, estimator);
        }
        return outcome;
    }

    /** The details of the last fusion; the next one overwrites them. */
    public FusionScratch result() {
        return scratch;
    }
}
