package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * A replica has signed something that no correct replica signs. That need not be malice: a service that is not
 * deterministic makes an honest replica faulty too.
 *
 * @param replica the signer's id. After a reconfiguration another key may have that id, so ask {@code OfflineVerifier}
 *     for the key
 * @param operation the operation that was answered, if the fault is an answer to one
 * @param evidence an encoded {@code SignedReply}, or encoded {@code Evidence} about the replica's votes. Anybody can
 *     check either against the group's configurations
 * @param contradictedBy the encoded {@code SignedReply} messages of at least f+1 other replicas; empty if the kind
 *     needs none
 * @param accepted the reply on which f+1 replicas agreed, if there is one
 */
public record ReplicaFault(
        Kind kind,
        int replica,
        Optional<OperationId> operation,
        ByteString evidence,
        List<ByteString> contradictedBy,
        Optional<Reply> accepted) {
    /** The kinds of faults. They differ in how much they prove to a third party. */
    public enum Kind {
        /** Two replies name the same batch and differ. That is proof for anybody. */
        CONTRADICTS_ITS_BATCH,
        /**
         * The replica omitted a batch that others signed, and reports another result for the operation. Only
         * the client knows the order of the replies, and that the operation is the same.
         */
        LEFT_OUT_A_BATCH,
        /** The replica signed a malformed reply or an impossible batch. That is proof by itself. */
        SIGNED_NONSENSE,
        /**
         * The replica answered another client, answered operations that were never sent, or gave the wrong number of
         * results. Only the client knows what it sent and received.
         */
        ANSWERED_SOMETHING_ELSE,
        /** The replica voted for two different batches in one slot. That is proof by itself. */
        VOTED_TWICE,
        /** As leader, the replica proposed a command that its client has not signed. That is proof by itself. */
        PROPOSED_A_FORGERY,
        /**
         * The replica accepted a batch, and denied that in a later leader change. That is proof by itself. Only an
         * audit of folders finds it.
         */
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

    /** Whether the signed bytes alone convince a third party. */
    public boolean isProof() {
        return kind != Kind.LEFT_OUT_A_BATCH && kind != Kind.ANSWERED_SOMETHING_ELSE;
    }
}
