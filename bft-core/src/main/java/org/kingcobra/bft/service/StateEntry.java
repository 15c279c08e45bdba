package org.kingcobra.bft.service;

import java.util.Optional;

/**
 * One entry of a map, one cell or one pending timer, for tools that show a state. {@link Services#entries} lists them.
 *
 * @param collection the name of the map or cell, {@link #TIMERS} or {@link #RECURRING_TIMERS}
 * @param key empty for a cell; a {@link Timer} for a timer
 */
public record StateEntry(String collection, Optional<Object> key, Object value) {
    /** The collection of pending timers that fire once. No map or cell can have this name. */
    public static final String TIMERS = "$timers";

    /** The collection of timers that recur until they are cancelled. */
    public static final String RECURRING_TIMERS = "$recurring-timers";

    /**
     * The key of a pending timer.
     *
     * @param dueMicros its {@link Definition#dueTime}, in microseconds since the epoch
     * @param number that of its {@link TimerId}
     */
    public record Timer(long dueMicros, long number) {}
}
