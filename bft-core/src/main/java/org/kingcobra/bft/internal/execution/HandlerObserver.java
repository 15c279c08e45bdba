package org.kingcobra.bft.internal.execution;

import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.status.Breaker;

/** Learns when the executor enters and leaves the code of a service. It is called on the executing thread, and changes no result. */
public interface HandlerObserver {
    HandlerObserver NONE = new HandlerObserver() {};

    /**
     * The code of a service begins to run. This replaces the previous report.
     *
     * @param run the circuit breaker that would keep this code from running; empty if there is none, as for a snapshot
     * @param description names the request and its client. Another thread may ask for it
     */
    default void entered(Optional<Breaker> run, Supplier<String> description) {}

    /** That code has ended with an {@link OutOfMemoryError}, which the executor is about to throw. */
    default void exhaustedHeap() {}

    /** No code of a service runs any more. */
    default void left() {}
}
