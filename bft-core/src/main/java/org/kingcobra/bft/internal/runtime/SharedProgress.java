package org.kingcobra.bft.internal.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.kingcobra.bft.status.Breaker;

/** The progress of replicas that share a process, for the work that one of them can do for all. It is thread-safe. */
public final class SharedProgress {
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong flushed = new AtomicLong();
    private final AtomicLong loggedAtStart = new AtomicLong();

    private final Map<Integer, HandlerWatchdog> watchdogs = new ConcurrentHashMap<>();

    /** Sets the watchdog of a replica that starts. */
    void watch(int replicaId, HandlerWatchdog watchdog) {
        watchdogs.put(replicaId, watchdog);
    }

    /** All replicas give a handler up together, because the application may end the process as soon as the first has stopped. */
    void giveUp(Breaker run, String symptom) {
        watchdogs.values().forEach(watchdog -> watchdog.giveUpIfRunning(run, symptom));
    }

    /** Notes the last batch in the log of a replica that starts. */
    void startsAfter(long sequence) {
        loggedAtStart.accumulateAndGet(sequence, Math::max);
    }

    /** The last batch that any replica has found in its log. A lagging replica has had its restart for that batch too. */
    long loggedAtStart() {
        return loggedAtStart.get();
    }

    /** Notes that a replica executes the batches up to this one. Returns whether it is the first to do so. */
    boolean begin(long sequence) {
        return begun.getAndAccumulate(sequence, Math::max) < sequence;
    }

    /**
     * Returns when the results of this batch are in the log file of some replica. All replicas end together if the process is
     * killed. Without this wait, the next release could execute an answered batch with nothing to compare it to.
     */
    void awaitLogged(long sequence, ReplicaDisk own) {
        if (flushed.get() < sequence) {
            own.flush();
            flushed.accumulateAndGet(sequence, Math::max);
        }
    }
}
