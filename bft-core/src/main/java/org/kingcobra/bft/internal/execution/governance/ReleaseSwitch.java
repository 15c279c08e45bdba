package org.kingcobra.bft.internal.execution.governance;

import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/**
 * The group's release of KingCobra, as replicated state.
 *
 * <p><b>Rule.</b> On the authority's order: the batch after the next multiple of the checkpoint interval belongs to the
 * ordered release. That batch begins with the migration, which records the release. A replica that restarts from the
 * checkpoint migrates again, so no state is ever half migrated on disk.
 */
public final class ReleaseSwitch {
    /** One switch skips at most this many releases. A mistyped number would stop the group until it is recovered. */
    public static final int STEP_MAX = 8;

    private final ReplicatedCell<Long> last;
    private final ReplicatedCell<Long> ordered;
    private final JavaRelease java;
    private final int checkpointInterval;

    public ReleaseSwitch(StateSpace space, JavaRelease java, int checkpointInterval) {
        this.java = java;
        this.checkpointInterval = checkpointInterval;
        last = space.cell(ReleaseState.LAST, Codec.LONG, (long) Release.FIRST);
        ordered = space.cell(ReleaseState.ORDERED, Codec.LONG, 0L);
    }

    /** The release that has executed the last batch. */
    public long last() {
        return last.get();
    }

    /** The value of the group setting. */
    public long wanted() {
        return Math.max(last.get(), ordered.get());
    }

    /** Ordering the present release withdraws an earlier order. */
    public void order(long release) {
        ordered.set(release == last.get() ? 0 : release);
    }

    /** The release of the batch after this sequence. */
    public long after(long sequence, Release.Start start, Platform own) {
        if (sequence == start.after() && start.release() > last.get()) {
            return start.release();
        }
        return sequence % checkpointInterval == 0 ? state().afterCheckpoint(own) : last.get();
    }

    /** The group's Java release, instead of the one for which release 1 has halted. */
    public long javaAfter(long sequence, Platform own) {
        return sequence % checkpointInterval == 0 && state().isHaltedByJava(own) ? own.java() : java.get();
    }

    /** Records that a release continues after this sequence. */
    public void enter(long sequence, Platform own) {
        java.set(javaAfter(sequence, own));
        ordered.set(0L);
        last.set(own.release());
    }

    /** Takes over the release of a recovered group. An order that was pending there is dropped. */
    public void inherit(ReleaseSwitch old) {
        last.set(old.last.get());
    }

    private ReleaseState state() {
        return new ReleaseState(last.get(), ordered.get(), java.get());
    }
}
