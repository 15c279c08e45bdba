package org.kingcobra.bft.internal.node.client;

/**
 * When a small envelope waits for more operations.
 *
 * <p>Each envelope costs a signature, and a verification and an answer at each replica. If a client with many threads sent whenever its
 * window had room, each envelope would hold a few operations, and those costs would dominate. Two rules fill the envelopes:
 *
 * <ol>
 *   <li>An answer to many operations wakes many callers, which usually call again. The client waits until as many calls have come, for a
 *       quarter of that round trip, and for 10 ms at most.
 *   <li>While enough envelopes are in flight, a small one leaves only every 50 ms. One is enough for a client that has just had such an
 *       answer, and four for any other. This follows Nagle's rule (RFC 896).
 * </ol>
 *
 * <p>A lone caller meets neither rule. No operation waits here for more than 50 ms.
 */
final class LingerPolicy {
    private static final int MANY_OPERATIONS = 8;
    private static final long RETURN_MICROS_MAX = 10_000;
    private static final long HOLD_MICROS_MAX = 50_000;
    private static final long BUSY_MICROS = 200_000;
    private static final int IN_FLIGHT_UNLESS_BUSY = 4;

    private long sentMicros = Long.MIN_VALUE;
    private long busyUntilMicros = Long.MIN_VALUE;

    /** The callers that were answered, and have not called again. */
    private int returning;

    private long returnUntilMicros = Long.MIN_VALUE;

    /** When the waiting operations must leave, although further answers prolong the first rule. */
    private long latestMicros = Long.MAX_VALUE;

    void onCall() {
        returning = Math.max(0, returning - 1);
    }

    void onSent(long nowMicros) {
        sentMicros = nowMicros;
        latestMicros = Long.MAX_VALUE;
    }

    void onAnswer(int operations, long roundTripMicros, long nowMicros) {
        if (operations >= MANY_OPERATIONS) {
            returning = (nowMicros < returnUntilMicros ? returning : 0) + operations;
            returnUntilMicros = nowMicros + Math.min(RETURN_MICROS_MAX, roundTripMicros / 4);
            busyUntilMicros = nowMicros + BUSY_MICROS;
        }
    }

    /** A small envelope could leave now. Returns until when it waits, which is a past time if it does not. */
    long holdUntilMicros(int inFlight, long nowMicros) {
        latestMicros = Math.min(latestMicros, nowMicros + HOLD_MICROS_MAX);
        boolean hasEnough = inFlight >= (nowMicros < busyUntilMicros ? 1 : IN_FLIGHT_UNLESS_BUSY);
        return Math.min(
                latestMicros,
                Math.max(
                        returning > 0 ? returnUntilMicros : Long.MIN_VALUE,
                        hasEnough ? sentMicros + HOLD_MICROS_MAX : Long.MIN_VALUE));
    }
}
