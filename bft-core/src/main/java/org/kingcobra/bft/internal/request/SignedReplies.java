package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * Signs all answers of a batch at once, and checks any one of them offline. So every reply is evidence. The signature
 * is that of a {@link CoseReceipt}, so any reply converts to a receipt without its signer's help.
 */
public final class SignedReplies {
    private SignedReplies() {}

    /**
     * A reply whose signature was checked.
     *
     * @param replica the signer's id
     * @param leaf an encoded {@code Leaf}
     */
    public record Verified(int replica, long sequence, Digest chainHead, ByteString leaf) {}

    /** The COSE signature of an encoded {@code Attestation}. */
    public static ByteString sign(Identity replica, ByteString attestation) {
        try {
            return replica.sign(CoseReceipt.signedBytes(replica.id(), Attestation.parseFrom(attestation)));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("expected an attestation", e);
        }
    }

    /** Signs a leaf as the only one of a batch. This sets the root and the number of leaves in {@code batch}. */
    public static SignedReply alone(Identity identity, Attestation.Builder batch, ByteString leaf) {
        ByteString entry = new BatchEntry(batch.getGroup(), batch.getSequence(), ByteString.EMPTY, 0, leaf).encode();
        Attestation attestation = batch.setRoot(
                        new MerkleTree(List.of(entry)).root().bytes())
                .setLeafCount(1)
                .build();
        return SignedReply.newBuilder()
                .setAttestation(attestation.toByteString())
                .setSignature(identity.sign(CoseReceipt.signedBytes(identity.id(), attestation)))
                .setLeaf(leaf)
                .build();
    }

    /** Checks an answer against the keys of one configuration. */
    public static Decoded<Verified> verify(SignedReply reply, Digest group, Configuration keys, SignatureCheck scheme) {
        Attestation attestation;
        try {
            attestation = attestationOf(reply);
        } catch (InvalidProtocolBufferException e) {
            return Decoded.invalid("expected an attestation: " + e.getMessage());
        }
        int replica = attestation.getReplica();
        if (!attestation.getGroup().equals(group.bytes()) || keys.key(replica).isEmpty() || !isPossible(attestation)) {
            return Decoded.invalid("expected an attestation of a replica of this group");
        }
        if (!leadsTo(attestation, reply)) {
            return Decoded.invalid("expected a path from the leaf to the attested root");
        }
        if (!isSigned(attestation, reply, keys.key(replica).orElseThrow(), scheme)) {
            return Decoded.invalid("expected a signature of replica " + replica);
        }
        return Decoded.valid(new Verified(
                replica, attestation.getSequence(), new Digest(attestation.getChainHead()), reply.getLeaf()));
    }

    /**
     * The replica that has signed an impossible batch, or a leaf that is neither reply nor event. No correct replica
     * does. Empty if the reply may be right, or no replica of the group has signed it.
     */
    public static Optional<Integer> signerOfNonsense(
            SignedReply reply, Digest group, Configuration keys, SignatureCheck scheme) {
        return claimedAttestation(reply)
                .filter(batch -> !isPossible(batch) || (leadsTo(batch, reply) && !isReplyOrEvent(reply.getLeaf())))
                .flatMap(batch -> signedAttestation(reply, group, keys, scheme))
                .map(Attestation::getReplica);
    }

    /** The statement about a batch that a member has signed in this reply. The leaf and its path are not checked. */
    public static Optional<Attestation> signedAttestation(
            SignedReply reply, Digest group, Configuration keys, SignatureCheck scheme) {
        return claimedAttestation(reply)
                .filter(batch -> batch.getGroup().equals(group.bytes()))
                .filter(batch -> keys.key(batch.getReplica())
                        .filter(key -> isSigned(batch, reply, key, scheme))
                        .isPresent());
    }

    /** The part of a reply that {@link #signedAttestation} needs, which has about 250 bytes. */
    static SignedReply withoutLeaf(SignedReply reply) {
        return SignedReply.newBuilder()
                .setAttestation(reply.getAttestation())
                .setSignature(reply.getSignature())
                .build();
    }

    /**
     * The batch that an answer names, unless that is impossible or of another history. The signature is not checked.
     */
    public static OptionalLong batchIn(Digest group, Digest historyId, SignedReply reply) {
        return claimedAttestation(reply)
                .filter(batch -> isPossible(batch) && batch.getHistory().equals(encodeHistory(group, historyId)))
                .map(batch -> OptionalLong.of(batch.getSequence()))
                .orElse(OptionalLong.empty());
    }

    private static Optional<Attestation> claimedAttestation(SignedReply reply) {
        return BoundedProtoParser.tryParse(Attestation.getDefaultInstance(), reply.getAttestation());
    }

    /** The field of an attestation that names the history. It is empty for the first one. */
    public static ByteString encodeHistory(Digest group, Digest historyId) {
        return historyId.equals(group) ? ByteString.EMPTY : historyId.bytes();
    }

    private static boolean isPossible(Attestation attestation) {
        return attestation.getSequence() >= 1
                && attestation.getChainHead().size() == Digest.BYTES
                && attestation.getRoot().size() == Digest.BYTES
                && (attestation.getHistory().isEmpty()
                        || attestation.getHistory().size() == Digest.BYTES);
    }

    private static boolean isReplyOrEvent(ByteString leaf) {
        try {
            return Leaf.parseFrom(BoundedProtoParser.bounded(Leaf.getDefaultInstance(), leaf))
                            .getContentCase()
                    != Leaf.ContentCase.CONTENT_NOT_SET;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private static boolean isSigned(Attestation batch, SignedReply reply, ClientId replica, SignatureCheck scheme) {
        return scheme.verify(replica, CoseReceipt.signedBytes(replica, batch), reply.getSignature());
    }

    private static boolean leadsTo(Attestation batch, SignedReply reply) {
        return reply.getAgreedTimeMicros() >= 0
                && MerkleTree.rootOfEncoded(
                                entry(batch, reply).encode(),
                                reply.getLeafIndex(),
                                batch.getLeafCount(),
                                reply.getPathList())
                        .filter(reached -> reached.bytes().equals(batch.getRoot()))
                        .isPresent();
    }

    /** The entry of the batch's tree that a reply claims to be. */
    public static BatchEntry entry(Attestation batch, SignedReply reply) {
        return new BatchEntry(
                batch.getGroup(),
                batch.getSequence(),
                reply.getRequest(),
                reply.getAgreedTimeMicros(),
                reply.getLeaf());
    }

    /** The signature covers the fields and not their encoding, so this refuses unknown and repeated fields. */
    public static Attestation attestationOf(SignedReply reply) throws InvalidProtocolBufferException {
        return BoundedProtoParser.parse(Attestation.getDefaultInstance(), reply.getAttestation());
    }
}
