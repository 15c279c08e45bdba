package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.AccusationProto;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.internal.wire.EvidenceProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.ReplicaFault;

/** The model of what evidence proves (docs/internals/protocol.md, rules 18 and 20). */
final class ModelEvidence {
    private static final int BATCHES_KEPT = 1 << 14;

    /**
     * A proven offense.
     *
     * @param refutation the fingerprint of the batch that the evidence contradicts; empty if the proof needs none
     */
    record Offense(
            int replicaId,
            ClientId key,
            ReplicaFault.Kind kind,
            long sequence,
            ByteString evidence,
            ByteString refutation) {}

    private final Supplier<Membership> keys;
    private final ModelMembers members;
    private final long logBatches;
    private long judgedFrom;

    /** The chain head and the root of each executed batch; neither for those that closely follow a circuit breaker. */
    private final TreeMap<Long, List<ByteString>> results = new TreeMap<>();

    /** @param keys verifies signatures, and names the group and its history */
    ModelEvidence(Supplier<Membership> keys, ModelMembers members, ExecutionLimits limits) {
        this.logBatches = 2L * limits.checkpointInterval() + limits.window();
        this.keys = keys;
        this.members = members;
    }

    void executed(BatchOutcome batch) {
        judgedFrom = batch.breakers().isEmpty() ? judgedFrom : batch.sequence() + logBatches;
        results.put(
                batch.sequence(),
                batch.sequence() < judgedFrom
                        ? List.of()
                        : List.of(batch.chainHead().bytes(), batch.tree().root().bytes()));
        results.remove(batch.sequence() - BATCHES_KEPT);
    }

    Offense judge(AccusationProto accusation) {
        require(accusation.getSerializedSize() <= Limits.ACCUSATION_BYTES_MAX, CoreRefusal.EVIDENCE_TOO_LARGE);
        try {
            return accusation.hasReply() ? judgeReply(accusation.getReply()) : judgeVotes(accusation.getVotes());
        } catch (InvalidProtocolBufferException e) {
            throw new CoreRefusal.BrokenRule(CoreRefusal.EVIDENCE_MALFORMED);
        }
    }

    private boolean isThisHistory(ByteString named) {
        return (named.isEmpty() ? keys.get().group().bytes() : named)
                .equals(keys.get().historyId().bytes());
    }

    private Offense judgeVotes(ByteString bytes) throws InvalidProtocolBufferException {
        Optional<Evidence> decoded = MessageCodec.decodeEvidence(bytes);
        require(decoded.isPresent(), CoreRefusal.EVIDENCE_MALFORMED);
        require(isThisHistory(EvidenceProto.parseFrom(bytes).getHistory()), CoreRefusal.VOTES_OF_ANOTHER_HISTORY);
        return switch (decoded.orElseThrow()) {
            case Evidence.Equivocation(Vote first, Vote second) ->
                offense(ReplicaFault.Kind.VOTED_TWICE, isEquivocation(first, second), bytes, first, second);
            case Evidence.HiddenLock hidden ->
                offense(
                        ReplicaFault.Kind.HID_A_LOCK,
                        hidesLock(hidden),
                        bytes,
                        hidden.accept(),
                        hidden.stopData().vote());
            case Evidence.ForgedEnvelope forged ->
                offense(
                        ReplicaFault.Kind.PROPOSED_A_FORGERY,
                        isForgery(forged),
                        bytes,
                        forged.proposal(),
                        forged.proposal());
        };
    }

    /** One key must have signed both votes, and must have been that voter in the configuration that they name. */
    private Offense offense(ReplicaFault.Kind kind, boolean isOffense, ByteString evidence, Vote first, Vote second) {
        require(
                isOffense
                        && first.replica() == second.replica()
                        && first.slot().membership() == second.slot().membership(),
                CoreRefusal.VOTES_PROVE_NOTHING);
        Optional<ClientId> signer = members.numbered(
                        Membership.configurationOf(first.slot().membership()))
                .filter(then -> then.votes(first.replica()))
                .flatMap(then -> then.key(first.replica()))
                .filter(key -> Stream.of(first, second)
                        .allMatch(vote -> keys.get().isSignedBy(Certificate.of(List.of(vote)), vote.replica(), key)));
        require(signer.isPresent(), CoreRefusal.EVIDENCE_NOT_SIGNED);
        return new Offense(
                first.replica(), signer.orElseThrow(), kind, first.slot().sequence(), evidence, ByteString.EMPTY);
    }

    private static boolean isEquivocation(Vote first, Vote second) {
        return List.of(SignedKind.PROPOSE, SignedKind.WRITE, SignedKind.ACCEPT).contains(first.kind())
                && first.kind() == second.kind()
                && first.slot().equals(second.slot())
                && !first.digest().equals(second.digest());
    }

    private static boolean hidesLock(Evidence.HiddenLock hidden) {
        Vote report = hidden.stopData().vote();
        return hidden.accept().kind() == SignedKind.ACCEPT
                && report.kind() == SignedKind.STOP_DATA
                && report.slot().sequence() == 0
                && report.slot().regency() > hidden.accept().slot().regency()
                && report.digest().equals(Digest.of(hidden.stopData().body()))
                && MessageCodec.decodeStopData(hidden.stopData().body())
                        .filter(body -> body.omitsLock(hidden.accept().slot()))
                        .isPresent();
    }

    private boolean isForgery(Evidence.ForgedEnvelope forged) {
        List<ByteString> envelopes = forged.batch().envelopes();
        return forged.proposal().kind() == SignedKind.PROPOSE
                && forged.proposal().digest().equals(Batch.of(envelopes).digest())
                && forged.index() >= 0
                && forged.index() < envelopes.size()
                && new EnvelopeCheck(keys.get().group(), keys.get().signatures())
                        .isForged(envelopes.get(forged.index()));
    }

    private Offense judgeReply(ByteString bytes) throws InvalidProtocolBufferException {
        SignedReply reply = BoundedProtoParser.parse(SignedReply.getDefaultInstance(), bytes);
        Attestation batch = SignedReplies.attestationOf(reply);
        require(batch.getGroup().equals(keys.get().group().bytes()), CoreRefusal.REPLY_OF_ANOTHER_GROUP);
        Optional<ClientId> signer = members.newest()
                .key(batch.getReplica())
                .filter(key ->
                        keys.get().signatures().verify(key, CoseReceipt.signedBytes(key, batch), reply.getSignature()));
        require(signer.isPresent(), CoreRefusal.EVIDENCE_NOT_SIGNED);
        ReplicaFault.Kind kind = ReplicaFault.Kind.SIGNED_NONSENSE;
        ByteString refutation = ByteString.EMPTY;
        if (!isNonsense(batch, reply)) {
            kind = ReplicaFault.Kind.CONTRADICTS_ITS_BATCH;
            require(isThisHistory(batch.getHistory()), CoreRefusal.REPLY_OF_ANOTHER_HISTORY);
            boolean isOfTheFuture = results.isEmpty() || batch.getSequence() > results.lastKey();
            require(
                    isOfTheFuture
                            || !results.getOrDefault(batch.getSequence(), List.of())
                                    .isEmpty(),
                    CoreRefusal.REPLY_OF_A_FORGOTTEN_BATCH);
            require(
                    !List.of(batch.getChainHead(), batch.getRoot()).equals(results.get(batch.getSequence())),
                    CoreRefusal.REPLY_IS_TRUE);
            List<ByteString> truth = results.getOrDefault(batch.getSequence(), List.of());
            if (!truth.isEmpty()) {
                Digest hash =
                        Digest.hasher().add(truth.get(0)).add(truth.get(1)).digest();
                refutation = ByteString.copyFrom(Longs.toByteArray(hash.prefix()));
            }
        }
        return new Offense(batch.getReplica(), signer.orElseThrow(), kind, batch.getSequence(), bytes, refutation);
    }

    /** A leaf counts against the signer only if its path leads to the signed root, since anybody can attach one. */
    private static boolean isNonsense(Attestation batch, SignedReply reply) {
        boolean isPossible = batch.getSequence() >= 1
                && batch.getChainHead().size() == Digest.BYTES
                && batch.getRoot().size() == Digest.BYTES
                && (batch.getHistory().isEmpty() || batch.getHistory().size() == Digest.BYTES);
        return !isPossible
                || (!isLeaf(reply.getLeaf())
                        && MerkleTree.rootOfEncoded(
                                        SignedReplies.entry(batch, reply).encode(),
                                        reply.getLeafIndex(),
                                        batch.getLeafCount(),
                                        reply.getPathList())
                                .map(Digest::bytes)
                                .equals(Optional.of(batch.getRoot())));
    }

    private static boolean isLeaf(ByteString bytes) {
        try {
            return Leaf.parseFrom(bytes).getContentCase() != Leaf.ContentCase.CONTENT_NOT_SET;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }
}
