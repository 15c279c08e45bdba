package org.kingcobra.sim.internal.actors;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.AccusationProto;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.EnvelopeReply;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.sim.internal.kernel.DelegatingIdentity;
import org.kingcobra.sim.random.RandomStream;

/** Generates accusations. Half of them hold a real proof against the signer, and the others have one flaw. */
record EvidenceGenerator(RandomStream random, ReplayMaterial material) {
    private static final int FLAWS = 8;

    private boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    private Digest digest() {
        return Digest.hasher().add(random.nextLong()).digest();
    }

    /** @param keys names the group and its history */
    AccusationProto draw(Identity signer, Membership keys, GroupState group) {
        AccusationProto.Builder accusation = AccusationProto.newBuilder();
        if (onceIn(40)) {
            return (onceIn(2) ? accusation.setVotes(digest().bytes()) : accusation.setReply(digest().bytes())).build();
        }
        return onceIn(2)
                ? accusation.setVotes(votes(signer, keys, group)).build()
                : accusation.setReply(reply(signer, keys, group).toByteString()).build();
    }

    /** A batch near the last executed one, the lift of a conviction, or the oldest batch that can be judged. */
    private long sequence(GroupState group) {
        long executed = group.sequence();
        return Math.max(
                0,
                random.pick(List.of(
                        executed,
                        executed,
                        executed - random.below(executed > 8 ? 8 : 2),
                        executed - random.below(40),
                        executed + 1,
                        executed + 2,
                        executed - (1 << 14) + random.below(3))));
    }

    private int replicaId(Identity signer, Configuration configuration) {
        int own = configuration.replicaIdOf(signer.id());
        return own < 0 || onceIn(12)
                ? random.pick(List.copyOf(configuration.members().keySet()))
                : own;
    }

    private ByteString votes(Identity signer, Membership keys, GroupState group) {
        ConfigurationChain chain = group.configurations();
        Configuration then =
                onceIn(2) ? chain.lastWith(signer.id()).orElse(chain.newest()) : material.configuration(chain);
        Membership signing = onceIn(10) ? keys.inHistory(otherHistoryId(keys)) : keys;
        long membership = Membership.idAfter(random.below(2), then.number() + (onceIn(20) ? 1 : 0));
        Slot slot = new Slot(membership, random.below(3), Math.max(1, sequence(group)));
        int replicaId = replicaId(signer, then);
        Voter voter = (kind, at, digest) -> signing.sign(replicaId, signer, kind, at, digest);
        int flaw = onceIn(2) ? 0 : 1 + random.below(FLAWS);
        Evidence evidence = switch (random.below(4)) {
            case 0 ->
                forgery(
                        voter,
                        slot,
                        flawAt(flaw, ForgeryFlaw.values()),
                        new EnvelopeSigner(
                                keys.group(),
                                onceIn(4) ? signer : new DelegatingIdentity(material.key(chain), signer::sign)));
            case 1 -> hiddenLock(voter, slot, flawAt(flaw, LockFlaw.values()));
            default -> equivocation(voter, slot, flawAt(flaw, EquivocationFlaw.values()));
        };
        return MessageCodec.encode(evidence, onceIn(10) ? keys : signing);
    }

    /** The first constant stands for no flaw. So does a number beyond the last one. */
    private static <F> F flawAt(int number, F[] flaws) {
        return flaws[number < flaws.length ? number : 0];
    }

    private Digest otherHistoryId(Membership keys) {
        return random.pick(List.of(keys.group(), Membership.BOOTSTRAP, digest()));
    }

    /** Signs votes under one replica id. */
    private interface Voter {
        Vote sign(SignedKind kind, Slot slot, Digest digest);
    }

    private Slot near(Slot slot) {
        return random.pick(List.of(
                slot.at(slot.sequence() + 1),
                new Slot(slot.membership(), slot.regency() + 1, slot.sequence()),
                new Slot(slot.membership() + 1, slot.regency(), slot.sequence())));
    }

    /** The same statement with the signature of another vote. */
    private Vote unsigned(Vote vote, Voter voter) {
        Vote other = material.vote().orElseGet(() -> voter.sign(vote.kind(), vote.slot(), digest()));
        return new Vote(vote.kind(), vote.slot(), vote.digest(), vote.replica(), other.signature());
    }

    private enum EquivocationFlaw {
        NONE,
        ANY_KIND,
        SAME_VOTE,
        OTHER_SLOT,
        OTHER_KIND,
        UNSIGNED,
        BOTH_OVERHEARD,
        OVERHEARD_AND_UNSIGNED,
        FIRST_OVERHEARD
    }

    private Evidence equivocation(Voter voter, Slot slot, EquivocationFlaw flaw) {
        SignedKind kind = flaw == EquivocationFlaw.ANY_KIND
                ? random.pick(SignedKind.class)
                : random.pick(List.of(SignedKind.PROPOSE, SignedKind.WRITE, SignedKind.ACCEPT));
        Vote own = voter.sign(kind, slot, digest());
        Vote first = switch (flaw) {
            case BOTH_OVERHEARD, OVERHEARD_AND_UNSIGNED, FIRST_OVERHEARD ->
                material.vote().orElse(own);
            default -> own;
        };
        Vote second = switch (flaw) {
            case SAME_VOTE -> first;
            case OTHER_SLOT -> voter.sign(kind, near(slot), digest());
            case OTHER_KIND -> voter.sign(random.pick(SignedKind.class), slot, digest());
            case UNSIGNED -> unsigned(voter.sign(kind, slot, digest()), voter);
            case BOTH_OVERHEARD -> material.vote().orElse(own);
            case OVERHEARD_AND_UNSIGNED ->
                new Vote(first.kind(), first.slot(), digest(), first.replica(), own.signature());
            default -> voter.sign(first.kind(), first.slot(), digest());
        };
        material.add(own);
        return onceIn(2) ? new Evidence.Equivocation(first, second) : new Evidence.Equivocation(second, first);
    }

    private enum LockFlaw {
        NONE,
        NO_ACCEPT,
        OVERHEARD_ACCEPT,
        UNSIGNED_ACCEPT,
        LOCK_REPORTED,
        SAME_REGENCY,
        OTHER_MEMBERSHIP,
        OTHER_BODY,
        UNSIGNED_REPORT
    }

    private Evidence hiddenLock(Voter voter, Slot slot, LockFlaw flaw) {
        Vote own = voter.sign(flaw == LockFlaw.NO_ACCEPT ? SignedKind.WRITE : SignedKind.ACCEPT, slot, digest());
        Vote accept = flaw == LockFlaw.OVERHEARD_ACCEPT
                ? material.vote().orElse(own)
                : flaw == LockFlaw.UNSIGNED_ACCEPT ? unsigned(own, voter) : own;
        List<Certificate> locks = flaw == LockFlaw.LOCK_REPORTED ? List.of(Certificate.of(List.of(own))) : List.of();
        ByteString body = MessageCodec.encode(new StopDataBody(Optional.empty(), List.of(), locks));
        long regency = accept.slot().regency() + (flaw == LockFlaw.SAME_REGENCY ? 0 : 1);
        Slot later = new Slot(accept.slot().membership() + (flaw == LockFlaw.OTHER_MEMBERSHIP ? 1 : 0), regency, 0);
        Vote report = voter.sign(SignedKind.STOP_DATA, later, flaw == LockFlaw.OTHER_BODY ? digest() : Digest.of(body));
        return new Evidence.HiddenLock(
                accept,
                new Message.SignedStopData(flaw == LockFlaw.UNSIGNED_REPORT ? unsigned(report, voter) : report, body));
    }

    private enum ForgeryFlaw {
        NONE,
        TOO_LARGE,
        NO_PROPOSAL,
        OTHER_BATCH,
        OVERHEARD,
        UNSIGNED,
        OTHER_ENVELOPE
    }

    private Evidence forgery(Voter voter, Slot slot, ForgeryFlaw flaw, EnvelopeSigner client) {
        ByteString payload =
                ByteString.copyFrom(new byte[flaw == ForgeryFlaw.TOO_LARGE ? Limits.ACCUSATION_BYTES_MAX : 1]);
        Batch batch = Batch.of(List.of(
                client.sign(1, 1, List.of(new RequestedOperation(Mount.FIRST_TAG, payload))), digest().bytes()));
        Vote own = voter.sign(
                flaw == ForgeryFlaw.NO_PROPOSAL ? SignedKind.WRITE : SignedKind.PROPOSE,
                slot,
                flaw == ForgeryFlaw.OTHER_BATCH ? digest() : batch.digest());
        Vote proposal = flaw == ForgeryFlaw.OVERHEARD
                ? material.vote().orElse(own)
                : flaw == ForgeryFlaw.UNSIGNED ? unsigned(own, voter) : own;
        return new Evidence.ForgedEnvelope(
                proposal, batch, flaw == ForgeryFlaw.OTHER_ENVELOPE ? 1 + random.below(2) : 0);
    }

    private SignedReply reply(Identity signer, Membership keys, GroupState group) {
        Optional<SignedReply> seen = material.reply();
        if (seen.isPresent() && onceIn(2)) {
            return altered(seen.get(), signer, keys, group);
        }
        Attestation.Builder batch = Attestation.newBuilder()
                .setGroup(keys.group().bytes())
                .setHistory(
                        keys.historyId().equals(keys.group())
                                ? ByteString.EMPTY
                                : keys.historyId().bytes())
                .setReplica(replicaId(signer, group.configurations().newest()))
                .setSequence(sequence(group))
                .setChainHead(digest().bytes());
        if (onceIn(2)) {
            alter(batch, keys, group);
        }
        ByteString leaf = Leaf.newBuilder()
                .setReply(EnvelopeReply.getDefaultInstance())
                .build()
                .toByteString();
        return SignedReplies.alone(signer, batch, onceIn(8) ? ByteString.EMPTY : leaf);
    }

    /** A true reply as it is, with another leaf, or with one other field under the old or the signer's signature. */
    private SignedReply altered(SignedReply truth, Identity signer, Membership keys, GroupState group) {
        try {
            Attestation.Builder batch = SignedReplies.attestationOf(truth).toBuilder();
            int how = random.below(5);
            if (how <= 1) {
                return how == 0 ? truth : truth.toBuilder().clearLeaf().build();
            } else if (how > 2) {
                batch.setReplica(replicaId(signer, group.configurations().newest()));
            }
            alter(batch, keys, group);
            ByteString attestation = batch.build().toByteString();
            return truth.toBuilder()
                    .setAttestation(attestation)
                    .setSignature(how == 2 ? truth.getSignature() : SignedReplies.sign(signer, attestation))
                    .build();
        } catch (InvalidProtocolBufferException e) {
            return truth; // A faulty replica has made it.
        }
    }

    private void alter(Attestation.Builder batch, Membership keys, GroupState group) {
        switch (random.below(FLAWS)) {
            case 0 -> batch.setGroup(digest().bytes());
            case 1 ->
                batch.setHistory(
                        onceIn(2) ? ByteString.EMPTY : otherHistoryId(keys).bytes());
            case 2 -> batch.setHistory(digest().bytes().substring(onceIn(4) ? 1 : 0));
            case 3 -> batch.setSequence(onceIn(2) ? 0 : sequence(group));
            case 4 -> batch.setChainHead(digest().bytes().substring(onceIn(4) ? 1 : 0));
            case 5 -> batch.setRoot(digest().bytes());
            case 6 ->
                batch.setReplica(
                        random.below(group.configurations().newest().members().lastKey() + 2));
            default -> batch.setLeafCount(batch.getLeafCount() + 1);
        }
    }
}
