package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/** What a replica signs about a batch that it has executed, and the replies that carry this signature. */
public final class BatchReplies {
    private BatchReplies() {}

    /** A replica's statement about one batch, not yet signed. */
    public static ByteString attestation(Genesis genesis, int replica, BatchOutcome execution) {
        return attestation(genesis, genesis.groupId(), replica, execution);
    }

    /** The same statement for any history of the group. */
    public static ByteString attestation(Genesis genesis, Digest historyId, int replica, BatchOutcome execution) {
        return Attestation.newBuilder()
                .setHistory(SignedReplies.encodeHistory(genesis.groupId(), historyId))
                .setGroup(genesis.groupId().bytes())
                .setReplica(replica)
                .setSequence(execution.sequence())
                .setChainHead(execution.chainHead().bytes())
                .setRoot(execution.tree().root().bytes())
                .setLeafCount(execution.tree().leafCount())
                .build()
                .toByteString();
    }

    /** One answer of a batch with its path to the signed root. */
    public static SignedReply reply(BatchOutcome execution, int leaf, ByteString attestation, ByteString signature) {
        SignedReply.Builder reply = SignedReply.newBuilder()
                .setAttestation(attestation)
                .setSignature(signature)
                .setLeaf(execution.leaves().get(leaf).leaf())
                .setLeafIndex(leaf)
                .setRequest(execution.leaves().get(leaf).request())
                .setAgreedTimeMicros(execution.leaves().get(leaf).agreedTimeMicros());
        execution.tree().path(leaf).forEach(sibling -> reply.addPath(sibling.bytes()));
        return reply.build();
    }
}
