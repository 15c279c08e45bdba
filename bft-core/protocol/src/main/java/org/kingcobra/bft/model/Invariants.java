package org.kingcobra.bft.model;

import com.google.common.collect.ImmutableSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;

/**
 * Checks for the library's own bugs. Unlike {@code assert}, they are always on. A replica that stops only counts
 * against f, but one that continues with a wrong state gives wrong answers.
 */
public final class Invariants {
    /** Further causes and suppressed exceptions are not searched. */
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
    @SuppressWarnings("AnnotateFormatMethod") // That annotation is not a dependency.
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
     * can continue. Otherwise this replica must stop, because others may have executed the command. The causes and the
     * suppressed exceptions count too.
     *
     * @throws VirtualMachineError if the JVM has failed, as for a lack of memory or of stack
     * @throws LinkageError if a class has failed to load, link or initialize; the message names the class
     */
    public static void stopUnlessCommon(Throwable thrown) {
        List<Throwable> related = new ArrayList<>(List.of(thrown));
        for (int i = 0; i < related.size() && i < CAUSES_MAX; i++) {
            Throwable each = related.get(i);
            // An overflow within a static initializer leaves that class unusable.
            if (each instanceof VirtualMachineError local
                    && !isCommon(local)
                    && !(local instanceof StackOverflowError
                            && unlinkedClass(local).isPresent())) {
                throw local;
            } else if (each instanceof LinkageError named && named.getClass() == LinkageError.class) {
                throw named;
            }
            Optional<String> unlinked = unlinkedClass(each);
            if (unlinked.isPresent()) {
                throw new LinkageError(unlinked.get(), thrown);
            }
            Optional.ofNullable(each.getCause()).ifPresent(related::add);
            Collections.addAll(related, each.getSuppressed());
        }
    }

    /** The JVM wraps the exceptions of a static initializer, but lets its errors pass. Later uses of the class fail to link. */
    private static Optional<String> unlinkedClass(Throwable thrown) {
        Throwable first =
                thrown instanceof ExceptionInInitializerError && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (thrown instanceof Error && !(thrown instanceof NoClassDefFoundError)) {
            for (StackTraceElement frame : first.getStackTrace()) {
                if (frame.getMethodName().equals("<clinit>")) {
                    return Optional.of("the static initializer of " + frame.getClassName() + " threw " + first);
                }
            }
        }
        return thrown instanceof LinkageError
                        || thrown instanceof ClassNotFoundException
                        || thrown instanceof TypeNotPresentException
                        || thrown instanceof ServiceConfigurationError
                ? Optional.of(thrown.toString())
                : Optional.empty();
    }

    private static boolean isCommon(Throwable thrown) {
        return thrown instanceof OutOfMemoryError && IMPOSSIBLE_LENGTHS.contains(thrown.getMessage());
    }

    /** An invariant of the replica does not hold, which is a bug. The replica must stop. */
    public static final class BrokenInvariantError extends Error {
        /** Creates the error with a description of the broken invariant. */
        public BrokenInvariantError(String message) {
            super(message);
        }
    }
}
