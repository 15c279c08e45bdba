package org.kingcobra.bft.internal.client;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.wire.SignedReply;

/**
 * What a {@link ClientCore} wants done, in this order.
 *
 * @param <C> who waits for an operation
 */
public sealed interface ClientEffect<C> {
    /**
     * An envelope is to go to every replica.
     *
     * @param isRepeated whether it went there before
     */
    record Send<C>(Envelope envelope, boolean isRepeated) implements ClientEffect<C> {}

    /**
     * f+1 replicas have signed what operations came to.
     *
     * @param first the first of them; the others have the numbers that follow
     * @param callers who waits for them, one for each reply
     * @param leaf what was signed
     */
    record Answered<C>(OperationId first, List<C> callers, List<Reply> replies, ByteString leaf)
            implements ClientEffect<C> {
        public Answered {
            callers = ImmutableList.copyOf(callers);
            replies = ImmutableList.copyOf(replies);
        }
    }

    /** All replicas have answered, and no f+1 of them alike: more are faulty than the group tolerates. */
    record Undecided<C>(OperationId first, List<C> callers) implements ClientEffect<C> {
        public Undecided {
            callers = ImmutableList.copyOf(callers);
        }
    }

    /** No answer came in time: nobody knows whether the operations have taken, or will take, effect. */
    record Overdue<C>(OperationId first, List<C> callers) implements ClientEffect<C> {
        public Overdue {
            callers = ImmutableList.copyOf(callers);
        }
    }

    /** Signed answers show that a replica is faulty. */
    record Blame<C>(ReplicaFault fault) implements ClientEffect<C> {}

    /** An answer that this client has not asked for, or that is none. If the replica has signed it, the replica is faulty. */
    record Unasked<C>(int replica, SignedReply reply) implements ClientEffect<C> {}
}
