package org.kingcobra.bft.internal.order;

import java.util.OptionalLong;

/** How long this replica waits: for a leader before it is suspected, twice as long after each time in vain, and for its peers. */
final class LeaderTimeout {
    private static final int DOUBLINGS_MAX = 6;

    /** A patience that is used by more than half is shortened after so many times its length, to see whether less will do. */
    private static final int TIMEOUTS_BEFORE_A_TRY = 8;

    private final OrderSettings settings;
    private int doublings;
    /** When the regency began, or patience was last shortened. */
    private long sinceMicros;

    private long toldMicros;

    LeaderTimeout(OrderSettings settings) {
        this.settings = settings;
    }

    /** A regency, a membership or this run begins. */
    void startOver(long nowMicros) {
        sinceMicros = nowMicros;
    }

    void backOff() {
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
    }

    /**
     * A stable checkpoint: the group gets on, unless something has waited since before the regency began, or before patience was last
     * shortened. A liar who orders whatever else, quickly, would keep it too short for those who lead after him.
     */
    void recover(OptionalLong waitingSinceMicros, long nowMicros) {
        long oldestMicros = waitingSinceMicros.orElse(Long.MAX_VALUE);
        boolean willLessDo = nowMicros - oldestMicros < timeoutMicros() / 2
                || nowMicros - sinceMicros >= TIMEOUTS_BEFORE_A_TRY * timeoutMicros();
        if (doublings > 0 && oldestMicros > sinceMicros && willLessDo) {
            doublings--;
            sinceMicros = nowMicros;
        }
    }

    private long timeoutMicros() {
        return settings.leaderTimeoutMicros() << doublings;
    }

    /** When the leader is suspected, given since when the oldest envelope waits. */
    long suspectAtMicros(long waitingSinceMicros) {
        return Math.max(waitingSinceMicros, sinceMicros) + timeoutMicros();
    }

    /** When the regency is given up if it has not started. */
    long startByMicros() {
        return sinceMicros + timeoutMicros();
    }

    /** When the oldest envelope is passed on to the leader. */
    long forwardAtMicros(long waitingSinceMicros) {
        return Math.max(waitingSinceMicros, sinceMicros) + timeoutMicros() / 2;
    }

    void told(long nowMicros) {
        toldMicros = nowMicros;
    }

    /** When this replica tells again where it stands. */
    long tellAtMicros(boolean busy) {
        return toldMicros + (busy ? settings.statusMicros() : settings.idleStatusMicros());
    }
}
