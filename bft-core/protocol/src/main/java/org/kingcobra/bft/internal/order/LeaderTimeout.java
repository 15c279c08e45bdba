package org.kingcobra.bft.internal.order;

import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The view-change timeout: how long this replica waits for progress before it suspects the leader.
 *
 * <p>The network delay is unknown, so the timeout doubles each time a leader is replaced for being late, at most six
 * times. A correct leader therefore gets more time on a slow network. The timeout is halved again while the group makes
 * progress.
 *
 * <p>Source: Castro and Liskov, OSDI 1999, section 4.5.2. See rule 7 in {@code docs/internals/protocol.md}.
 */
final class LeaderTimeout {
    private static final int DOUBLINGS_MAX = 6;

    /** A timeout that is more than half used is halved only after this number of timeouts. */
    private static final int TIMEOUTS_BEFORE_A_TRY = 8;

    /** A large envelope may be awaited, forwarded and fetched before its round, on connections that start slowly. */
    private static final int ROUND_TRIPS = 24;

    private static final int ROUND_TRIPS_PER_CHANGE = 5;

    /** Distance stretches the configured timeout by this factor at most. */
    private static final int STRETCH_MAX = 4;

    private final OrderSettings settings;
    private final LongSupplier roundTripMicros;
    private int doublings;
    /** The time when the regency began, or the timeout was last halved. */
    private long sinceMicros;

    /** The time when the timeout was last doubled or halved. */
    private long changedMicros;

    /** @param roundTripMicros supplies the round trip to a quorum */
    LeaderTimeout(OrderSettings settings, LongSupplier roundTripMicros) {
        this.roundTripMicros = roundTripMicros;
        this.settings = settings;
    }

    /** Restarts the timer, at the start of a regency, a membership or a run. */
    void reset(long nowMicros) {
        sinceMicros = nowMicros;
    }

    void backOff(long nowMicros) {
        changedMicros = nowMicros;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
    }

    /** On the end of a term: recover, but try no timeout that the present wait would exceed. */
    void recoverIfHalfSuffices(OptionalLong waitingSinceMicros, long nowMicros) {
        if (nowMicros - waitingSinceMicros.orElse(nowMicros) < timeoutMicros() / 2) {
            recover(waitingSinceMicros, nowMicros);
        }
    }

    /**
     * On a stable or deferred checkpoint, if no request has waited since before the regency or the last halving: halve the timeout.
     * Without that condition a faulty leader could keep it too short for its successors.
     */
    void recover(OptionalLong waitingSinceMicros, long nowMicros) {
        long oldestMicros = waitingSinceMicros.orElse(Long.MAX_VALUE);
        boolean mayHalfSuffice = nowMicros - oldestMicros < timeoutMicros() / 2
                || nowMicros - changedMicros >= TIMEOUTS_BEFORE_A_TRY * timeoutMicros();
        if (doublings > 0 && oldestMicros > sinceMicros && mayHalfSuffice) {
            doublings--;
            changedMicros = nowMicros;
            sinceMicros = nowMicros;
        }
    }

    long timeoutMicros() {
        return doubled(undoubledMicros());
    }

    /** The time for a leader change, which moves no bodies. A faulty leader can use it up, so it grows less with distance. */
    long changeMicros() {
        return doubled(stretched(ROUND_TRIPS_PER_CHANGE));
    }

    /** The configured timeout, or more if the quorum is far away. */
    long undoubledMicros() {
        return stretched(ROUND_TRIPS);
    }

    private long stretched(int roundTrips) {
        long leastMicros = settings.leaderTimeoutMicros();
        return Math.clamp(roundTrips * roundTripMicros.getAsLong(), leastMicros, STRETCH_MAX * leastMicros);
    }

    private long doubled(long micros) {
        return Math.min(micros << doublings, settings.leaderTimeoutMicros() << DOUBLINGS_MAX);
    }

    /** The time at which the leader is suspected, given the start of the oldest wait. */
    long suspectAtMicros(long waitingSinceMicros) {
        return Math.max(waitingSinceMicros, sinceMicros) + timeoutMicros();
    }

    /** The time by which the regency must have started. */
    long startByMicros() {
        return sinceMicros + changeMicros();
    }
}
