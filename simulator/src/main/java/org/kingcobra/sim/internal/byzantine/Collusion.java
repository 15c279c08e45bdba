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
 * One of several who divide the others by one plan: their leader proposes two batches, all vote at once for each with
 * whom it was told to, and to nobody do they show what the other side holds.
 */
final class Collusion implements Misbehaviour {
    private final BehaviourContext replicaId;
    private final Plot plot;
    private final Concealment concealment;

    private Collusion(BehaviourContext replicaId) {
        this.replicaId = replicaId;
        this.plot = replicaId.place.plot();
        this.concealment = new Concealment(replicaId, plot);
    }

    static Collusion joined(BehaviourContext replicaId) {
        Collusion colluder = new Collusion(replicaId);
        colluder.plot.join(replicaId.number(), colluder);
        return colluder;
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose) {
            return List.of(
                    proposed(propose).<Message>map(split -> split.told(to)).orElse(honest));
        }
        if (honest instanceof Message.VoteMessage cast && replicaId.isOwn(cast.vote())) {
            Vote vote = cast.vote();
            return plot.at(vote.slot())
                    .map(split -> voted(split, vote.kind(), to))
                    .orElse(List.of(honest));
        }
        if (honest instanceof Message.Decided decided) {
            return isOfTheOtherSide(decided.certificate(), to) ? BehaviourContext.nothing() : List.of(honest);
        }
        if (honest instanceof Message.StopData stopData) {
            return List.of(new Message.StopData(concealment.shown(stopData.data(), to)));
        }
        if (honest instanceof Message.Sync sync && replicaId.isOwn(sync.vote())) {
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

    /** What has become of it: its own is agreed on with the others, who vote for it before anybody else does. */
    private Optional<Plot.Split> proposed(Message.Propose propose) {
        Optional<Plot.Split> known = plot.at(propose.vote().slot());
        if (known.isPresent() || !replicaId.isOwn(propose.vote())) {
            return known;
        }
        Optional<Plot.Split> made = plot.divide(replicaId, propose);
        made.ifPresent(split -> plot.colluders().forEach(colluder -> colluder.support(split)));
        made.filter(Plot.Split::isForOne).ifPresent(split -> plot.soon(replicaId, () -> leave(split.slot())));
        return made;
    }

    private void support(Plot.Split split) {
        for (int to = 0; to < replicaId.replicas(); to++) {
            for (SignedKind kind : List.of(SignedKind.WRITE, SignedKind.ACCEPT)) {
                int peer = to;
                voted(split, kind, to).forEach(vote -> replicaId.place.send(peer, vote));
            }
        }
    }

    private List<Message> voted(Plot.Split split, SignedKind kind, int to) {
        return split.hears(to, kind)
                ? List.of(replicaId.cast(kind, split.slot(), split.digest(to)))
                : BehaviourContext.nothing();
    }

    /** While one knows something that nobody else does, another leader is asked for: often the next colluder. */
    private void leave(Slot slot) {
        Slot next = new Slot(slot.membership(), slot.regency() + 1, 0);
        replicaId.sendToAll(new Message.Stop(replicaId.sign(SignedKind.STOP, next, Digest.ZERO)));
    }

    private boolean isOfTheOtherSide(Certificate certificate, int to) {
        return plot.at(certificate.slot())
                .filter(split -> !split.digest(to).equals(certificate.digest()))
                .isPresent();
    }

    /** A STOPDATA of this seat. */
    SignedStopData signed(Slot slot, ByteString body) {
        return replicaId.stopData(slot, body);
    }

    /** What a colluder shows at the change of a leader: to nobody what the other side holds, and as new leader as little as it may. */
    static final class Concealment {
        private final BehaviourContext replicaId;
        private final Plot plot;
        private final TreeMap<Integer, SignedStopData> heard = new TreeMap<>();
        private Optional<Slot> regency = Optional.empty();
        private Optional<Message> sync = Optional.empty();

        Concealment(BehaviourContext replicaId, Plot plot) {
            this.replicaId = replicaId;
            this.plot = plot;
        }

        void heard(SignedStopData proof) {
            heard.put(proof.vote().replica(), proof);
        }

        /** In place of the honest SYNC, which it holds back until it has more STOPDATAs to choose from. */
        List<Message> instead(Message.Sync honest) {
            if (!regency.equals(Optional.of(honest.slot()))) {
                regency = Optional.of(honest.slot());
                sync = Optional.empty();
                honest.proofs().forEach(this::heard);
                replicaId.place.after(
                        replicaId.place.settings().leaderTimeoutMicros() / 16, () -> choose(honest.slot()));
            }
            return sync.map(List::of).orElse(BehaviourContext.nothing());
        }

        /** Colluders know of nothing, and of the others those are shown who know least. */
        private void choose(Slot slot) {
            List<SignedStopData> proofs = new ArrayList<>(plot.colluders().stream()
                    .map(colluder -> colluder.signed(slot, ByteString.EMPTY))
                    .toList());
            List<SignedStopData> others = heard.values().stream()
                    .filter(proof -> proof.vote().slot().equals(slot))
                    .filter(proof -> plot.colluder(proof.vote().replica()).isEmpty())
                    .sorted(Comparator.comparingInt(proof -> proof.body().size()))
                    .toList();
            int missing = replicaId.place.membership().size().quorum() - proofs.size();
            proofs.addAll(others.subList(0, Math.max(0, Math.min(missing, others.size()))));
            Message chosen = replicaId.sync(slot, proofs);
            if (regency.equals(Optional.of(slot))) {
                sync = Optional.of(chosen);
                replicaId.sendToAll(chosen);
            }
        }

        /** The seat's own, without the locks and decisions of the other side. */
        SignedStopData shown(SignedStopData honest, int to) {
            try {
                StopDataBodyProto.Builder body = StopDataBodyProto.parseFrom(honest.body()).toBuilder();
                List<CertificateProto> undecided = body.getUndecidedList().stream()
                        .filter(certificate -> isFor(certificate, to))
                        .toList();
                if (!body.getExecutedList().stream().allMatch(certificate -> isFor(certificate, to))) {
                    body.clearExecuted(); // as if it had just come to its checkpoint
                }
                body.clearUndecided().addAllUndecided(undecided);
                return replicaId.stopData(honest.vote().slot(), body.build().toByteString());
            } catch (InvalidProtocolBufferException e) {
                return honest; // of another behaviour
            }
        }

        private boolean isFor(CertificateProto certificate, int to) {
            SlotProto slot = certificate.getSlot();
            return plot.at(new Slot(slot.getMembership(), slot.getRegency(), slot.getSequence()))
                    .filter(split -> !split.digest(to).bytes().equals(certificate.getDigest()))
                    .isEmpty();
        }
    }
}
