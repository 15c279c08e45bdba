package org.kingcobra.bft.internal.replica;

/**
 * A replica's monotonic clock, without the time in which the replica itself stood still: its process was paused, or its thread got no
 * processor. Nobody else is to blame for that time. Else one busy moment of a machine has all replicas on it leave a correct leader.
 */
final class AwakeClock {
    private final long stepMicros;
    private long lastMicros;
    private long wakeMicros = Long.MAX_VALUE;
    private long stoodStillMicros;

    /** @param stepMicros the longest that one step may take and still counts as work */
    AwakeClock(long stepMicros) {
        this.stepMicros = stepMicros;
    }

    /** What this clock shows at a time of the other; something happens to the replica then. */
    long at(long atMicros) {
        long expectedMicros = Math.max(wakeMicros, lastMicros + stepMicros);
        stoodStillMicros += Math.max(0, atMicros - expectedMicros);
        lastMicros = atMicros;
        wakeMicros = atMicros;
        return lastMicros - stoodStillMicros;
    }

    /** The replica may sleep until this clock shows so much; gives the time of the other. */
    long wakeAt(long awakeMicros) {
        wakeMicros = awakeMicros == Long.MAX_VALUE ? awakeMicros : awakeMicros + stoodStillMicros;
        return wakeMicros;
    }
}
