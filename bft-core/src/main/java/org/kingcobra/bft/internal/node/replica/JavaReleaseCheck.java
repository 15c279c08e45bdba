package org.kingcobra.bft.internal.node.replica;

import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;

/**
 * Keeps a replica from executing a batch or a query on another Java release than the group's.
 *
 * <p><b>Problem.</b> A replica must not even replay a batch of another release. So a change of the release must leave
 * nothing to replay.
 *
 * <p><b>Rule.</b> A changed release becomes active at the next possible checkpoint, which is never deferred. Until then
 * each replica submits commands, so that an idle group gets there. A replica that does not fit the active release
 * executes nothing, and stops once that checkpoint is stable.
 */
final class JavaReleaseCheck {
    private static final long SUBMIT_MICROS = 10_000;

    private final ReplicaConfig config;
    private final ReplicaIo io;
    private long active;
    private long switchedAt;
    private long submitMicros = Long.MAX_VALUE;

    JavaReleaseCheck(ReplicaConfig config, ReplicaIo io) {
        this.config = config;
        this.io = io;
    }

    /** The replica continues from the genesis or from a stable checkpoint. */
    void restored(BatchExecutor executor) {
        active = executor.activeJavaRelease(config.order().checkpointInterval());
        switchedAt = 0;
    }

    /** Follows an executed batch, and returns whether the active release has changed with it. */
    boolean switchesAfter(BatchExecutor executor) {
        long before = active;
        active = executor.activeJavaRelease(config.order().checkpointInterval());
        if (before != 0 && before != active) {
            switchedAt = executor.sequence();
        }
        return switchedAt == executor.sequence();
    }

    /** Whether the replica may run its services on this state. */
    boolean allowsExecution(BatchExecutor executor) {
        return active == 0 || executor.ownJavaRelease() == 0 || active == executor.ownJavaRelease();
    }

    /** @throws IncompatibleServicesException if the replica must stop now */
    void check(BatchExecutor executor, long stableSequence) {
        if (stableSequence >= switchedAt && !allowsExecution(executor)) {
            throw new IncompatibleServicesException(
                    "after batch " + executor.sequence() + ", the group's javaRelease is " + active
                            + ", but this replica runs Java " + executor.ownJavaRelease()
                            + ". Its files are kept: start it with Java " + active
                            + ". See docs/how-to/release-a-change.md",
                    /* lacksVersion= */ false);
        }
    }

    /** While a change is pending: submit a command in each period. */
    void hasten(BatchExecutor executor, long nowMicros) {
        if (active == executor.javaRelease()) {
            submitMicros = Long.MAX_VALUE;
        } else if (submitMicros == Long.MAX_VALUE || nowMicros >= submitMicros) {
            submitMicros = nowMicros + SUBMIT_MICROS;
            io.rejoin(
                    CoreCommands.REQUEST_CHECKPOINT,
                    executor.firstFreeOperation(config.replica().identity().id()));
        }
    }

    long nextWakeMicros() {
        return submitMicros;
    }
}
