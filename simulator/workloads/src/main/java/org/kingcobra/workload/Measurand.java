package org.kingcobra.workload;

import org.kingcobra.fusion.Interval;

/** A quantity that changes from round to round. An honest sensor gets the same reading each time within a round. */
final class Measurand {
    /** No honest interval is wider. */
    static final int WIDTH_MAX = 100;

    /** The quantity lies between 0 and this. */
    static final int RANGE = 1_000;

    private Measurand() {}

    static long truth(long round) {
        return Math.floorMod(round * 377, RANGE);
    }

    /** An interval that contains the true value, though seldom in its middle. */
    static Interval read(int sensor, long round) {
        long below = Math.floorMod(31L * sensor + 17 * round, WIDTH_MAX / 2);
        long above = Math.floorMod(13L * sensor + 29 * round, WIDTH_MAX / 2);
        return new Interval(truth(round) - below, truth(round) + above);
    }
}
