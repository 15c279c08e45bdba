package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.Nullable;

/**
 * Lets several operations share one deadline. Some calls need more than one operation, such as an HTTP request that first reads the
 * schema. Within a scope, a client counts its timeout from the start of that scope.
 */
public final class CallScope {
    private static final ThreadLocal<@Nullable CallScope> ACTIVE = new ThreadLocal<>();

    /** Code that calls a client. */
    public interface Calls<T, E extends Exception> {
        T run() throws E;
    }

    private final long startNanos = System.nanoTime();

    private CallScope() {}

    /** The scope in which this thread runs, or else one that starts now. */
    public static CallScope current() {
        CallScope active = ACTIVE.get();
        return active == null ? new CallScope() : active;
    }

    /** Its start, by {@link System#nanoTime}. */
    public long startNanos() {
        return startNanos;
    }

    /** Runs calls within this scope, on the calling thread. */
    public <T, E extends Exception> T run(Calls<T, E> calls) throws E {
        CallScope outer = ACTIVE.get();
        ACTIVE.set(this);
        try {
            return calls.run();
        } finally {
            ACTIVE.set(outer);
        }
    }
}
