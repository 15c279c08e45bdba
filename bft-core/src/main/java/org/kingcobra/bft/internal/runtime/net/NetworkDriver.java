package org.kingcobra.bft.internal.runtime.net;

import java.util.function.BooleanSupplier;

/**
 * Lets one thread run the event loop between its own pieces of work, so that no frame changes threads. While that thread stays
 * away, the network's own thread runs the loop.
 */
public interface NetworkDriver {
    /** For a replica without a network, and for a network that only its own thread can run. */
    NetworkDriver NONE = new NetworkDriver() {};

    /** Makes a thread that suits {@link #poll}. It is not started. */
    default Thread newThread(ThreadGroup group, Runnable task, String name, long stackBytes) {
        return new Thread(group, task, name, stackBytes);
    }

    /**
     * Writes the queued frames, waits for the sockets, and delivers the frames that have arrived. The caller must hold no lock.
     *
     * @param waitNanos the longest wait, which is rounded up to milliseconds
     * @param isIdle whether the caller has no other work. A thread that gives it some calls {@link #wake} afterwards
     * @return false if it has done nothing, so that the caller must wait by other means
     */
    default boolean poll(long waitNanos, BooleanSupplier isIdle) {
        return false;
    }

    /** Writes the queued frames, before work that may take long. It never waits. */
    default void flush() {}

    /** Ends the wait of {@link #poll}. For any thread. */
    default void wake() {}
}
