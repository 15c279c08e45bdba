package org.kingcobra.workload.market;

import org.kingcobra.sim.workload.Workload;

/**
 * A workload whose clients choose random activities in a {@link MarketSession}. They need agreed time, and they sign
 * documents.
 */
abstract class ActivityWorkload implements Workload {

    /** Counts the events in all runs of this workload. */
    final ActivityCounts tally;

    ActivityWorkload(ActivityCounts tally) {
        this.tally = tally;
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
