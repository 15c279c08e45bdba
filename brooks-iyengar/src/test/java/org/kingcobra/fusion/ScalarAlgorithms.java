package org.kingcobra.fusion;

import java.util.List;

/**
 * Marzullo's algorithm, provided for comparison with Brooks-Iyengar on the same readings. With faulty sensors, its
 * result may exclude the true value ({@code docs/internals/fusion-derivations.md#related-algorithms}). The library therefore bases no
 * decision on it.
 */
final class ScalarAlgorithms {
    private ScalarAlgorithms() {}

    /** An interval and how many readings cover it. */
    record Overlap(Interval interval, int count) {}

    /**
     * The smallest interval covered by the most readings, often called Marzullo's algorithm; the shortest wins a tie,
     * then the leftmost. It needs no tau, and need not contain the true value. It throws an
     * {@link IllegalArgumentException} for an empty list.
     */
    static Overlap maxOverlap(List<Interval> readings) {
        if (readings.isEmpty()) {
            throw new IllegalArgumentException("expected at least one value");
        }
        EdgeSweep sweep = new EdgeSweep(readings);
        int most = sweep.maxOverlap();
        List<Interval> candidates = sweep.stretchesOf(most);
        Interval best = candidates.get(0);
        for (Interval candidate : candidates) {
            best = candidate.width() < best.width() ? candidate : best;
        }
        return new Overlap(best, most);
    }
}
