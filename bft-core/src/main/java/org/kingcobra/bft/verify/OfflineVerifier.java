package org.kingcobra.bft.verify;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.UserRequest;
import org.kingcobra.bft.internal.execution.envelope.EnvelopeCheck;
import org.kingcobra.bft.internal.execution.untyped.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.model.SignatureCheck;

/** Checks signed commands and replies against a group's configurations. The checks are pure and accept any bytes. */
public final class OfflineVerifier {
    /**
     * A command that a key has signed for this group, perhaps after that key was replaced. The operation has the key, and
     * not its client's id. Two different commands with equal operation ids are an
     * equivocation. Equal numbers alone are not, because each instance of a key has numbers of its own.
     */
    public record SignedCommand(OperationId operation, int service, ByteString payload) {}

    /**
     * A replica's signed statement about one batch.
     *
     * @param root the Merkle root over all replies and events of the batch
     * @param historyId in which the batch was ordered. Statements about different histories contradict nothing
     */
    public record AttestedBatch(int replica, long sequence, Digest root, Digest historyId) {}

    private final ConfigurationChain chain;
    private final SignatureCheck signatures;

    /** A verifier for a group that was never reconfigured. */
    public OfflineVerifier(Genesis genesis) {
        this(genesis, Ed25519.fastest());
    }

    /** As {@link #OfflineVerifier(Genesis)}, with another check of signatures. */
    public OfflineVerifier(Genesis genesis, SignatureCheck signatures) {
        this(ConfigurationChain.of(genesis), signatures);
    }

    /**
     * A verifier for a reconfigured group. It accepts each key that a replica id has ever had: {@link #signer} says
     * which.
     */
    public OfflineVerifier(ConfigurationChain chain, SignatureCheck signatures) {
        this.chain = chain;
        this.signatures = signatures;
    }

    /** The command that an origin proves; empty if the envelope is invalid or has no such operation. */
    public Optional<SignedCommand> command(Ordered.Origin origin) {
        int index = origin.operationIndex();
        return new EnvelopeCheck(chain.groupId(), signatures)
                .check(origin.envelope())
                .toOptional()
                .filter(envelope -> index >= 0 && index < envelope.operations().size())
                .map(envelope -> {
                    RequestedOperation sent = envelope.operations().get(index);
                    Optional<UserRequest> user =
                            UserRequest.verify(chain.groupId(), envelope.client(), sent, signatures);
                    RequestedOperation asked = user.map(UserRequest::operation).orElse(sent);
                    return new SignedCommand(
                            user.map(UserRequest::id).orElse(envelope.operationId(index)),
                            asked.service(),
                            asked.payload());
                });
    }

    /** Checks a signed reply, as a {@link org.kingcobra.bft.status.ReplicaFault} holds it; empty if no replica signed it. */
    public Optional<AttestedBatch> reply(ByteString signedReply) {
        try {
            SignedReply reply = SignedReply.parseFrom(signedReply);
            Attestation attested = Attestation.parseFrom(reply.getAttestation());
            return withEachKey(signedReply, this::verified)
                    .map(signed -> new AttestedBatch(
                            signed.replica(),
                            signed.sequence(),
                            new Digest(attested.getRoot()),
                            attested.getHistory().isEmpty() ? chain.groupId() : new Digest(attested.getHistory())));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    /** The replica that signed a malformed reply, which proves it faulty; empty for all other bytes. */
    public Optional<Integer> signerOfNonsense(ByteString signedReply) {
        return withEachKey(
                signedReply, (reply, keys) -> SignedReplies.signerOfNonsense(reply, chain.groupId(), keys, signatures));
    }

    /** The key that signed a reply. Blame this key, because its replica id may belong to another key by now. */
    public Optional<ClientId> signer(ByteString signedReply) {
        return withEachKey(
                signedReply,
                (reply, keys) -> verified(reply, keys)
                        .map(SignedReplies.Verified::replica)
                        .or(() -> SignedReplies.signerOfNonsense(reply, chain.groupId(), keys, signatures))
                        .flatMap(keys::key));
    }

    /**
     * The key that has equivocated, hidden a lock or proposed a forged envelope; empty if the bytes prove none of these.
     *
     * @param evidence as {@link org.kingcobra.bft.status.ReplicaFault#evidence()} holds it
     */
    public Optional<ClientId> convicted(ByteString evidence) {
        return BatchValidation.convicted(evidence, chain, signatures);
    }

    private Optional<SignedReplies.Verified> verified(SignedReply reply, Configuration keys) {
        return SignedReplies.verify(reply, chain.groupId(), keys, signatures).toOptional();
    }

    /** Tries each key of the replica id that the reply names once, newest first. */
    private <T> Optional<T> withEachKey(
            ByteString signedReply, BiFunction<SignedReply, Configuration, Optional<T>> check) {
        try {
            SignedReply reply = SignedReply.parseFrom(signedReply);
            int replicaId = Attestation.parseFrom(reply.getAttestation()).getReplica();
            Set<ClientId> tried = new TreeSet<>();
            return chain.newestFirst()
                    .filter(keys -> keys.key(replicaId).filter(tried::add).isPresent())
                    .flatMap(keys -> check.apply(reply, keys).stream())
                    .findFirst();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }
}
