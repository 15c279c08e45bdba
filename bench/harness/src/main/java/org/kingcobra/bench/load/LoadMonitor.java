package org.kingcobra.bench.load;

import org.kingcobra.bench.load.internal.OpenLoop;
import org.kingcobra.bench.load.internal.Tally;

/** Observes one step of a {@link LoadGenerator}, on the thread that waits for the step. */
public interface LoadMonitor {
    LoadMonitor NONE = (plan, lap, seconds, inFlight) -> {};

    /** Receives the operations that ended in an interval of about a second, and the time since the step began. */
    void onInterval(OpenLoop.Plan plan, Tally lap, double seconds, int inFlight);

    /** Whether the step should end early, with what it has measured. */
    default boolean isCancelled() {
        return false;
    }

    /** The share of all cores that the generator has used in the step, or NaN if replicas may share its process. */
    default double cpuShare(long elapsedNanos) {
        return Double.NaN;
    }
}
