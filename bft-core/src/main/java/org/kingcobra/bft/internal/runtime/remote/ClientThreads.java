package org.kingcobra.bft.internal.runtime.remote;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.HeapShares;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.internal.runtime.net.NetworkThreads;

/** The threads and the memory that all remote clients of a JVM share. They end with the last client. */
record ClientThreads(NetworkThreads network, ClientWorkers workers, MemoryBudget budget) {
    private static final AtomicInteger USERS = new AtomicInteger();
    private static @Nullable ClientThreads shared;

    static synchronized ClientThreads acquire() {
        if (shared == null) {
            HeapShares heap = HeapShares.ofThisMachine(1);
            shared = new ClientThreads(
                    new NetworkThreads(heap.frames()), new ClientWorkers(), new MemoryBudget(heap.operations()));
        }
        USERS.incrementAndGet();
        return shared;
    }

    static int users() {
        return USERS.get();
    }

    void release() {
        if (wasLastUser()) {
            network.close();
            workers.close();
        }
    }

    private static synchronized boolean wasLastUser() {
        if (USERS.decrementAndGet() == 0) {
            shared = null;
        }
        return shared == null;
    }
}
