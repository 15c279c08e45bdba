package org.kingcobra.bft.internal.node.client;

/**
 * An adaptive limit on a client's operations in flight, and the time that a call needs to finish.
 *
 * <p><b>Problem.</b> If a client sends faster than the group executes, the queue at the
 * replicas grows until every answer comes too late. So the excess must wait in the client, where it can fail without an effect.
 *
 * <p><b>Steps.</b> The <i>target</i> latency is that of the fastest answer, plus a quarter of the rest of the timeout. If n operations
 * in flight took the time L, then n * target / L of them meet the target (Little's law).
 *
 * <ol>
 *   <li>An answer after the target sets the limit to that number, and to 1 at least.
 *   <li>An earlier answer raises the limit to that number, and to 4 n at most, because the next operations may cost more.
 *   <li>If it is about as fast as the fastest one, the client <i>probes</i> with n + 1 at least, because rounding would keep a small limit for
 *       ever. If a late answer follows, the latency was the work of other clients, and the next probe waits for twelve timeouts.
 *   <li>After two timeouts with a limit of 1, only the answers of that time count as the fastest. So the target follows a lasting rise
 *       in latency, as with the minimum round-trip time of TCP BBR. This raises the target to half of the timeout at most, because
 *       competing clients take each other's queues for distance, and would raise their targets in turn.
 *   <li>If n has grown and the latency has not, the latency is distance and not work. The limit then rises to 16 n.
 *   <li>After a timeout without any answer, or after a withdrawal, the limit is at most the initial one.
 * </ol>
 *
 * <p><b>Invariants.</b> Only the times of accepted answers count, so no claim of a replica changes the limit. The expected latency is the
 * lower one of two operations that did not overlap. A single pause of the group, such as a leader change, cannot delay both.
 */
final class ConcurrencyLimit {
    /** Before any answer, one operation may be in flight for each such part of the timeout. */
    private static final long INITIAL_MICROS_PER_OPERATION = 1_250_000;

    private static final int INITIAL_OPERATIONS_MIN = 4;
    private static final int GROWTH = 4;
    private static final int GROWTH_WITHOUT_QUEUE = 16;
    private static final int DRAIN_TIMEOUTS = 2;
    private static final int PROBE_BACKOFF_TIMEOUTS = 12;

    /**
     * The state of the client when some operations were sent.
     *
     * @param ahead the operations that were in flight already
     * @param previousMicros the latency of the last answer
     */
    record Departure(long sentMicros, int ahead, long previousMicros) {
        /** The departure of the remaining operations, after an answer to the first ones. */
        Departure after(int operations) {
            return new Departure(sentMicros, ahead + operations, previousMicros);
        }
    }

    private final long timeoutMicros;
    private final long initial;
    private double limit;

    /** The most that recent use justifies. It halves with each timeout in which it is not needed. */
    private double ceiling;

    private long ceilingMicros;
    private long fastestMicros = Long.MAX_VALUE;
    private int fastestInFlight;

    /** The part of the target latency that no queue causes. */
    private long baseMicros;

    /** Since when the limit has been 1, and the lowest latency since then. */
    private long drainedSinceMicros;

    private long drainedFastestMicros;

    /** Whether a probe has raised the limit, which is still small, and when the next probe may begin. */
    private boolean isProbing;

    private long nextProbeMicros = Long.MIN_VALUE;
    private long lastMicros;
    private long expectedMicros;
    private long answeredMicros;

    ConcurrencyLimit(long timeoutMicros) {
        this.timeoutMicros = timeoutMicros;
        this.initial = Math.max(INITIAL_OPERATIONS_MIN, timeoutMicros / INITIAL_MICROS_PER_OPERATION);
        this.limit = (double) initial;
        this.ceiling = limit;
        this.baseMicros = timeoutMicros - timeoutMicros / 4;
    }

    /** How many further operations may be sent now. */
    int room(int inFlight, long nowMicros) {
        forgetIfSilent(nowMicros);
        return Math.max(0, (int) limit - inFlight);
    }

    /** A call with less time left is shed. It is twice the expected latency, but a new call always has that time. */
    long neededMicros(long nowMicros) {
        forgetIfSilent(nowMicros);
        long micros = Math.min(expectedMicros, timeoutMicros - timeoutMicros / 4);
        return Math.min(2 * micros, (timeoutMicros + micros) / 2);
    }

    private void forgetIfSilent(long nowMicros) {
        if (nowMicros - answeredMicros > timeoutMicros) {
            restart();
            expectedMicros = 0;
        }
    }

    /** Forgets how many operations the group has sustained. */
    void restart() {
        ceiling = (double) initial;
        limit = Math.min(limit, ceiling);
    }

    /** Whether an operation has waited far beyond the target: for two fifths of the timeout. */
    boolean isStale(long sentMicros, long nowMicros) {
        return nowMicros - sentMicros >= timeoutMicros / 5 * 2;
    }

    Departure depart(int inFlight, long nowMicros) {
        return new Departure(nowMicros, inFlight, lastMicros);
    }

    /** On an accepted answer to operations that left together. */
    void onAnswer(Departure departure, int operations, long nowMicros) {
        int inFlight = departure.ahead() + operations;
        long micros = Math.max(1, nowMicros - departure.sentMicros());
        boolean isNearFastest = fastestInFlight > 0 && micros - fastestMicros <= fastestMicros / 8;
        boolean showsNoQueue =
                isNearFastest && inFlight > initial && inFlight - fastestInFlight >= (fastestInFlight + 3) / 4;
        if (micros < fastestMicros) {
            fastestMicros = micros;
            fastestInFlight = inFlight;
        }
        remeasureIfDrained(micros, nowMicros);
        answeredMicros = nowMicros;
        lastMicros = micros;
        expectedMicros = Math.min(micros, departure.previousMicros());

        baseMicros = Math.min(baseMicros, micros);
        long targetMicros = baseMicros + (timeoutMicros - baseMicros) / 4;
        double fitting = (double) inFlight * targetMicros / micros;
        if (micros > targetMicros) {
            if (isProbing) {
                nextProbeMicros = nowMicros + PROBE_BACKOFF_TIMEOUTS * timeoutMicros;
                isProbing = false;
            }
            limit = Math.max(1, Math.min(ceiling, fitting));
        } else if (showsNoQueue) {
            raise(Double.MAX_VALUE, (double) GROWTH_WITHOUT_QUEUE * inFlight, nowMicros);
        } else {
            boolean probes = isNearFastest && nowMicros >= nextProbeMicros && inFlight + 1 > Math.max(limit, fitting);
            raise(probes ? inFlight + 1 : fitting, (double) GROWTH * inFlight, nowMicros);
            isProbing |= probes;
        }
        isProbing &= limit <= (double) initial;
    }

    /** Single operations do not wait for each other, so their latency is the best that this client can get now. */
    private void remeasureIfDrained(long micros, long nowMicros) {
        drainedFastestMicros = Math.min(drainedFastestMicros, micros);
        if (limit < 2) {
            if (nowMicros - drainedSinceMicros <= DRAIN_TIMEOUTS * timeoutMicros) {
                return;
            }
            fastestMicros = drainedFastestMicros;
            fastestInFlight = 1;
            baseMicros = Math.max(baseMicros, Math.min(fastestMicros, timeoutMicros / 3));
        }
        drainedSinceMicros = nowMicros;
        drainedFastestMicros = micros;
    }

    private void raise(double fitting, double justified, long nowMicros) {
        if (justified >= ceiling || nowMicros - ceilingMicros > timeoutMicros) {
            ceiling = Math.max(Math.max(justified, (double) initial), ceiling / 2);
            ceilingMicros = nowMicros;
        }
        limit = Math.min(ceiling, Math.max(limit, fitting));
    }
}
