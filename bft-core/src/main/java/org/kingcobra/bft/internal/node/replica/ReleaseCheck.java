package org.kingcobra.bft.internal.node.replica;

import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.storage.Release;

/**
 * Keeps a replica from executing a batch or a query on another release of KingCobra or of Java than the group's.
 *
 * <p><b>Problem.</b> A replica must not even replay a batch of another release. So a change of a release must leave nothing
 * to replay.
 *
 * <p><b>Rule.</b> A changed release becomes active at the next possible checkpoint, which is never deferred. A replica that
 * does not fit the next batch executes nothing. If that batch belongs to an earlier release of KingCobra, the replica fetches a
 * later state. Otherwise it stops, once that checkpoint is stable.
 */
final class ReleaseCheck {
    private Platform active;
    private long switchedAt;

    /** The replica continues from the genesis or from a stable checkpoint. */
    ReleaseCheck(BatchExecutor executor) {
        active = executor.nextPlatform();
    }

    /** Follows an executed batch, and returns whether a release has changed with it. */
    boolean switchesAfter(BatchExecutor executor) {
        Platform before = active;
        active = executor.nextPlatform();
        if (!before.runs(active)) {
            switchedAt = executor.state().sequence();
        }
        return switchedAt == executor.state().sequence();
    }

    /** Whether a change is ordered, so that the group should hasten to the next checkpoint. */
    boolean isPending(BatchExecutor executor) {
        return !active.equals(executor.orderedPlatform());
    }

    /** Whether the replica may execute the next batch. */
    boolean allowsExecution(BatchExecutor executor) {
        return executor.ownPlatform().runs(active);
    }

    /** Whether the replica may answer a query on this state. */
    boolean allowsReads(BatchExecutor executor) {
        return allowsExecution(executor) && !executor.awaitsMigration();
    }

    /** Whether the next batch belongs to an earlier release, so that only a later state lets the replica continue. */
    boolean needsLaterState(BatchExecutor executor) {
        return active.release() < executor.ownPlatform().release();
    }

    /** @throws IncompatibleServicesException if the replica must stop now */
    void check(BatchExecutor executor, long stableSequence) {
        if (stableSequence < switchedAt || allowsExecution(executor) || needsLaterState(executor)) {
            return;
        }
        Platform own = executor.ownPlatform();
        String remedy = active.release() > own.release()
                ? "release is " + active.release() + ", but this replica runs " + Release.describe(own.release())
                        + ". Its files are kept: start it with " + Release.describe(active.release()) + ". See "
                        + Release.PAGE
                : "javaRelease is " + active.java() + ", but this replica runs Java " + own.java()
                        + ". Its files are kept: start it with Java " + active.java()
                        + ". See docs/how-to/upgrade-kingcobra.md";
        throw new IncompatibleServicesException(
                "after batch " + executor.state().sequence() + ", the group's " + remedy, /* lacksVersion= */ false);
    }
}
