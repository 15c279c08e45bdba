package org.kingcobra.bft.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.execution.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.wire.Attestation;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/** Checks signed commands and replies against a group's genesis. The checks are pure and accept any bytes. */
public final class OfflineVerifier {
    /** A command that its client has signed for this group. */
    public record SignedCommand(OperationId operation, int service, ByteString payload) {}

    /**
     * What a replica has signed about one batch.
     *
     * @param root the Merkle root over all replies and events of the batch
     */
    public record AttestedBatch(int replica, long sequence, Digest root) {
        /** Whether the replica repeated a reply from memory. Such a reply names no batch and contradicts nothing. */
        public boolean isRecalled() {
            return sequence == SignedReplies.NO_BATCH;
        }
    }

    private final Genesis genesis;
    private final SignatureCheck signatures;

    public OfflineVerifier(Genesis genesis) {
        this(genesis, Ed25519.fastest());
    }

    public OfflineVerifier(Genesis genesis, SignatureCheck signatures) {
        this.genesis = genesis;
        this.signatures = signatures;
    }

    /** The id of the group that executes a command. A replica executes only envelopes that name its group. */
    public static Digest groupOf(Ordered command) {
        try {
            SignedEnvelope envelope = SignedEnvelope.parseFrom(command.origin().envelope());
            return new Digest(EnvelopeBody.parseFrom(envelope.getBody()).getGroup());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a command in the envelope that brought it", e);
        }
    }

    /** The command that an origin proves; empty if the envelope is invalid or has no such operation. */
    public Optional<SignedCommand> command(Ordered.Origin origin) {
        int index = origin.operationIndex();
        return new EnvelopeCheck(genesis.groupId(), signatures)
                .check(origin.envelope())
                .toOptional()
                .filter(envelope -> index >= 0 && index < envelope.operations().size())
                .map(envelope -> new SignedCommand(
                        new OperationId(envelope.client(), envelope.firstOperation() + index),
                        envelope.operations().get(index).service(),
                        envelope.operations().get(index).payload()));
    }

    /** Checks a signed reply, as a {@link org.kingcobra.bft.ReplicaFault} holds it; empty if no replica signed it. */
    public Optional<AttestedBatch> reply(ByteString signedReply) {
        try {
            SignedReply reply = SignedReply.parseFrom(signedReply);
            ByteString root = Attestation.parseFrom(reply.getAttestation()).getRoot();
            return SignedReplies.verifyAnswer(reply, genesis, signatures)
                    .toOptional()
                    .map(signed -> new AttestedBatch(signed.replica(), signed.sequence(), new Digest(root)));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** The replica that signed a malformed reply, which proves it faulty; empty for all other bytes. */
    public Optional<Integer> signerOfNonsense(ByteString signedReply) {
        try {
            return SignedReplies.signerOfNonsense(SignedReply.parseFrom(signedReply), genesis, signatures);
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
