package org.kingcobra.bft.internal.execution;

import java.util.function.Supplier;

/** Learns when the executor enters and leaves the code of a service. It is called on the executing thread, and changes no result. */
public interface HandlerObserver {
    HandlerObserver NONE = new HandlerObserver() {};

    /**
     * The code of a service begins to run. This replaces the previous report.
     *
     * @param description names the request and its client. Another thread may ask for it
     */
    default void entered(Supplier<String> description) {}

    /** No code of a service runs any more. */
    default void left() {}
}
