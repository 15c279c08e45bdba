package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.node.replica.ClockSchedule.StateTime;
import org.kingcobra.bft.internal.order.TimeFreshness;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/** A replica of any engine, as its group and its clock see it. All methods are thread-safe. */
public interface ReplicaHandle {
    /** The options of a replica's own client. The group accepts only small envelopes from a replica. */
    ClientOptions OWN_CLIENT = ClientOptions.DEFAULT
            .withEnvelopeOperations(Limits.REPLICA_ENVELOPE_OPERATIONS_MAX)
            .withEnvelopeBytes(Limits.REPLICA_ENVELOPE_BYTES_MAX - Limits.ENVELOPE_OVERHEAD_BYTES);

    /** A replica's group, id and key. */
    record Self(Genesis genesis, int replicaId, Identity identity) {}

    int replicaId();

    ReplySender replies();

    /** Sets the client through which the replica submits its own commands. That client has the replica's identity. */
    void attach(GroupClient ownClient);

    /** Submits a core command that this replica signs. */
    CompletableFuture<Reply> submitAsReplica(ByteString coreCommand);

    /** Reads the state between two batches. The view must neither change nor keep it. */
    <R> R inspect(Function<BatchExecutor, R> view);

    /** The times of its newest state. It never waits for the replica's thread. */
    StateTime stateTime();

    /** How many timers and expiries it wants one clock reading to run at most; 0 for no limit. */
    default int dueRunsMax() {
        return 0;
    }

    /** The sequence of the last executed batch. */
    long executed();

    /** Whether the replica has executed a client's command since the last call. */
    boolean pollClientActivity();

    /** Records a reading of the replica's clock. A withheld reading is not reported to the group. */
    default void clockRead(long epochMicros, boolean isWithheld) {}

    /** Gives the replica the time that it would report now, so that it can judge the age of agreed time. */
    default void clockSampled(TimeFreshness.Sample sample) {}

    /** Reports that the link to another replica has closed. */
    default void unlinked(int peer) {}

    /** Stops the replica abruptly, and ends its threads. The first reason counts. */
    void stop(String reason);

    /** Sets the listener of {@link #stop}. It must not block. */
    void onStop(Runnable listener);

    /** The reason for its stop; empty while it runs. */
    String stopReason();

    default boolean isRunning() {
        return stopReason().isEmpty();
    }

    /** Whether its votes count. */
    default boolean isReady() {
        return isRunning();
    }

    default ReplicaStatus status() {
        return inspect(executor -> new ReplicaStatus(
                replicaId(),
                executor.state().sequence(),
                executor.state().chainHead(),
                executor.state().stateRoots(),
                isRunning(),
                isReady()));
    }
}
