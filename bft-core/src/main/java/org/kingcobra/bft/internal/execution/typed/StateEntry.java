package org.kingcobra.bft.internal.execution.typed;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.execution.untyped.Service;

/**
 * One entry of a map, one cell or one pending timer, for tools that show a state.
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
     * @param dueMicros its {@code Definition.dueTime}, in microseconds since the epoch
     * @param number that of its {@code TimerId}
     */
    public record Timer(long dueMicros, long number) {}

    /**
     * The maps and cells of a service, followed by its timers; empty if it is not typed. Call it between commands, and
     * consume the stream before the next command, because the stream reads the state lazily.
     */
    public static Stream<StateEntry> allOf(Service service) {
        return service instanceof Dispatcher typed
                ? Stream.concat(typed.storedEntries(), typed.timerEntries())
                : Stream.empty();
    }

    /** The pending timers of a service in the order of their due times; empty if it is not typed. Call it between commands. */
    public static List<StateEntry> timersOf(Service service) {
        return service instanceof Dispatcher typed ? typed.timerEntries().toList() : List.of();
    }
}
