package org.kingcobra.sim.internal.event;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.node.replica.ResourceUsage;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * Something that has happened in a run. Each {@link Observer} gets each event at once, in the order of the run.
 *
 * <p>Times are microseconds of virtual time. A node is a replica id, or a client: the clients follow the replicas.
 */
public sealed interface SimEvent {
    /** The virtual time of the event, in microseconds. */
    long atMicros();

    /** An event at one replica, which may be Byzantine. */
    sealed interface AtReplica extends SimEvent {
        int replicaId();

        /** The sequence that the event concerns, or 0 if it concerns none. */
        default long sequence() {
            return 0;
        }
    }

    /** A node has sent a message, which may never arrive. A Byzantine replica may still alter or drop it. */
    record Sent(long atMicros, int from, int to, SimMessage message) implements SimEvent {}

    /** A replica has received a message from a faulty replica. */
    record ReceivedFromFaulty(long atMicros, int replicaId, int from, SimMessage message) implements AtReplica {}

    /** A replica has received an envelope directly from the client that signed it. */
    record RequestArrived(long atMicros, int replicaId, ByteString envelope) implements AtReplica {}

    /** A replica has seen its link to a peer close. */
    record LinkClosed(long atMicros, int replicaId, int peer) implements AtReplica {}

    /** A replica starts with the contents of its disk. */
    record Started(long atMicros, int replicaId, Incarnation incarnation) implements AtReplica {}

    /**
     * A replica has judged whether a batch may be decided at a sequence.
     *
     * @param batch the digest of the batch
     */
    record Judged(long atMicros, int replicaId, long sequence, Digest batch, Verdict verdict) implements AtReplica {}

    /**
     * A replica has executed its next batch.
     *
     * @param envelopes the batch, in its order
     * @param executor the replica's executor after the batch; an observer must not change it
     */
    record Executed(
            long atMicros, int replicaId, List<ByteString> envelopes, BatchOutcome execution, BatchExecutor executor)
            implements AtReplica {
        public Executed {
            envelopes = ImmutableList.copyOf(envelopes);
        }

        @Override
        public long sequence() {
            return execution.sequence();
        }

        /** The head of the hash chain after the batch. */
        public Digest chainHead() {
            return execution.chainHead();
        }
    }

    /** A replica has computed the digest of its state after a sequence. */
    record StateHashed(long atMicros, int replicaId, long sequence, Digest state) implements AtReplica {}

    /** A replica has truncated its log below a stable checkpoint. */
    record CheckpointStable(long atMicros, int replicaId, long sequence) implements AtReplica {}

    /** A replica has installed the state after a sequence, instead of executing the batches before it. */
    record Restored(long atMicros, int replicaId, long sequence, Digest chainHead) implements AtReplica {}

    /** A replica has sent a reading of its clock to the group. */
    record ClockSent(long atMicros, int replicaId, long readingMicros) implements AtReplica {}

    /** A replica has found evidence against another replica. */
    record Reported(long atMicros, int replicaId, Evidence evidence) implements AtReplica {}

    /** A replica suspects another replica of a fault, without proof. */
    record Suspected(long atMicros, int replicaId, int suspect, String reason) implements AtReplica {}

    /** A replica has learned that its state after a sequence differs from that of a quorum. */
    record Diverged(long atMicros, int replicaId, long sequence) implements AtReplica {}

    /** A replica has found that the voters' results differ, so that no quorum shares its own. The sequence is its last batch. */
    record SplitReported(long atMicros, int replicaId, long sequence) implements AtReplica {}

    /** A periodic sample of a replica's use of memory. */
    record UsageSampled(long atMicros, int replicaId, ResourceUsage usage) implements AtReplica {}

    /** A bug in the library has stopped a replica. */
    record Failed(long atMicros, int replicaId, String error) implements AtReplica {}

    /** A replica has stopped, or has not started, because its release lacks an active version. */
    record VersionMissing(long atMicros, int replicaId) implements AtReplica {}

    /** A replica has reached the point of a planned crash. {@link Crashed} follows. */
    record CrashInjected(long atMicros, int replicaId, CrashPoint point) implements AtReplica {}

    /** A replica's process has ended. */
    record Crashed(long atMicros, int replicaId) implements AtReplica {}

    /** A crashed replica was started again, with this outcome for its disk. */
    record Restarted(long atMicros, int replicaId, DiskOutcome disk) implements AtReplica {}

    /** The holder of a client's key has signed an envelope, and may send it from now on. */
    record Signed(long atMicros, int node, Envelope envelope, boolean honest) implements SimEvent {}

    /**
     * An honest client has received one replica's reply, which may be false or repeated.
     *
     * @param first the first operation of the envelope
     */
    record ReplyReceived(long atMicros, int node, int replica, OperationId first, SignedReply reply)
            implements SimEvent {}

    /**
     * An honest client has accepted the replies to an envelope.
     *
     * @param replies the replies to operations with consecutive numbers
     * @param leaf the bytes that the replicas have signed
     */
    record Answered(long atMicros, int node, OperationId first, List<Reply> replies, ByteString leaf)
            implements SimEvent {
        public Answered {
            replies = ImmutableList.copyOf(replies);
        }

        /** The operation of the reply at an index. */
        public OperationId operation(int index) {
            return new OperationId(first.sender(), first.number() + index);
        }
    }

    /** An honest client has accepted the reply to a read, which it had sent at {@code askedMicros}. */
    record Read(int node, ClientId reader, long askedMicros, long atMicros, RequestedOperation operation, Reply reply)
            implements SimEvent {}

    /** An honest client has found that a replica's reply contradicts those of f+1 others. */
    record Blamed(long atMicros, int node, ReplicaFault fault) implements SimEvent {}

    /** A Byzantine client has broken the rules, instead of sending an honest envelope. */
    record ClientMisbehaved(long atMicros, int node, ClientFaultKind kind) implements SimEvent {}

    /** All faults have ended, except the behavior of Byzantine nodes. */
    record Healed(long atMicros) implements SimEvent {}

    /**
     * The run is over: all faults have ended, and the correct clients have had their time to finish.
     *
     * @param unanswered for each honest client that still waits, its first unanswered operation
     */
    record RunEnded(long atMicros, List<ReplicaState> replicas, List<Unanswered> unanswered) implements SimEvent {
        public RunEnded {
            replicas = ImmutableList.copyOf(replicas);
            unanswered = ImmutableList.copyOf(unanswered);
        }
    }

    /**
     * One replica at the end of a run.
     *
     * @param executor its executor; empty if the replica is down
     * @param hasAllPages whether its whole state can be read; a replica fetches lost pages from its peers
     */
    record ReplicaState(int replicaId, Optional<BatchExecutor> executor, boolean hasAllPages) {}

    /** An operation that a client has awaited since {@code sinceMicros}. */
    record Unanswered(int node, long operation, long sinceMicros) {}
}
