package org.kingcobra.sim.check;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.Validation.Verdict;
import org.kingcobra.bft.internal.replica.ResourceUsage;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Digest;

/** Hears what happens in a run, when it happens. Changes nothing. */
public interface Check {
    /** The holder of a client's key has signed an envelope, and may send it from now on. */
    default void signed(Signed event) {}

    /** A replica says something to one peer or several, perhaps not for the first time. */
    default void said(long atMicros, int replicaId, Message message) {}

    /** An envelope has come to a replica from the client that signed it. */
    default void arrived(int replicaId, ByteString envelope) {}

    /** A replica sees its link to a peer close. */
    default void unlinked(int replicaId, int peer) {}

    /** A message of a replica that misbehaves has reached a correct one. */
    default void heard(long atMicros, int replicaId, Message message) {}

    /** A replica starts with what its disk holds. */
    default void began(long atMicros, int replicaId, Incarnation incarnation) {}

    /** A replica has executed the next batch. */
    default void executed(Executed event) {}

    /** A replica has judged whether a batch may be decided at a sequence. */
    default void judged(Judged event) {}

    /** A replica has computed the digest of its state. */
    default void summarised(Summarised event) {}

    /** A replica has taken over a state instead of executing what led to it. */
    default void restored(Restored event) {}

    /** A replica has cut its log below a sequence. */
    default void stabilised(long atMicros, int replicaId, long sequence) {}

    /** A replica has lost what it had not written. */
    default void crashed(long atMicros, int replicaId) {}

    /** An honest client believes an answer. */
    default void answered(Answered event) {}

    /** An honest client asks without an order, or has its answer. */
    default void read(Read event) {}

    /** A replica answers an honest client, for the first time or again. */
    default void told(Told event) {}

    /** An honest client can show that a replica is faulty. */
    default void blamed(long atMicros, int node, ReplicaFault fault) {}

    /** A replica has seen another behave as if it were faulty; links have changed nothing on the way. */
    default void suspected(long atMicros, int replicaId, int suspect, String why) {}

    /** A quorum has diverged from the replica. */
    default void diverged(long atMicros, int replicaId, long sequence) {}

    /** A replica tells the group what its clock shows. */
    default void toldClock(long atMicros, int replicaId, long readingMicros) {}

    /** A replica has evidence against another. */
    default void reported(long atMicros, int replicaId, Evidence evidence) {}

    /** How much a replica keeps in memory. */
    default void held(long atMicros, int replicaId, ResourceUsage usage) {}

    /** The run is over: all was healed, and correct clients had their time to end. */
    default void ended(Ending event) {}

    /**
     * An envelope that its client has signed.
     *
     * @param node of the client
     */
    record Signed(long atMicros, int node, Envelope envelope, boolean honest) {}

    /**
     * A batch and what it came to.
     *
     * @param envelopes as ordered
     * @param host as it is now, to look at
     */
    record Executed(long atMicros, int replicaId, List<ByteString> envelopes, Execution execution, BatchExecutor host) {
        public Executed {
            envelopes = ImmutableList.copyOf(envelopes);
        }

        public long sequence() {
            return execution.sequence();
        }

        public Digest chainHead() {
            return execution.chainHead();
        }
    }

    /**
     * A verdict.
     *
     * @param batch its digest
     */
    record Judged(long atMicros, int replicaId, long sequence, Digest batch, Verdict verdict) {}

    record Summarised(long atMicros, int replicaId, long sequence, Digest state) {}

    record Restored(long atMicros, int replicaId, long sequence, Digest chainHead) {}

    /**
     * What a client believes.
     *
     * @param replies of operations with consecutive numbers
     */
    record Answered(long atMicros, int node, OperationId first, List<Reply> replies) {
        public Answered {
            replies = ImmutableList.copyOf(replies);
        }

        /** The operation of the reply at an index. */
        public OperationId operation(int index) {
            return new OperationId(first.sender(), first.number() + index);
        }
    }

    /**
     * What a replica says that an envelope came to, whether or not it is so.
     *
     * @param first the first operation of the envelope
     */
    record Told(long atMicros, int node, int replica, OperationId first, SignedReply reply) {}

    /**
     * A fast read, when it was asked and when answered.
     *
     * @param operation what would be asked in order
     */
    record Read(int node, long askedMicros, long answeredMicros, RequestedOperation operation, Reply reply) {}

    /**
     * How things stand when all is over.
     *
     * @param unanswered honest clients' operations that did not end, of each client the first
     */
    record Ending(long atMicros, List<Standing> replicas, List<Unanswered> unanswered) {
        public Ending {
            replicas = ImmutableList.copyOf(replicas);
            unanswered = ImmutableList.copyOf(unanswered);
        }
    }

    /**
     * Where a replica stands.
     *
     * @param host if it runs
     * @param hasArchive whether its old blocks can be read. A replica fetches them after it has taken over a state
     */
    record Standing(int replicaId, Optional<BatchExecutor> host, boolean hasArchive) {}

    record Unanswered(int node, long operation, long sinceMicros) {}
}
