package org.kingcobra.bft.internal.node.replica;

/**
 * A monotonic clock that excludes the time during which the replica's process was paused or starved of CPU.
 *
 * <p>Local pauses must not count towards the leader timeout. Otherwise a brief overload of one machine would make all
 * replicas on that machine suspect a correct leader.
 */
final class AwakeClock {
    private final long stepMicros;
    private long lastMicros;
    private long wakeMicros = Long.MAX_VALUE;
    private long pausedMicros;

    /** @param stepMicros the longest that one step may take and still counts as work */
    AwakeClock(long stepMicros) {
        this.stepMicros = stepMicros;
    }

    /** On an event: converts the shell's time to this clock's, and discounts any pause since the last event. */
    long at(long atMicros) {
        long expectedMicros = Math.max(wakeMicros, lastMicros + stepMicros);
        pausedMicros += Math.max(0, atMicros - expectedMicros);
        lastMicros = atMicros;
        wakeMicros = atMicros;
        return lastMicros - pausedMicros;
    }

    /** The time of the last event by the shell's clock, pauses included. */
    long shellMicros() {
        return lastMicros;
    }

    /**
     * Notes that the replica may sleep until this clock shows the given time. Returns that time by the shell's clock.
     */
    long wakeAt(long awakeMicros) {
        wakeMicros = awakeMicros == Long.MAX_VALUE ? awakeMicros : awakeMicros + pausedMicros;
        return wakeMicros;
    }
}
