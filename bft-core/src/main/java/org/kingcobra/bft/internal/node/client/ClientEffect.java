package org.kingcobra.bft.internal.node.client;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * An action that a {@link ClientCore} asks of its shell. The shell performs the actions in order.
 *
 * @param <C> the caller that waits for an operation
 */
public sealed interface ClientEffect<C> {
    /** A new envelope goes to its recipients, such as the leader alone. It goes to every replica if none is given. */
    record Send<C>(
            ByteString envelope,
            long firstOperation,
            long floor,
            List<RequestedOperation> operations,
            List<Integer> recipients)
            implements ClientEffect<C> {}

    /** An unanswered envelope goes to every replica again. */
    record Repeat<C>(ByteString envelope) implements ClientEffect<C> {}

    /** An envelope goes to one replica that has answered BUSY, may lack it, or is now asked for its answer. */
    record Resend<C>(int replica, ByteString envelope) implements ClientEffect<C> {}

    /** f+1 replicas answered BUSY to one envelope, so the client now sends less. */
    record Overloaded<C>(String reasons) implements ClientEffect<C> {}

    /** An unordered read goes to one replica, which answers once it has executed {@code minimum}. Without a query, it reports only its mark. */
    record SendRead<C>(int replica, long number, long minimum, Optional<RequestedOperation> query)
            implements ClientEffect<C> {}

    /** An unordered read has its result. An ordered one ends as any operation does. */
    record ReadDone<C>(C caller, Reply reply) implements ClientEffect<C> {}

    /**
     * f+1 replicas have sent the same results for some operations.
     *
     * @param first the first operation; the others have the following numbers
     * @param callers one for each reply
     * @param leaf the encoded answer; empty if the envelope has expired, or was answered as part of a longer one
     */
    record Answered<C>(OperationId first, List<C> callers, List<Reply> replies, ByteString leaf)
            implements ClientEffect<C> {
        public Answered {
            callers = ImmutableList.copyOf(callers);
            replies = ImmutableList.copyOf(replies);
        }
    }

    /** A quorum has signed the answer to an operation that wants a receipt. The parts are those of its file. */
    record Attested<C>(C caller, Reply reply, long sequence, List<ByteString> parts) implements ClientEffect<C> {}

    /** All replicas have answered, and no f+1 of them agree. So more are faulty than the group tolerates. */
    record Undecided<C>(OperationId first, List<C> callers) implements ClientEffect<C> {
        public Undecided {
            callers = ImmutableList.copyOf(callers);
        }
    }

    /**
     * A caller waits no longer. As an effect, it means that the caller's deadline has passed.
     *
     * @param sent the operation, which may have taken effect or still may. If it is empty, the operation never will
     * @param wasOverloaded whether f+1 replicas have answered BUSY to an envelope in flight
     */
    record Withdrawn<C>(C caller, Optional<OperationId> sent, boolean wasOverloaded) implements ClientEffect<C> {}

    /** A call has too little time left for the group's present latency. It never takes effect. */
    record Shed<C>(C caller) implements ClientEffect<C> {}

    /**
     * The signer has failed.
     *
     * @param wereSent whether an earlier envelope holds these operations, so that they may still take effect
     */
    record Unsigned<C>(OperationId first, List<C> callers, boolean wereSent, Throwable cause)
            implements ClientEffect<C> {
        public Unsigned {
            callers = ImmutableList.copyOf(callers);
        }
    }

    /** Answers prove or suggest that a replica is faulty. */
    record Blame<C>(ReplicaFault fault) implements ClientEffect<C> {}

    /**
     * A reply that is malformed, lacks its sender's signature, or that this client has not asked for. The shell decides
     * what that shows.
     */
    record Unasked<C>(int replica, SignedReply reply) implements ClientEffect<C> {}
}
