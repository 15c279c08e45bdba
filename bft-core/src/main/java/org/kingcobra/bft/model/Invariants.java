package org.kingcobra.bft.model;

import com.google.common.collect.ImmutableSet;

/**
 * Checks for the library's own bugs. Unlike {@code assert}, they are always on. A replica that stops only counts
 * against f, but one that continues with a wrong state gives wrong answers.
 */
public final class Invariants {
    /** Longer chains of causes are not searched. */
    private static final int CAUSES_MAX = 32;

    /**
     * The messages with which the JVM refuses a length that no array or string can have. The same command fails in this
     * way at every replica, whatever its heap.
     */
    private static final ImmutableSet<String> IMPOSSIBLE_LENGTHS = ImmutableSet.of(
            "Requested array size exceeds VM limit",
            "Requested string length exceeds VM limit",
            "Required length exceeds implementation limit",
            "too large to fit in a String");

    private Invariants() {}

    /**
     * Halts the replica with a {@link BrokenInvariantError} unless the condition holds.
     *
     * @throws BrokenInvariantError if the condition is false
     */
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new BrokenInvariantError(message);
        }
    }

    /**
     * As {@link #check(boolean, String)}, with values for the {@code %s} of the message.
     *
     * @throws BrokenInvariantError if the condition is false
     */
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new BrokenInvariantError(String.format(java.util.Locale.ROOT, message, values));
        }
    }

    /**
     * As {@link #check(boolean, String)}, without boxing on a path that runs for every command.
     *
     * @throws BrokenInvariantError if the condition is false
     */
    public static void check(boolean condition, String message, long first, long second) {
        if (!condition) {
            throw new BrokenInvariantError(String.format(java.util.Locale.ROOT, message, first, second));
        }
    }

    /**
     * Classifies an exception or error of a service. It returns if all replicas meet the failure alike, so that they
     * can continue.
     *
     * @throws VirtualMachineError if that is the failure or one of its causes, such as a lack of memory. It is local to
     *     this replica, which must stop, because others may have executed the command
     */
    public static void stopUnlessCommon(Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            if (cause instanceof VirtualMachineError && !isCommon(cause)) {
                throw (VirtualMachineError) cause;
            }
            cause = cause.getCause();
        }
    }

    private static boolean isCommon(Throwable thrown) {
        return thrown instanceof StackOverflowError
                || (thrown instanceof OutOfMemoryError && IMPOSSIBLE_LENGTHS.contains(thrown.getMessage()));
    }

    /** An invariant of the replica does not hold, which is a bug. The replica must stop. */
    public static final class BrokenInvariantError extends Error {
        /** Creates the error with a description of the broken invariant. */
        public BrokenInvariantError(String message) {
            super(message);
        }
    }
}
