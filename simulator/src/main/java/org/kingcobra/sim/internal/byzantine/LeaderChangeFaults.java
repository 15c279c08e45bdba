package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** A faulty replica falsifies STOPDATA or SYNC. */
final class LeaderChangeFaults {
    private LeaderChangeFaults() {}

    /** Adds to each STATUS a SUSPECT for this regency and all later ones. */
    static final class FalseSuspicion implements Misbehavior {
        private final ReplicaSet spared;

        FalseSuspicion(BehaviorContext context) {
            spared = context.onceIn(2) ? ReplicaSet.NONE : context.somePeers();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            return honest instanceof Message.Status status && !spared.has(to)
                    ? List.of(honest, new Message.Suspect(status.membership(), Long.MAX_VALUE))
                    : List.of(honest);
        }
    }

    /** In a STOPDATA, omits its locks, shows old ones, or claims to have executed less or more than it has. */
    static final class FalseStopData implements Misbehavior {
        private static final int KINDS = 9;
        /** The kind of a decision's certificate, on the wire. */
        private static final int ACCEPT = 3;

        private final BehaviorContext context;
        private final MessageMutation small;
        private final OldLocks oldLocks;
        private Optional<StopDataBodyProto> earlier = Optional.empty();

        FalseStopData(BehaviorContext context) {
            this.context = context;
            this.small = MessageMutation.small(context.random);
            this.oldLocks = new OldLocks(context);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            return honest instanceof Message.StopData stopData
                    ? List.of(new Message.StopData(falsified(stopData.data())))
                    : List.of(honest);
        }

        @Override
        public void heard(int from, Message message) {
            Votes.in(message).ifPresent(oldLocks::heard);
        }

        /** Another STOPDATA of this replica for the same regency, with a valid signature. */
        SignedStopData falsified(SignedStopData honest) {
            try {
                StopDataBodyProto body = StopDataBodyProto.parseFrom(honest.body());
                ByteString changed =
                        changed(body, honest.vote().slot().membership()).toByteString();
                earlier = Optional.of(body);
                return context.stopData(honest.vote().slot(), changed);
            } catch (InvalidProtocolBufferException e) {
                return honest;
            }
        }

        private StopDataBodyProto changed(StopDataBodyProto honest, long membership) {
            StopDataBodyProto.Builder body = honest.toBuilder();
            switch (context.random.below(KINDS)) {
                case 0 -> body.clearUndecided();
                case 1 -> body.clear();
                case 2 -> body.clearExecuted().clearUndecided();
                case 3 -> earlier.ifPresent(body::mergeFrom);
                case 4 -> body.clear().mergeFrom(earlier.orElse(honest));
                case 5 -> aboutOtherValues(body, membership);
                case 6, 7 -> oldLocks.putInto(body, membership, Long.MAX_VALUE);
                default -> claimMore(body);
            }
            if (context.onceIn(KINDS)) {
                small.mutate(body);
            }
            return body.build();
        }

        /** Adds locks that no quorum has signed. It changes the value of its real locks, or invents one. */
        private void aboutOtherValues(StopDataBodyProto.Builder body, long membership) {
            if (body.getUndecidedCount() == 0) {
                long sequence = body.getExecutedList().stream()
                        .mapToLong(decision -> decision.getSlot().getSequence())
                        .reduce(body.getStable().getSlot().getSequence(), Math::max);
                context.batches
                        .any(context.random)
                        .map(batch -> signedByItselfAlone(new Slot(membership, 0, sequence + 1), batch.digest()))
                        .ifPresent(lock -> body.addUndecided(MessageCodec.encode(lock)));
            } else {
                body.getUndecidedBuilderList().forEach(this::aboutAnotherValue);
            }
        }

        /** A certificate with its own signature under every replica's id. */
        private Certificate signedByItselfAlone(Slot slot, Digest digest) {
            Vote own = context.sign(SignedKind.WRITE, slot, digest);
            return Certificate.of(IntStream.range(0, context.replicas())
                    .mapToObj(signer -> new Vote(own.kind(), slot, digest, signer, own.signature()))
                    .toList());
        }

        private void aboutAnotherValue(CertificateProto.Builder certificate) {
            context.batches
                    .any(context.random)
                    .ifPresent(batch -> certificate.setDigest(batch.digest().bytes()));
        }

        /** Claims that each locked value was decided and executed. */
        private static void claimMore(StopDataBodyProto.Builder body) {
            body.getUndecidedBuilderList().forEach(certificate -> certificate.setKind(ACCEPT));
            body.addAllExecuted(body.getUndecidedList()).clearUndecided();
        }
    }

    /**
     * A new leader that starts its regency with STOPDATAs of its choice. It invents its own, shows each peer different
     * ones, and ignores their locks.
     */
    static final class FalseSync implements Misbehavior {
        /** The STOPDATAs that it shows throughout a regency, so that several replicas can be deceived alike. */
        private enum Shown {
            OF_ITS_CHOICE,
            TOO_FEW,
            ONE_REPEATED,
            OF_ANOTHER_REGENCY
        }

        private final BehaviorContext context;
        private final FalseStopData own;
        private final HiddenChoices hidden;
        private Shown shown = Shown.OF_ITS_CHOICE;
        private final TreeMap<Integer, SignedStopData> heard = new TreeMap<>();
        private Optional<Slot> regency = Optional.empty();

        FalseSync(BehaviorContext context) {
            this.context = context;
            this.own = new FalseStopData(context);
            this.hidden = new HiddenChoices(context);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (!(honest instanceof Message.Sync sync)) {
                return List.of(honest);
            }
            sync.proofs().forEach(this::keep);
            List<Message> said = new ArrayList<>(falsified(sync));
            said.addAll(hidden.insteadOf(sync.slot()));
            return List.copyOf(said);
        }

        @Override
        public void heard(int from, Message message) {
            own.heard(from, message);
            if (message instanceof Message.StopData stopData) {
                keep(stopData.data());
                boolean isLate = heard.size() > quorum();
                if (isLate && context.onceIn(2)) {
                    regency.ifPresent(slot -> context.environment.send(context.anyPeer(), ownChoice(slot)));
                }
            }
        }

        private void keep(SignedStopData proof) {
            Slot slot = proof.vote().slot();
            if (regency.filter(known -> known.regency() >= slot.regency()).isEmpty()) {
                regency = Optional.of(slot);
                shown = context.random.pick(Shown.class);
                heard.clear();
            }
            if (regency.filter(slot::equals).isPresent()) {
                hidden.heard(proof);
                heard.put(proof.vote().replica(), proof);
            }
        }

        private int quorum() {
            return context.environment.membership().size().quorum();
        }

        private Message ownChoice(Slot slot) {
            List<SignedStopData> chosen = new ArrayList<>(heard.values());
            chosen.removeIf(proof -> proof.vote().replica() == context.replicaId());
            shuffle(chosen);
            List<SignedStopData> proofs = new ArrayList<>();
            proofs.add(ownProof(slot));
            proofs.addAll(chosen.subList(0, Math.min(chosen.size(), quorum() - 1)));
            return context.sync(slot, proofs);
        }

        private SignedStopData ownProof(Slot slot) {
            SignedStopData empty = context.stopData(slot, ByteString.EMPTY);
            return context.onceIn(2)
                    ? empty
                    : own.falsified(
                            Optional.ofNullable(heard.get(context.replicaId())).orElse(empty));
        }

        private void shuffle(List<SignedStopData> proofs) {
            for (int i = proofs.size() - 1; i > 0; i--) {
                Collections.swap(proofs, i, context.random.below(i + 1));
            }
        }

        private List<Message> falsified(Message.Sync honest) {
            Slot slot = honest.slot();
            List<SignedStopData> proofs = new ArrayList<>(honest.proofs());
            return switch (shown) {
                case OF_ITS_CHOICE -> List.of(ownChoice(slot));
                case TOO_FEW -> {
                    proofs.remove(context.random.below(proofs.size()));
                    yield List.of(context.sync(slot, proofs));
                }
                case ONE_REPEATED -> {
                    SignedStopData knowsNothing = context.stopData(slot, ByteString.EMPTY);
                    yield List.of(context.sync(slot, Collections.nCopies(proofs.size(), knowsNothing)));
                }
                case OF_ANOTHER_REGENCY -> {
                    Slot next = new Slot(slot.membership(), slot.regency() + 1, 0);
                    yield List.of(context.sync(next, proofs), honest);
                }
            };
        }
    }

    /** Proposes and votes for other values at the sequences where STOPDATAs bind a new leader. */
    static final class HiddenChoices {
        private static final int SEQUENCES_KEPT = 16;
        private static final int PROPOSALS_KEPT = 256;

        private final BehaviorContext context;
        private final TreeSet<Long> bound = new TreeSet<>();
        private final Map<Slot, Batch> proposals = new HashMap<>(); // never iterated

        HiddenChoices(BehaviorContext context) {
            this.context = context;
        }

        void heard(SignedStopData proof) {
            try {
                StopDataBodyProto body = StopDataBodyProto.parseFrom(proof.body());
                for (CertificateProto certificate : body.getUndecidedList()) {
                    bound.add(certificate.getSlot().getSequence());
                }
                if (body.getExecutedCount() > 0) {
                    bound.add(body.getExecuted(body.getExecutedCount() - 1)
                            .getSlot()
                            .getSequence());
                }
            } catch (InvalidProtocolBufferException e) {
                return; // Another faulty replica has sent it.
            }
            while (bound.size() > SEQUENCES_KEPT) {
                bound.pollFirst();
            }
        }

        /** The proposals and votes for a regency, which are the same for all peers. */
        List<Message> insteadOf(Slot regency) {
            List<Message> said = new ArrayList<>();
            for (long sequence : bound) {
                Slot slot = regency.at(sequence);
                Batch batch = proposal(slot);
                Digest digest = batch.digest();
                said.add(context.propose(slot, batch));
                said.add(context.cast(SignedKind.WRITE, slot, digest));
                said.add(context.cast(SignedKind.ACCEPT, slot, digest));
            }
            return said;
        }

        private Batch proposal(Slot slot) {
            if (proposals.size() > PROPOSALS_KEPT) {
                proposals.clear();
            }
            return proposals.computeIfAbsent(
                    slot,
                    any -> context.onceIn(2)
                            ? Batch.EMPTY
                            : context.batches.any(context.random).orElse(Batch.EMPTY));
        }
    }

    /**
     * For each sequence, the first value that a quorum wrote, counting this replica. A later regency may have chosen
     * another.
     */
    static final class OldLocks {
        private static final int SEQUENCES_KEPT = 64;

        private record Value(Slot slot, Digest digest) {}

        private final BehaviorContext context;
        private final TreeMap<Long, Certificate> locks = new TreeMap<>();
        /** The WRITEs of other replicas, by sequence and value. The inner map is never iterated. */
        private final TreeMap<Long, Map<Value, TreeMap<Integer, Vote>>> writes = new TreeMap<>();

        OldLocks(BehaviorContext context) {
            this.context = context;
        }

        void heard(Vote vote) {
            long sequence = vote.slot().sequence();
            if (vote.kind() != SignedKind.WRITE || context.isOwn(vote) || locks.containsKey(sequence)) {
                return;
            }
            TreeMap<Integer, Vote> votes = writes.computeIfAbsent(sequence, any -> new HashMap<>())
                    .computeIfAbsent(new Value(vote.slot(), vote.digest()), any -> new TreeMap<>());
            votes.put(vote.replica(), vote);
            if (votes.size() + 1 >= context.environment.membership().size().quorum()) {
                votes.put(context.replicaId(), context.sign(vote.kind(), vote.slot(), vote.digest()));
                locks.put(sequence, Certificate.of(votes.values()));
                writes.remove(sequence);
            }
            forgetOld();
        }

        private void forgetOld() {
            while (locks.size() > SEQUENCES_KEPT) {
                locks.pollFirstEntry();
            }
            while (writes.size() > SEQUENCES_KEPT) {
                writes.pollFirstEntry();
            }
        }

        /** Whether there is a lock of this sequence on another value. */
        boolean isAnother(Slot slot, Digest digest) {
            return Optional.ofNullable(locks.get(slot.sequence()))
                    .filter(lock -> !lock.digest().equals(digest))
                    .isPresent();
        }

        /**
         * Makes a STOPDATA show the old locks, as if nothing had been decided or written since.
         *
         * @param end the first regency whose locks are not shown
         */
        void putInto(StopDataBodyProto.Builder body, long membership, long end) {
            body.clearExecuted().clearUndecided();
            locks.tailMap(body.getStable().getSlot().getSequence(), false).values().stream()
                    .filter(lock -> lock.slot().membership() == membership
                            && lock.slot().regency() < end)
                    .forEach(lock -> body.addUndecided(MessageCodec.encode(lock)));
        }
    }
}
