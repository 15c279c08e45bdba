package org.kingcobra.bench.load.internal;

import java.util.Map;

/**
 * Sums over the executions of one type of request at one replica.
 *
 * @param metered the executions for which the steps and the stored bytes are known
 */
public record ExecutionTotals(long count, long nanos, long metered, long steps, long storedBytes) {
    public static final ExecutionTotals ZERO = new ExecutionTotals(0, 0, 0, 0, 0);

    /** Reports what replicas have executed. */
    @FunctionalInterface
    public interface Source {
        Source NONE = Map::of;

        /** The sums so far, by replica and then by {@linkplain #rowName request}. A replica that does not answer is absent. */
        Map<String, Map<String, ExecutionTotals>> read();

        /** A step begins, and the replicas should measure until the matching {@link #endStep}. */
        default void beginStep() {}

        default void endStep() {}
    }

    /** A timer may have the name of a command, and several services have expiries. */
    public static String rowName(boolean isBackground, String service, String request) {
        return isBackground ? request + " (background of " + service + ")" : request;
    }

    public ExecutionTotals plus(ExecutionTotals other) {
        return new ExecutionTotals(
                count + other.count,
                nanos + other.nanos,
                metered + other.metered,
                steps + other.steps,
                storedBytes + other.storedBytes);
    }

    /** A replica that has restarted meanwhile counts from zero. */
    ExecutionTotals since(ExecutionTotals earlier) {
        return count < earlier.count || nanos < earlier.nanos
                ? this
                : new ExecutionTotals(
                        count - earlier.count,
                        nanos - earlier.nanos,
                        metered - earlier.metered,
                        steps - earlier.steps,
                        storedBytes - earlier.storedBytes);
    }
}
