package org.kingcobra.advice;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigInteger;

/**
 * Quality of service: a moving average of how fast and how reliably a member answers, from 0 to 1,000,000 millionths.
 *
 * <p>Each request moves the average by a 64th of the way to the request's mark, rounded down. A reply at once has the mark 1, a reply at
 * the end of its time frame 1/2, and a failure 0. The arithmetic is exact, so replicated code may use it.
 */
public final class Qos {
    /** The QoS of a member that has served no request. */
    public static final int INITIAL_MILLIONTHS = 500_000;

    /** The upper end of the scale. */
    public static final int MAX_MILLIONTHS = 1_000_000;

    private static final int MEMORY_REQUESTS = 64;

    private Qos() {}

    /**
     * The QoS after a reply, in millionths.
     *
     * @param latencyMillis from the request to the reply; it counts as at least 0 and at most twice the time frame
     * @param timeFrameMillis how long the buyer agreed to wait
     * @throws IllegalArgumentException if the QoS is beyond its scale, or the time frame is not positive
     */
    public static int afterReply(int qos, long latencyMillis, long timeFrameMillis) {
        checkArgument(timeFrameMillis > 0, "expected a time frame of at least 1 ms, got %s", timeFrameMillis);
        int loss = BigInteger.valueOf(Math.max(0, latencyMillis))
                .multiply(BigInteger.valueOf(MAX_MILLIONTHS / 2))
                .divide(BigInteger.valueOf(timeFrameMillis))
                .min(BigInteger.valueOf(MAX_MILLIONTHS))
                .intValueExact();
        return towards(qos, MAX_MILLIONTHS - loss);
    }

    /**
     * The QoS after an expiry or a lost dispute, in millionths.
     *
     * @throws IllegalArgumentException if the QoS is beyond its scale
     */
    public static int afterFailure(int qos) {
        return towards(qos, 0);
    }

    private static int towards(int qos, int mark) {
        checkArgument(
                qos >= 0 && qos <= MAX_MILLIONTHS,
                "expected a QoS from 0 to %s millionths, got %s",
                MAX_MILLIONTHS,
                qos);
        return qos + Math.floorDiv(mark - qos, MEMORY_REQUESTS);
    }
}
