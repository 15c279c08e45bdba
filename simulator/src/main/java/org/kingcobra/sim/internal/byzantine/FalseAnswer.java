package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/** An answer that a faulty replica signs in place of the true one. */
public final class FalseAnswer {
    private FalseAnswer() {}

    /**
     * Signs a leaf for the batch of an honest reply, or for a future batch. A client counts both.
     *
     * @param replica the signer's id
     */
    public static SignedReply of(
            Genesis genesis, int replica, Identity identity, ByteString leaf, Optional<SignedReply> honest) {
        Attestation.Builder attestation = honest.flatMap(FalseAnswer::attestation)
                .orElseGet(() -> Attestation.newBuilder()
                        .setGroup(genesis.groupId().bytes())
                        .setReplica(replica)
                        .setSequence(Long.MAX_VALUE)
                        .setChainHead(Digest.ZERO.bytes()));
        return SignedReplies.alone(identity, attestation, leaf);
    }

    private static Optional<Attestation.Builder> attestation(SignedReply honest) {
        try {
            return Optional.of(Attestation.parseFrom(honest.getAttestation()).toBuilder());
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
