package org.kingcobra.fusion;

/**
 * The number of sensors that measure a quantity, and the maximum number {@code tau} of faulty sensors among them. The
 * value of tau is independent of f, the number of faulty replicas that a group tolerates.
 *
 * <p>A majority of the sensors must be correct: {@code 2 * tau < sensors}. Otherwise faulty sensors could move the
 * fused interval outside all correct intervals ({@code docs/internals/fusion-derivations.md#proofs}).
 */
public record FusionParameters(int sensors, int tau) {
    /** The most sensors of one channel, which keeps every weight and denominator well within a {@code long}. */
    public static final int SENSORS_MAX = 1_000_000;

    /** The result of checking the parameters, in order of precedence. */
    public enum Status {
        LEGAL,
        NO_SENSORS,
        TOO_MANY_SENSORS,
        TAU_IS_NEGATIVE,
        TAU_NOT_BELOW_HALF_OF_SENSORS
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless {@link #check} finds them legal
     */
    public FusionParameters {
        Status status = check(sensors, tau);
        if (status != Status.LEGAL) {
            throw new IllegalArgumentException("expected 1 to " + SENSORS_MAX
                    + " sensors and 0 <= 2 * tau < sensors, got sensors " + sensors + ", tau " + tau + ": " + status);
        }
    }

    /** Checks the arguments of the constructor, without throwing. */
    public static Status check(int sensors, int tau) {
        if (sensors < 1) {
            return Status.NO_SENSORS;
        }
        if (sensors > SENSORS_MAX) {
            return Status.TOO_MANY_SENSORS;
        }
        if (tau < 0) {
            return Status.TAU_IS_NEGATIVE;
        }
        return tau > (sensors - 1) / 2 ? Status.TAU_NOT_BELOW_HALF_OF_SENSORS : Status.LEGAL;
    }

    /** The least overlap at which a point qualifies: N - tau. */
    public int needed() {
        return sensors - tau;
    }
}
