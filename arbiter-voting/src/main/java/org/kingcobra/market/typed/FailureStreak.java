package org.kingcobra.market.typed;

/**
 * Tells from a worker's results whether the worker is at fault, as when its database is down. Times are in ticks.
 *
 * <p>Only first deliveries are evidence, because a few bad items fail again and again between successes.
 */
final class FailureStreak {
    /** The number of first deliveries that must fail without any success. */
    static final int FAILURES = 8;

    /** After this time failures count again, or a queue with only bad items would never get rid of them. */
    private static final int EXCUSED_TICKS = 3_600;

    /** A pause lasts this part of the time for which the worker has been failing. */
    private static final int PAUSE_PARTS = 10;

    private static final int PAUSE_TICKS_MAX = 30;

    private int failures;
    private long begin;
    private long nextClaim;

    /** Returns whether this failure slows the worker down. */
    boolean failed(int deliveries, long now) {
        boolean wasSlow = isSlow();
        if (!wasSlow && deliveries == 1) {
            failures++;
            begin = now;
            claimed(now);
        }
        return isSlow() && !wasSlow;
    }

    void succeeded() {
        failures = 0;
    }

    boolean isSlow() {
        return failures >= FAILURES;
    }

    /** Whether a failure at this time should cost its item no delivery. */
    boolean excuses(long now) {
        return isSlow() && now - begin < EXCUSED_TICKS;
    }

    boolean allowsClaim(long now) {
        return !isSlow() || now >= nextClaim;
    }

    void claimed(long now) {
        nextClaim = now + Math.clamp((now - begin) / PAUSE_PARTS, 1, PAUSE_TICKS_MAX);
    }
}
