package org.kingcobra.fusion;

import org.apiguardian.api.API;
import org.kingcobra.bft.math.Rational;

/**
 * Selects how fusion reduces the sensors' intervals to a single value, the point estimate.
 *
 * <p>Use {@link #BOUNDS_MIDPOINT} if a machine acts on the value. Faulty sensors cannot make its error larger than the
 * error that a correct sensor is allowed. {@link #errorMax} returns the worst-case error of each estimator. A sensor is
 * never accused because of its distance from an estimate ({@code docs/explanation/fusion.md#the-estimate}).
 */
@API(status = API.Status.STABLE)
public enum Estimator {
    /**
     * The published estimator: the midpoints of the regions, weighted by overlap. It ignores their length, so a faulty
     * sensor inside the good region can drag it towards an end of the bounds. Even if all sensors are honest, it can
     * lie outside their readings.
     */
    BI_MIDPOINT,
    /** The mean position over the regions, each point weighted by its overlap. */
    LENGTH_WEIGHTED,
    /** The middle of the bounds. */
    BOUNDS_MIDPOINT,
    /**
     * The middle of the fault-tolerant interval of Schmid and Schossmaier (2001). It moves no further than its inputs
     * do, and may lie outside the bounds.
     */
    FTI_MIDPOINT,
    /**
     * The median of the readings' midpoints, or the nearer bound if that median lies outside the bounds. This is the
     * default of channels. It lies between the lowest and the highest honest reading, apart from rounding to the
     * channel's unit.
     */
    MEDIAN;

    /**
     * How far the exact estimate can be from the true value while at most tau sensors are faulty or missing, in
     * half-widths of the widest honest reading. The bound is proven and tight (docs/internals/fusion-derivations.md#proofs).
     *
     * @param parameters the number of sensors and tau
     * @return the bound, as a multiple of that half-width
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Rational errorMax(FusionParameters parameters) {
        long tau = parameters.tau();
        long needed = parameters.needed();
        return switch (this) {
            case BI_MIDPOINT -> Rational.of(2).minus(Rational.of(needed, (2 * tau + 1) * needed + tau * tau));
            case LENGTH_WEIGHTED -> Rational.of(tau == 0 ? 1 : 2);
            case BOUNDS_MIDPOINT, FTI_MIDPOINT, MEDIAN -> Rational.of(1);
        };
    }
}
