package org.kingcobra.workload.market;

import java.util.Optional;
import org.kingcobra.court.Panel;
import org.kingcobra.court.PanelAssumptions;

/** Checks the error that a panel states. It fills the seats one by one, and shares no formula with the court. */
public final class StatedError {
    private static final int MILLE = 1_000;
    private static final double MILLION = 1e6;

    /** In millionths. It covers the rounding of doubles. */
    private static final double TOLERANCE = 1e-6;

    private StatedError() {}

    /**
     * Describes the fault if the error is too low for a roll whose corrupt arbiters were all eligible.
     *
     * @param enrolled the size of the whole roll, or a lower bound of it
     */
    public static Optional<String> fault(Panel panel, PanelAssumptions assumptions, int enrolled) {
        int corrupt = Math.min(panel.rollSize(), enrolled * assumptions.corruptPermille() / MILLE);
        double millionths = MILLION * error(panel, corrupt, (double) assumptions.honestErrorPermille() / MILLE);
        if (panel.errorMillionths() + TOLERANCE >= millionths) {
            return Optional.empty();
        }
        return Optional.of("a panel of " + panel.seats() + " seats states an error of " + panel.errorMillionths()
                + " millionths. With " + corrupt + " corrupt arbiters among " + panel.rollSize() + ", it has "
                + Math.round(millionths));
    }

    private static double error(Panel panel, int corrupt, double honestError) {
        int seats = panel.seats();
        double[][] byCorruptAndWrong = new double[seats + 1][seats + 1];
        byCorruptAndWrong[0][0] = 1;
        for (int filled = 0; filled < seats; filled++) {
            double[][] before = byCorruptAndWrong;
            byCorruptAndWrong = new double[seats + 1][seats + 1];
            for (int seated = 0; seated <= filled; seated++) {
                double nextIsCorrupt = (double) (corrupt - seated) / (panel.rollSize() - filled);
                for (int wrong = seated; wrong <= filled; wrong++) {
                    double nextIsHonest = before[seated][wrong] * (1 - nextIsCorrupt);
                    byCorruptAndWrong[seated + 1][wrong + 1] += before[seated][wrong] * nextIsCorrupt;
                    byCorruptAndWrong[seated][wrong + 1] += nextIsHonest * honestError;
                    byCorruptAndWrong[seated][wrong] += nextIsHonest * (1 - honestError);
                }
            }
        }
        double error = 0;
        for (double[] byWrong : byCorruptAndWrong) {
            for (int wrong = seats / 2 + 1; wrong <= seats; wrong++) {
                error += byWrong[wrong];
            }
        }
        return error;
    }
}
