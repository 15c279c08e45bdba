package org.kingcobra.bft.internal.message;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.wire.BatchProto;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.SlotProto;
import org.kingcobra.bft.internal.wire.StopDataProto;
import org.kingcobra.bft.internal.wire.SyncProto;
import org.kingcobra.bft.internal.wire.VoteProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/**
 * Converts the values that messages and log records share to and from Protocol Buffers. The decoders throw
 * {@link IllegalArgumentException} for malformed input.
 */
final class ProtoConverters {
    /** The size of an Ed25519 signature. */
    private static final int SIGNATURE_BYTES_MAX = 64;

    private ProtoConverters() {}

    static SlotProto encode(Slot slot) {
        return SlotProto.newBuilder()
                .setMembership(slot.membership())
                .setRegency(slot.regency())
                .setSequence(slot.sequence())
                .build();
    }

    static Slot slot(SlotProto slot) {
        checkArgument(
                slot.getMembership() >= 0 && slot.getRegency() >= 0 && slot.getSequence() >= 0,
                "expected numbers of at least 0");
        return new Slot(slot.getMembership(), slot.getRegency(), slot.getSequence());
    }

    static VoteProto encode(Vote vote) {
        return VoteProto.newBuilder()
                .setKind(vote.kind().code())
                .setSlot(encode(vote.slot()))
                .setDigest(vote.digest().bytes())
                .setReplica(vote.replica())
                .setSignature(vote.signature())
                .build();
    }

    static Vote vote(VoteProto vote) {
        checkArgument(vote.getSignature().size() <= SIGNATURE_BYTES_MAX, "expected a signature");
        return new Vote(
                SignedKind.of(vote.getKind()),
                slot(vote.getSlot()),
                new Digest(vote.getDigest()),
                vote.getReplica(),
                vote.getSignature());
    }

    /** The digest is omitted if the reader can compute it. */
    static VoteProto encode(Vote vote, Digest implied) {
        VoteProto whole = encode(vote);
        return vote.digest().equals(implied) ? whole.toBuilder().clearDigest().build() : whole;
    }

    static Vote vote(VoteProto vote, Digest implied) {
        return vote(
                vote.getDigest().isEmpty()
                        ? vote.toBuilder().setDigest(implied.bytes()).build()
                        : vote);
    }

    static CertificateProto encode(Certificate certificate, Digest implied) {
        CertificateProto whole = encode(certificate);
        return certificate.digest().equals(implied)
                ? whole.toBuilder().clearDigest().build()
                : whole;
    }

    static Certificate certificate(CertificateProto certificate, Digest implied) {
        return certificate(
                certificate.getDigest().isEmpty()
                        ? certificate.toBuilder().setDigest(implied.bytes()).build()
                        : certificate);
    }

    static CertificateProto encode(Certificate certificate) {
        return CertificateProto.newBuilder()
                .setKind(certificate.kind().code())
                .setSlot(encode(certificate.slot()))
                .setDigest(certificate.digest().bytes())
                .addAllReplicas(certificate.signatures().keySet())
                .addAllSignatures(certificate.signatures().values())
                .build();
    }

    static Certificate certificate(CertificateProto certificate) {
        int count = certificate.getReplicasCount();
        checkArgument(count <= GroupSize.MAX_REPLICAS, "expected no more signers than a group has replicas");
        checkArgument(count == certificate.getSignaturesCount(), "expected a signature for each replica");
        SortedMap<Integer, ByteString> signatures = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            ByteString signature = certificate.getSignatures(i);
            checkArgument(signature.size() <= SIGNATURE_BYTES_MAX, "expected a signature");
            signatures.put(certificate.getReplicas(i), signature);
        }
        checkArgument(signatures.size() == count, "expected each replica once");
        return new Certificate(
                SignedKind.of(certificate.getKind()),
                slot(certificate.getSlot()),
                new Digest(certificate.getDigest()),
                signatures);
    }

    static BatchProto encode(Batch batch) {
        return BatchProto.newBuilder().addAllEnvelopes(batch.envelopes()).build();
    }

    static Batch batch(BatchProto batch) {
        return Batch.of(batch.getEnvelopesList());
    }

    static StopDataProto encode(SignedStopData data) {
        return StopDataProto.newBuilder()
                .setVote(encode(data.vote()))
                .setBody(data.body())
                .build();
    }

    static SignedStopData stopData(StopDataProto data) {
        return new SignedStopData(vote(data.getVote()), data.getBody());
    }

    static SyncProto encode(Message.Sync sync) {
        SyncProto.Builder encoded = SyncProto.newBuilder().setVote(encode(sync.vote()));
        sync.proofs().forEach(proof -> encoded.addProofs(encode(proof)));
        return encoded.build();
    }

    static Message.Sync sync(SyncProto sync) {
        return new Message.Sync(
                vote(sync.getVote()),
                sync.getProofsList().stream().map(ProtoConverters::stopData).toList());
    }
}
