package org.kingcobra.fusion;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.FusionResult.AssumptionViolated;
import org.kingcobra.fusion.FusionResult.Estimate;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionResult.NoQuorum;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.FusionResult.Region;
import org.kingcobra.fusion.FusionResult.TooFewReadings;

/**
 * The Brooks-Iyengar algorithm, which fuses the intervals of N sensors into one result. It tolerates a configured
 * number of faulty sensors, called tau.
 *
 * <p>Every correct sensor's interval contains the true value, so with at most tau faults among N sensors, at least N -
 * tau intervals overlap there. The algorithm proceeds as follows:
 *
 * <ol>
 *   <li>It finds the regions that at least N - tau intervals cover. Their points are said to <i>qualify</i>.
 *   <li>It returns the smallest interval that contains all these regions as the bounds on the true value (Marzullo,
 *       TOCS 1990).
 *   <li>It computes a point estimate. The published estimator averages the regions' midpoints, weighted by the number
 *       of intervals that cover each (Brooks and Iyengar, IEEE Computer, June 1996).
 * </ol>
 *
 * <p>The result also accuses the sensors whose reports show them to be faulty. If no more sensors than the tolerated
 * number (tau) are faulty, the fused interval contains the true value and no correct sensor is accused.
 *
 * <p>{@link Region}, {@link Estimator} and {@link Estimate} define how ties, isolated points and rounding are handled.
 * The order of the sensors does not affect the result, except that accusations identify sensors by index.
 */
public final class BrooksIyengar {
    private BrooksIyengar() {}

    /**
     * Fuses the reports of sensors 0 to N - 1.
     *
     * @throws IllegalArgumentException unless there is exactly one report for each sensor
     */
    public static FusionResult fuse(FusionParameters parameters, List<SensorReport> reports, Estimator estimator) {
        return fuse(parameters, reports, estimator, new FusionWorkspace(parameters.sensors()));
    }

    /** As {@link #fuse(FusionParameters, List, Estimator)}, with a workspace that many rounds may share. */
    public static FusionResult fuse(
            FusionParameters parameters, List<SensorReport> reports, Estimator estimator, FusionWorkspace scratch) {
        Round round = new Round(parameters, reports);
        int missing = round.missing;
        if (missing > parameters.tau()) {
            return new TooFewReadings(round.present, parameters.needed());
        }
        if (missing + round.proven.size() > parameters.tau()) {
            return new AssumptionViolated(round.proven, missing, parameters.tau());
        }
        Outcome outcome = scratch.fuse(parameters, round.lows, round.highs, round.present, estimator);
        if (outcome == Outcome.NO_QUORUM) {
            int minFaulty = parameters.sensors() - scratch.maxOverlap();
            SelfCheck.check(
                    minFaulty > parameters.tau(), "no quorum, yet only %s of tau %s", minFaulty, parameters.tau());
            return new NoQuorum(scratch.maxOverlap(), parameters.needed(), round.present, minFaulty);
        }
        return fused(parameters, round, new Estimate(estimator, scratch.estimate()), scratch);
    }

    /** The estimate of a round before rounding; empty unless the round fuses. */
    public static Optional<Rational> exactEstimate(
            FusionParameters parameters, List<SensorReport> reports, Estimator estimator) {
        FusionWorkspace scratch = new FusionWorkspace(parameters.sensors());
        FusionResult result = fuse(parameters, reports, estimator, scratch);
        return result.outcome() == Outcome.FUSED ? Optional.of(scratch.exactEstimate()) : Optional.empty();
    }

    private static Fused fused(FusionParameters parameters, Round round, Estimate estimate, FusionWorkspace scratch) {
        List<Accused> accused = round.accusedGiven(scratch);
        SelfCheck.check(
                accused.size() + round.missing <= parameters.tau(),
                "%s accused or missing exceed tau %s",
                accused.size() + round.missing,
                parameters.tau());
        return new Fused(
                new Interval(scratch.boundLo(), scratch.boundHi()),
                estimate,
                scratch.regions().toList(),
                scratch.maxOverlap(),
                round.present,
                accused,
                parameters.tau());
    }

    /** The sensor reports of one round, converted to the parallel arrays on which the fusion algorithm works. */
    private static final class Round {
        private final long[] lows;
        private final long[] highs;
        private final int[] sensorOfReading;
        /** Equivocators and violators, by sensor index. */
        private final List<Accused> proven = new ArrayList<>();

        private int present;
        private int missing;

        Round(FusionParameters parameters, List<SensorReport> reports) {
            int sensors = parameters.sensors();
            if (reports.size() != sensors) {
                throw new IllegalArgumentException(
                        "expected one report for each of " + sensors + " sensors, got " + reports.size());
            }
            lows = new long[sensors];
            highs = new long[sensors];
            sensorOfReading = new int[sensors];
            int sensor = 0;
            for (SensorReport report : reports) {
                file(sensor++, report);
            }
            SelfCheck.check(
                    present + missing + proven.size() == sensors, "%s readings do not add up to %s", present, sensors);
        }

        /**
         * The provably faulty sensors, and those whose reading meets no qualifying point of the fusion in
         * {@code scratch}.
         */
        List<Accused> accusedGiven(FusionWorkspace scratch) {
            List<Accused> accused = new ArrayList<>(proven);
            for (int i = 0; i < present; i++) {
                if (scratch.isDisjointFromRegions(lows[i], highs[i])) {
                    accused.add(new Accused(sensorOfReading[i], SensorFault.DISJOINT_FROM_REGIONS));
                }
            }
            accused.sort(Comparator.comparingInt(Accused::sensor));
            return accused;
        }

        /** Sorts a report into the columns, the count of missing reports, or the proven faults. */
        private void file(int sensor, SensorReport report) {
            // This runs for each sensor of each round, and a type switch is slower.
            if (report instanceof SensorReport.Reading reading) {
                lows[present] = reading.interval().lo();
                highs[present] = reading.interval().hi();
                sensorOfReading[present] = sensor;
                present++;
                return;
            }
            switch ((SensorReport.Unusable) report) {
                case MISSING -> missing++;
                case EQUIVOCATION -> proven.add(new Accused(sensor, SensorFault.EQUIVOCATION));
                case PROTOCOL_VIOLATION -> proven.add(new Accused(sensor, SensorFault.PROTOCOL_VIOLATION));
            }
        }
    }
}
