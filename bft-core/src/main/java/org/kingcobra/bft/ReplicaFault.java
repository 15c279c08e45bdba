package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * A replica signed something that no correct one signs: it is faulty (not that it means harm: a service that is not
 * deterministic does this to an honest replica).
 *
 * @param replica the signer's seat. After a reconfiguration it may have another holder: {@code OfflineVerifier} names the key
 * @param operation what was asked, if the answer is to a question
 * @param evidence an encoded {@code SignedReply}, or {@code Evidence} of other replicas about its votes; anybody can check either
 *     against the group's configurations
 * @param contradictedBy encoded {@code SignedReply}s of f+1 others or more, about the batch that the kind says; none where the kind
 *     needs none
 * @param accepted what f+1 replicas answered, if they did
 */
public record ReplicaFault(
        Kind kind,
        int replica,
        Optional<OperationId> operation,
        ByteString evidence,
        List<ByteString> contradictedBy,
        Optional<Reply> accepted) {
    /** How much the signed answers prove to somebody who was not there. */
    public enum Kind {
        /** The replies name one batch and differ: proof for anybody. */
        CONTRADICTS_ITS_BATCH,
        /**
         * The replica omitted a batch that others signed, and reports another result for the operation. Only
         * the client knows the order of the replies, and that the operation is the same.
         */
        LEFT_OUT_A_BATCH,
        /** Bytes that are no answer, or a batch that cannot be: proof by itself, since no correct replica signs such a thing. */
        SIGNED_NONSENSE,
        /**
         * An answer to another client, to operations that were never asked for, or with another number of results than there were
         * operations: only the client knows what was asked, and where the answer went.
         */
        ANSWERED_SOMETHING_ELSE,
        /** Two votes for different batches at one place in the order: proof by itself. */
        VOTED_TWICE,
        /** As leader it proposed a command that its client has not signed: proof by itself. */
        PROPOSED_A_FORGERY,
        /** It accepted a batch, and denied that in a later leader change: proof by itself. Only an audit of folders finds it. */
        HID_A_LOCK
    }

    public ReplicaFault {
        contradictedBy = List.copyOf(contradictedBy);
    }

    /** An answer that f+1 others contradict. */
    public ReplicaFault(
            Kind kind,
            int replica,
            OperationId operation,
            ByteString evidence,
            List<ByteString> contradictedBy,
            Reply accepted) {
        this(kind, replica, Optional.of(operation), evidence, contradictedBy, Optional.of(accepted));
    }

    /** An answer that is wrong by itself. */
    public ReplicaFault(Kind kind, int replica, ByteString evidence) {
        this(kind, replica, Optional.empty(), evidence, List.of(), Optional.empty());
    }

    /** Whether the signed answers alone convince anybody. */
    public boolean isProof() {
        return kind != Kind.LEFT_OUT_A_BATCH && kind != Kind.ANSWERED_SOMETHING_ELSE;
    }
}
