package org.kingcobra.workload.market;

import org.kingcobra.sim.workload.Size;
import org.kingcobra.sim.workload.Workload;

/**
 * A workload whose clients choose random activities in a {@link MarketSession}. They need agreed time, and they sign
 * documents.
 */
abstract class ActivityWorkload implements Workload {
    final Size size;

    /** Counts the events in all runs of this workload, of any size. */
    final ActivityCounts tally;

    ActivityWorkload(Size size, ActivityCounts tally) {
        this.size = size;
        this.tally = tally;
    }

    @Override
    public final Size size() {
        return size;
    }

    @Override
    public final boolean needsTime() {
        return true;
    }

    @Override
    public final boolean signsDocuments() {
        return true;
    }
}
