package org.kingcobra.fusion;

import java.util.List;
import org.apiguardian.api.API;

/**
 * The result of fusing one round of sensor reports. Each result has exactly one {@link Outcome}: the first, in
 * declaration order, whose condition is met. Results are immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public sealed interface FusionResult {
    /** The name of each kind of result, in the order in which they are tested (docs/explanation/fusion.md#outcomes-and-evidence). */
    enum Outcome {
        /** More than tau sensors did not report. */
        TOO_FEW_READINGS,
        /** Missing sensors and provably faulty ones together exceed tau. */
        ASSUMPTION_VIOLATED,
        /** No point lies in enough intervals. */
        NO_QUORUM,
        /** The round has a value. */
        FUSED
    }

    /**
     * Names the kind of this result.
     *
     * @return the outcome
     */
    Outcome outcome();

    /**
     * The sensors that this round gives evidence against, by ascending index.
     *
     * @return an immutable list, which is empty if the round accuses nobody
     */
    List<Accused> accused();

    /**
     * More than tau sensors did not report, so no point can qualify.
     *
     * @param present the number of usable readings
     * @param needed how many readings must cover a point
     */
    record TooFewReadings(int present, int needed) implements FusionResult {
        @Override
        public Outcome outcome() {
            return Outcome.TOO_FEW_READINGS;
        }

        @Override
        public List<Accused> accused() {
            return List.of();
        }
    }

    /**
     * Missing sensors and provably faulty ones together exceed tau: nothing may be concluded about the others.
     *
     * @param provenFaulty the sensors that are provably faulty
     * @param missing how many sensors did not report
     * @param tau how many sensors may be faulty
     */
    record AssumptionViolated(List<Accused> provenFaulty, int missing, int tau) implements FusionResult {
        /**
         * Copies the list.
         *
         * @param provenFaulty the sensors against which the round holds proof
         * @param missing how many sensors did not report
         * @param tau how many sensors may be faulty
         */
        public AssumptionViolated {
            provenFaulty = List.copyOf(provenFaulty);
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

    /**
     * No point is covered often enough: at least {@code minFaulty} sensors, more than tau, are faulty or missing.
     *
     * @param maxOverlap the highest number of readings that cover one point
     * @param needed how many readings must cover a point
     * @param present the number of usable readings
     * @param minFaulty the number of sensors less {@code maxOverlap}
     */
    record NoQuorum(int maxOverlap, int needed, int present, int minFaulty) implements FusionResult {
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
     * @param estimate the point estimate of the true value
     * @param regions every qualifying piece and isolated point, from left to right
     * @param maxOverlap the highest number of readings that cover one point
     * @param present the number of usable readings
     * @param accused the sensors against which this round has evidence
     * @param tau how many sensors may be faulty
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
        /**
         * Copies the lists.
         *
         * @param bounds the interval that contains the true value
         * @param estimate the point estimate
         * @param regions the qualifying pieces, from left to right
         * @param maxOverlap the most readings that share a point
         * @param present the number of usable readings
         * @param accused the sensors whose readings meet no region
         * @param tau how many sensors may be faulty
         */
        public Fused {
            regions = List.copyOf(regions);
            accused = List.copyOf(accused);
        }

        @Override
        public Outcome outcome() {
            return Outcome.FUSED;
        }
    }

    /**
     * A point estimate, rounded half-even to the channel's unit, with the estimator that computed it.
     *
     * @param estimator the method of the point estimate
     * @param value in whole units of the channel
     */
    record Estimate(Estimator estimator, long value) {}

    /**
     * One sensor, by its index from 0, and the class of the evidence against it.
     *
     * @param sensor its index in the channel's sensors
     * @param evidence the fault that it has shown
     */
    public record Accused(int sensor, SensorFault evidence) {
        /**
         * Checks the values.
         *
         * @param sensor the sensor's index
         * @param evidence the class of the evidence
         * @throws IllegalArgumentException if the index is negative
         */
        public Accused {
            if (sensor < 0) {
                throw new IllegalArgumentException("expected a sensor index from 0, got " + sensor);
            }
        }
    }

    /**
     * An elementary region: a piece between neighboring endpoints whose inside is covered by {@code weight} readings, or
     * an isolated qualifying point ({@code lo == hi}).
     *
     * @param lo the lower end, inclusive
     * @param hi the upper end, inclusive
     * @param weight how many readings cover the region
     */
    public record Region(long lo, long hi, int weight) {
        /**
         * Checks the values.
         *
         * @param lo the lower end, in whole units
         * @param hi the upper end, in whole units
         * @param weight how many readings cover the region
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
