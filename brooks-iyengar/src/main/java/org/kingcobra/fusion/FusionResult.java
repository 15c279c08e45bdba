package org.kingcobra.fusion;

import java.util.List;
import org.apiguardian.api.API;

/**
 * The result of fusing one round of sensor reports. Each result has exactly one {@link Outcome}: the first, in
 * declaration order, whose condition is met.
 */
@API(status = API.Status.STABLE)
public sealed interface FusionResult {
    /** The name of each kind of result, in the order in which they are tested (docs/explanation/fusion.md, section 7). */
    enum Outcome {
        TOO_FEW_READINGS,
        ASSUMPTION_VIOLATED,
        NO_QUORUM,
        FUSED
    }

    /** Calls the one method of {@code cases} that fits this value, and returns its result. */
    <R> R match(Cases<R> cases);

    Outcome outcome();

    /** The sensors that this round gives evidence against, by ascending index. */
    List<Accused> accused();

    /** One branch for each outcome. */
    interface Cases<R> {
        R tooFewReadings(TooFewReadings result);

        R assumptionViolated(AssumptionViolated result);

        R noQuorum(NoQuorum result);

        R fused(Fused result);
    }

    /** More than tau sensors did not report, so no point can qualify. {@code present} counts the usable readings. */
    record TooFewReadings(int present, int needed) implements FusionResult {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.tooFewReadings(this);
        }

        @Override
        public Outcome outcome() {
            return Outcome.TOO_FEW_READINGS;
        }

        @Override
        public List<Accused> accused() {
            return List.of();
        }
    }

    /** Missing sensors and provably faulty ones together exceed tau: nothing may be concluded about the others. */
    record AssumptionViolated(List<Accused> provenFaulty, int missing, int tau) implements FusionResult {
        public AssumptionViolated {
            provenFaulty = List.copyOf(provenFaulty);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.assumptionViolated(this);
        }

        @Override
        public Outcome outcome() {
            return Outcome.ASSUMPTION_VIOLATED;
        }

        @Override
        public List<Accused> accused() {
            return provenFaulty;
        }
    }

    /** No point is covered often enough: at least {@code minFaulty} sensors, more than tau, are faulty or missing. */
    record NoQuorum(int maxOverlap, int needed, int present, int minFaulty) implements FusionResult {
        @Override
        public <R> R match(Cases<R> cases) {
            return cases.noQuorum(this);
        }

        @Override
        public Outcome outcome() {
            return Outcome.NO_QUORUM;
        }

        @Override
        public List<Accused> accused() {
            return List.of();
        }
    }

    /**
     * The readings were fused.
     *
     * @param bounds contain the true value if at most {@code tau} sensors are faulty
     * @param regions every qualifying piece and isolated point, from left to right
     * @param present the number of usable readings
     */
    record Fused(
            Interval bounds,
            Estimate estimate,
            List<Region> regions,
            int maxOverlap,
            int present,
            List<Accused> accused,
            int tau)
            implements FusionResult {
        public Fused {
            regions = List.copyOf(regions);
            accused = List.copyOf(accused);
        }

        @Override
        public <R> R match(Cases<R> cases) {
            return cases.fused(this);
        }

        @Override
        public Outcome outcome() {
            return Outcome.FUSED;
        }
    }

    /** A point estimate, rounded half-even to the channel's unit, with the estimator that computed it. */
    record Estimate(Estimator estimator, long value) {}

    /** One sensor, by its index from 0, and the class of the evidence against it. */
    public record Accused(int sensor, SensorFault evidence) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the index is negative
         */
        public Accused {
            if (sensor < 0) {
                throw new IllegalArgumentException("expected a sensor index from 0, got " + sensor);
            }
        }
    }

    /**
     * An elementary region: a piece between neighbouring endpoints whose inside is covered by {@code weight} readings, or
     * an isolated qualifying point ({@code lo == hi}).
     */
    public record Region(long lo, long hi, int weight) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if lo exceeds hi, or the weight is below 1
         */
        public Region {
            if (lo > hi || weight < 1) {
                throw new IllegalArgumentException(
                        "expected lo <= hi and weight >= 1, got [" + lo + ", " + hi + "], weight " + weight);
            }
        }
    }
}
