package org.kingcobra.bft.internal.util;

import java.util.function.BooleanSupplier;

/** The clock of a client that does not run in real time. Library code that pauses between two calls must wait on this clock. */
public interface VirtualTime {
    /** As {@link System#nanoTime()}. */
    long nanoTime();

    /** Lets time pass until the condition holds, but no longer than the timeout. */
    void await(BooleanSupplier condition, long timeoutNanos);
}
