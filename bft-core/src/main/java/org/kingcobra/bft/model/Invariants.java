package org.kingcobra.bft.model;

import com.google.common.collect.ImmutableSet;

/**
 * Checks for the library's own bugs. Always on, unlike {@code assert}: a replica that crashes counts against f, one that goes
 * on with a wrong state corrupts the answer.
 */
public final class Invariants {
    /** Longer chains of causes are not looked through. */
    private static final int CAUSES_MAX = 32;

    /**
     * What HotSpot and the Java library say of a length that no array or string can have. An equal command meets this at every replica,
     * however large the heap is.
     */
    private static final ImmutableSet<String> IMPOSSIBLE_LENGTHS = ImmutableSet.of(
            "Requested array size exceeds VM limit",
            "Requested string length exceeds VM limit",
            "Required length exceeds implementation limit",
            "too large to fit in a String");

    private Invariants() {}

    /** Halts the replica with a {@link BrokenInvariantError} unless the condition holds. */
    public static void check(boolean condition, String message) {
        if (!condition) {
            throw new BrokenInvariantError(message);
        }
    }

    /** As {@link #check(boolean, String)}, with values for the {@code %s} of the message. */
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new BrokenInvariantError(String.format(java.util.Locale.ROOT, message, values));
        }
    }

    /** As {@link #check(boolean, String)}, without boxing on a path that runs for every command. */
    public static void check(boolean condition, String message, long first, long second) {
        if (!condition) {
            throw new BrokenInvariantError(String.format(java.util.Locale.ROOT, message, first, second));
        }
    }

    /**
     * To be called with an exception or error of a service. If all replicas meet it alike, this returns and they go on. Too little memory,
     * and other trouble of the virtual machine, is this replica's own, also as the cause of another exception. It is thrown on: the replica
     * must stop, since others may have executed the command.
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

    /** A bug in the replica itself was noticed before it could do harm; the replica must stop. */
    public static final class BrokenInvariantError extends Error {
        public BrokenInvariantError(String message) {
            super(message);
        }
    }
}
