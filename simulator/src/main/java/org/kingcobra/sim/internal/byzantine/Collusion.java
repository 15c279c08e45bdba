package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.CertificateProto;
import org.kingcobra.bft.internal.wire.SlotProto;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;
import org.kingcobra.bft.model.Digest;

/**
 * One of several replicas that split the correct ones by a shared plan. Their leader proposes two batches. Each
 * colluder votes towards each replica for the batch that it was sent, and hides the other side's certificates.
 */
final class Collusion implements Misbehavior {
    private final BehaviorContext context;
    private final CollusionPlan plan;
    private final Concealment concealment;

    private Collusion(BehaviorContext context) {
        this.context = context;
        this.plan = context.environment.plan();
        this.concealment = new Concealment(context, plan);
    }

    static Collusion joined(BehaviorContext context) {
        Collusion colluder = new Collusion(context);
        colluder.plan.join(context.replicaId(), colluder);
        return colluder;
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose) {
            return List.of(proposed(propose)
                    .<Message>map(split -> split.proposalFor(to))
                    .orElse(honest));
        }
        if (honest instanceof Message.VoteMessage cast && context.isOwn(cast.vote())) {
            Vote vote = cast.vote();
            return plan.at(vote.slot())
                    .map(split -> voted(split, vote.kind(), to))
                    .orElse(List.of(honest));
        }
        if (honest instanceof Message.Decided decided) {
            return isOfTheOtherSide(decided.certificate(), to) ? List.of() : List.of(honest);
        }
        if (honest instanceof Message.StopData stopData) {
            return List.of(new Message.StopData(concealment.shown(stopData.data(), to)));
        }
        if (honest instanceof Message.Sync sync && context.isOwn(sync.vote())) {
            return concealment.instead(sync);
        }
        return List.of(honest);
    }

    @Override
    public void heard(int from, Message message) {
        if (message instanceof Message.StopData stopData) {
            concealment.heard(stopData.data());
        }
    }

    /**
     * The split of a proposal. For the replica's own proposal a new split is made, and all colluders vote for it at
     * once.
     */
    private Optional<CollusionPlan.Split> proposed(Message.Propose propose) {
        Optional<CollusionPlan.Split> known = plan.at(propose.vote().slot());
        if (known.isPresent() || !context.isOwn(propose.vote())) {
            return known;
        }
        Optional<CollusionPlan.Split> made = plan.divide(context, propose);
        made.ifPresent(split -> plan.colluders().forEach(colluder -> colluder.support(split)));
        made.filter(CollusionPlan.Split::isForOne).ifPresent(split -> plan.soon(context, () -> leave(split.slot())));
        return made;
    }

    private void support(CollusionPlan.Split split) {
        for (int to = 0; to < context.replicas(); to++) {
            for (SignedKind kind : List.of(SignedKind.WRITE, SignedKind.ACCEPT)) {
                int peer = to;
                voted(split, kind, to).forEach(vote -> context.environment.send(peer, vote));
            }
        }
    }

    private List<Message> voted(CollusionPlan.Split split, SignedKind kind, int to) {
        return split.hears(to, kind) ? List.of(context.cast(kind, split.slot(), split.digest(to))) : List.of();
    }

    /** Asks for another leader, often the next colluder, while only one correct replica holds the lock or decision. */
    private void leave(Slot slot) {
        Slot next = new Slot(slot.membership(), slot.regency() + 1, 0);
        context.sendToAll(new Message.Stop(context.sign(SignedKind.STOP, next, Digest.ZERO)));
    }

    private boolean isOfTheOtherSide(Certificate certificate, int to) {
        return plan.at(certificate.slot())
                .filter(split -> !split.digest(to).equals(certificate.digest()))
                .isPresent();
    }

    /** Signs a STOPDATA of this replica. */
    SignedStopData signed(Slot slot, ByteString body) {
        return context.stopData(slot, body);
    }

    /**
     * A colluder's part in a leader change. It hides the other side's certificates, and as the new leader shows as few
     * as it may.
     */
    static final class Concealment {
        private final BehaviorContext context;
        private final CollusionPlan plan;
        private final TreeMap<Integer, SignedStopData> heard = new TreeMap<>();
        private Optional<Slot> regency = Optional.empty();
        private Optional<Message> sync = Optional.empty();

        Concealment(BehaviorContext context, CollusionPlan plan) {
            this.context = context;
            this.plan = plan;
        }

        void heard(SignedStopData proof) {
            heard.put(proof.vote().replica(), proof);
        }

        /** Holds the honest SYNC back until there are more STOPDATAs to choose from. */
        List<Message> instead(Message.Sync honest) {
            if (!regency.equals(Optional.of(honest.slot()))) {
                regency = Optional.of(honest.slot());
                sync = Optional.empty();
                honest.proofs().forEach(this::heard);
                context.environment.after(
                        context.environment.settings().leaderTimeoutMicros() / 16, () -> choose(honest.slot()));
            }
            return sync.map(List::of).orElse(List.of());
        }

        /** Chooses empty STOPDATAs for the colluders, and the shortest ones of the other replicas. */
        private void choose(Slot slot) {
            List<SignedStopData> proofs = new ArrayList<>(plan.colluders().stream()
                    .map(colluder -> colluder.signed(slot, ByteString.EMPTY))
                    .toList());
            List<SignedStopData> others = heard.values().stream()
                    .filter(proof -> proof.vote().slot().equals(slot))
                    .filter(proof -> plan.colluder(proof.vote().replica()).isEmpty())
                    .sorted(Comparator.comparingInt(proof -> proof.body().size()))
                    .toList();
            int missing = context.environment.membership().size().quorum() - proofs.size();
            proofs.addAll(others.subList(0, Math.max(0, Math.min(missing, others.size()))));
            Message chosen = context.sync(slot, proofs);
            if (regency.equals(Optional.of(slot))) {
                sync = Optional.of(chosen);
                context.sendToAll(chosen);
            }
        }

        /** The replica's own STOPDATA, without the locks and decisions of the other side. */
        SignedStopData shown(SignedStopData honest, int to) {
            try {
                StopDataBodyProto.Builder body = StopDataBodyProto.parseFrom(honest.body()).toBuilder();
                List<CertificateProto> undecided = body.getUndecidedList().stream()
                        .filter(certificate -> isFor(certificate, to))
                        .toList();
                if (!body.getExecutedList().stream().allMatch(certificate -> isFor(certificate, to))) {
                    body.clearExecuted(); // It pretends to be at its checkpoint.
                }
                body.clearUndecided().addAllUndecided(undecided);
                return context.stopData(honest.vote().slot(), body.build().toByteString());
            } catch (InvalidProtocolBufferException e) {
                return honest; // Another behavior has damaged it.
            }
        }

        private boolean isFor(CertificateProto certificate, int to) {
            SlotProto slot = certificate.getSlot();
            return plan.at(new Slot(slot.getMembership(), slot.getRegency(), slot.getSequence()))
                    .filter(split -> !split.digest(to).bytes().equals(certificate.getDigest()))
                    .isEmpty();
        }
    }
}
