package org.kingcobra.bft.internal.bftsmart;

import bftsmart.tom.leaderchange.CertifiedDecision;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.DecidedBatch;

/**
 * The last check before execution, and the second line of defense. It executes only bytes whose SHA-256 a quorum has
 * accepted, and it skips or repeats no batch. It runs on the artifact's delivery thread.
 */
final class ArtifactDelivery {
    private final OrderedReplica application;
    private final ArtifactBatch.Limits limits;
    private final Certificates certificates;
    private final ReplicaControl control;
    private long executed;

    ArtifactDelivery(
            OrderedReplica application,
            ArtifactBatch.Limits limits,
            Certificates certificates,
            ReplicaControl control) {
        this.application = application;
        this.limits = limits;
        this.certificates = certificates;
        this.control = control;
    }

    void execute(CertifiedDecision decision) {
        if (control.isHalted()) {
            return;
        }
        if (decision.getCID() != executed) {
            control.halt("the artifact skipped from batch " + executed + " to batch " + (decision.getCID() + 1));
            return;
        }
        if (!certificates.proves(decision)) {
            control.halt("no quorum has accepted its copy of batch " + (executed + 1)
                    + ": the leader proposed different batches to different replicas");
            return;
        }
        Optional<ArtifactBatch> batch = ArtifactBatch.parse(decision.getDecision(), limits);
        if (batch.isEmpty()) {
            control.halt("a malformed batch was decided as batch " + (executed + 1));
            return;
        }
        executed++;
        deliver(DecidedBatch.wrapping(executed, batch.get().envelopes()));
        certificates.executed(decision.getCID());
    }

    // A callback boundary: any failure of the application must stop this replica, and the artifact would swallow it.
    @SuppressWarnings("IllegalCatch")
    private void deliver(DecidedBatch batch) {
        try {
            application.deliver(batch);
            application.unfinished().forEach(envelope -> control.orderAgain(envelope.toByteArray()));
        } catch (Throwable e) {
            control.halt("the execution of batch " + batch.sequence() + " failed: " + e);
        }
    }

    /** Lets the parts of a replica stop it, check whether it has stopped, and resubmit an envelope. */
    interface ReplicaControl {
        /** Whether the replica has stopped. It then executes and processes nothing. */
        boolean isHalted();

        /** Stops the replica. The call is idempotent and does not wait, and any thread of the replica may make it. */
        void halt(String reason);

        /** Submits an ordered envelope for ordering again. */
        default void orderAgain(byte[] envelope) {}
    }
}
