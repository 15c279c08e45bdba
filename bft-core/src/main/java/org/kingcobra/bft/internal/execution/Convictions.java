package org.kingcobra.bft.internal.execution;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.governance.Configurations;
import org.kingcobra.bft.internal.execution.governance.Sanctions;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.WorkMeter;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.util.wire.AccusationProto;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault.Kind;

/** Judges accusations against replicas, and keeps the convictions as replicated state (rule 20). */
final class Convictions {
    /** Three signature checks. Each byte of the evidence costs a further step. */
    private static final long ACCUSATION_STEPS = 1 << 15;

    /** The offense that an accusation proves. */
    record Charge(int replica, ClientId key, Kind offense, long sequence, ByteString evidence) {}

    final BatchFingerprints batches;

    private final Configurations configurations;
    private final WorkMeter work;
    private final ReplicatedMap<Long, Conviction> byNumber;
    private final ReplicatedMap<Long, ByteString> evidence;

    /** The fingerprint of the batch that has last refuted a reply. It differs between the sides of a split. */
    private final ReplicatedCell<ByteString> refutation;

    /** It is equal at all replicas that order together, so the state need not hold it. */
    private Digest historyId;

    Convictions(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.work = space.work();
        this.batches = space.add(
                BatchFingerprints.COLLECTION,
                new BatchFingerprints(space.journal().pageBytes()));
        this.byNumber = space.map("convictions", Codec.LONG, RecordCodec.of(Conviction.class));
        this.evidence = space.map("conviction-evidence", Codec.LONG, Codec.BYTES);
        this.refutation = space.cell("conviction-refutation", Codec.BYTES, ByteString.EMPTY);
        this.historyId = configurations.chain().groupId();
    }

    /**
     * A recovery keeps the record. The new replicas have new keys, so no sanction follows. But after a split each state refutes the
     * replies of honest replicas. So a conviction for false results needs a quorum that has confirmed it.
     */
    void inherit(Convictions old, List<ClientId> confirmed) {
        for (Conviction each : old.list()) {
            if (each.offense() != Kind.CONTRADICTS_ITS_BATCH
                    || each.lift().isPresent()
                    || !old.isMember(each.key())
                    || confirmed.contains(each.key())) {
                byNumber.put(each.number(), each);
                evidence.put(each.number(), old.evidence(each.number()));
            }
        }
    }

    void enter(Digest known) {
        historyId = known;
    }

    /** On ACCUSE, if the evidence proves a new offense of a member: record the conviction. A refusal has no consequence. */
    Reply accuse(Ordered command, AccusationProto accusation, SignatureCheck signatures) {
        work.spend(ACCUSATION_STEPS + Math.min(accusation.getSerializedSize(), Limits.ACCUSATION_BYTES_MAX));
        return judge(accusation, command.sequence() - 1, signatures)
                .match(
                        charge -> convict(command, charge),
                        reason -> Reply.refused(CoreStatus.ACCUSATION_REFUSED, reason));
    }

    /**
     * The charge, or the reason for a refusal. This changes nothing.
     *
     * @param executed the last complete batch
     */
    Decoded<Charge> judge(AccusationProto accusation, long executed, SignatureCheck signatures) {
        if (accusation.getSerializedSize() > Limits.ACCUSATION_BYTES_MAX) {
            return Decoded.invalid(CoreReason.EVIDENCE_TOO_LARGE.with(Limits.ACCUSATION_BYTES_MAX));
        }
        Decoded<Charge> charge = accusation.hasReply()
                ? judgeReply(accusation.getReply(), executed, signatures)
                : judgeVotes(accusation.getVotes(), signatures);
        return charge.match(this::unlessSettled, Decoded::invalid);
    }

    private Decoded<Charge> judgeVotes(ByteString bytes, SignatureCheck signatures) {
        ConfigurationChain chain = configurations.chain();
        if (!MessageCodec.historyIdOf(bytes, chain.groupId()).equals(Optional.of(historyId))) {
            return Decoded.invalid(CoreReason.VOTES_OF_OTHER_HISTORY.with());
        }
        Optional<ClientId> key = EvidenceCheck.convicted(bytes, chain, signatures);
        if (key.isEmpty()) {
            return Decoded.invalid(CoreReason.VOTES_PROVE_NOTHING.with());
        }
        Evidence votes = MessageCodec.decodeEvidence(bytes).orElseThrow();
        return Decoded.valid(new Charge(
                votes.accused(),
                key.get(),
                EvidenceCheck.kindOf(votes),
                votes.slot().sequence(),
                bytes));
    }

    /** Only the group's own history refutes a reply. If other replies did, f+1 faulty replicas could convict a correct one. */
    private Decoded<Charge> judgeReply(ByteString bytes, long executed, SignatureCheck signatures) {
        SignedReply reply;
        try {
            reply = BoundedProtoParser.parse(SignedReply.getDefaultInstance(), bytes);
        } catch (InvalidProtocolBufferException e) {
            return Decoded.invalid(CoreReason.INVALID_SIGNED_REPLY.with());
        }
        ConfigurationChain chain = configurations.chain();
        Optional<Attestation> signed =
                SignedReplies.signedAttestation(reply, chain.groupId(), chain.newest(), signatures);
        if (signed.isEmpty()) {
            return Decoded.invalid(CoreReason.REPLY_OF_NO_MEMBER.with());
        }
        Attestation batch = signed.get();
        ByteString named = batch.getHistory().isEmpty() ? chain.groupId().bytes() : batch.getHistory();
        Kind offense;
        if (SignedReplies.signerOfNonsense(reply, chain.groupId(), chain.newest(), signatures)
                .isPresent()) {
            offense = Kind.SIGNED_NONSENSE;
        } else if (!named.equals(historyId.bytes())) {
            return Decoded.invalid(CoreReason.REPLY_OF_OTHER_HISTORY.with());
        } else if (batch.getSequence() > executed) {
            // That batch's chain head covers this accusation, so no replica can have computed it before signing.
            offense = Kind.CONTRADICTS_ITS_BATCH;
        } else if (!batches.holds(batch.getSequence(), executed)) {
            return Decoded.invalid(CoreReason.REPLY_TOO_OLD.with(BatchFingerprints.BATCHES_KEPT));
        } else if (batches.excuses(batch.getSequence())) {
            return Decoded.invalid(CoreReason.REPLY_AFTER_BREAKER.with(batch.getSequence()));
        } else if (!batches.contradicts(batch.getSequence(), batch.getChainHead(), batch.getRoot())) {
            return Decoded.invalid(CoreReason.REPLY_IS_CORRECT.with(batch.getSequence()));
        } else {
            offense = Kind.CONTRADICTS_ITS_BATCH;
        }
        ClientId key = chain.newest().key(batch.getReplica()).orElseThrow();
        return Decoded.valid(new Charge(batch.getReplica(), key, offense, batch.getSequence(), bytes));
    }

    private Decoded<Charge> unlessSettled(Charge charge) {
        Optional<Conviction> last = newestOf(charge.key());
        if (!isMember(charge.key())) {
            return Decoded.invalid(CoreReason.ACCUSED_HAS_LEFT.with());
        } else if (last.filter(known -> known.lift().isEmpty()).isPresent()) {
            return Decoded.invalid(CoreReason.ALREADY_CONVICTED.with());
        } else if (last.flatMap(Conviction::lift)
                .filter(lift -> charge.sequence() <= lift.sequence())
                .isPresent()) {
            return Decoded.invalid(CoreReason.CONVICTION_LIFTED.with());
        }
        return Decoded.valid(charge);
    }

    private Reply convict(Ordered command, Charge charge) {
        long number = byNumber.isEmpty() ? 1 : byNumber.view().lastKey() + 1;
        byNumber.put(
                number,
                new Conviction(
                        number,
                        charge.replica(),
                        charge.key(),
                        configurations
                                .chain()
                                .newest()
                                .holder(charge.replica())
                                .orElseThrow()
                                .party(),
                        charge.offense(),
                        charge.sequence(),
                        command.client(),
                        command.sequence(),
                        time(command),
                        Optional.empty(),
                        Optional.empty()));
        evidence.put(number, ByteString.copyFrom(charge.evidence().asReadOnlyByteBuffer()));
        if (charge.offense() == Kind.CONTRADICTS_ITS_BATCH && charge.sequence() < command.sequence()) {
            refutation.set(ByteString.copyFrom(Longs.toByteArray(batches.of(charge.sequence()))));
        }
        if (byNumber.size() > FaultRecord.CONVICTIONS_MAX) {
            dropOldestWithoutEffect();
        }
        return Reply.done(Codec.LONG.encode(number));
    }

    /**
     * Keeps each replica's latest conviction, even a lifted one. Otherwise the old evidence could convict it again. A
     * group has fewer replicas than the record has entries, so another conviction can always be dropped.
     */
    private void dropOldestWithoutEffect() {
        long oldest = byNumber.view().values().stream()
                .filter(each -> !isMember(each.key()) || !newestOf(each.key()).equals(Optional.of(each)))
                .findFirst()
                .orElseThrow()
                .number();
        byNumber.remove(oldest);
        evidence.remove(oldest);
    }

    /** On the authority's command: record the reason, and trust the key again. Returns whether it was convicted. */
    boolean lift(Ordered command, ClientId key, String reason) {
        Optional<Conviction> found = newestOf(key).filter(known -> known.lift().isEmpty());
        Conviction.Lift lifted = new Conviction.Lift(command.sequence(), time(command), reason);
        found.ifPresent(known -> byNumber.put(known.number(), completed(known, Optional.of(lifted), Optional.empty())));
        return found.isPresent();
    }

    /** The members that are convicted, in the order of their convictions. */
    List<ClientId> convictedMembers() {
        return byNumber.isEmpty()
                ? List.of()
                : byNumber.view().values().stream()
                        .filter(each -> each.lift().isEmpty() && isMember(each.key()))
                        .map(Conviction::key)
                        .toList();
    }

    /** The confirmation that a voter with this state sends: see {@link Sanctions#confirm}. */
    ByteString confirmation() {
        List<ClientId> convicted = convictedMembers();
        return convicted.isEmpty()
                ? ByteString.EMPTY
                : Sanctions.encode(convicted).concat(refutation.get());
    }

    /** All convictions, oldest first. The chain says which standby has replaced a key. */
    List<Conviction> list() {
        return byNumber.view().values().stream()
                .map(each -> completed(
                        each,
                        each.lift(),
                        newestOf(each.key())
                                .filter(each::equals)
                                .flatMap(last -> configurations.successorOf(last.key()))
                                .or(each::replacedBy)))
                .toList();
    }

    /** Empty if there is no such conviction. */
    ByteString evidence(long number) {
        return evidence.getOrDefault(number, ByteString.EMPTY);
    }

    private Optional<Conviction> newestOf(ClientId key) {
        return byNumber.view().values().stream()
                .filter(each -> each.key().equals(key))
                .max(Comparator.comparingLong(Conviction::number));
    }

    private boolean isMember(ClientId key) {
        return configurations.chain().newest().replicaIdOf(key) >= 0;
    }

    private static Instant time(Ordered command) {
        return Instant.EPOCH.plus(command.agreedTimeMicros() / 1_000, ChronoUnit.MILLIS);
    }

    private static Conviction completed(Conviction old, Optional<Conviction.Lift> lift, Optional<Integer> replacedBy) {
        return new Conviction(
                old.number(),
                old.replica(),
                old.key(),
                old.party(),
                old.offense(),
                old.offenseSequence(),
                old.accuser(),
                old.sequence(),
                old.time(),
                lift,
                replacedBy);
    }
}
