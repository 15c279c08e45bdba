package org.kingcobra.sim.byzantine;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.internal.order.Batch;
import org.kingcobra.bft.internal.order.Message;
import org.kingcobra.bft.internal.order.SignedKind;
import org.kingcobra.bft.internal.order.SignedStopData;
import org.kingcobra.bft.internal.order.Slot;
import org.kingcobra.bft.internal.order.Vote;
import org.kingcobra.bft.internal.wire.StopDataBodyProto;

/**
 * A leader that has just so many vote for a value that with its own vote they are a quorum, and keeps that to itself: from the next
 * leader, under whom the others come to something else, and not from the one after.
 */
final class Hoarding implements Lie {
    private static final int PROPOSALS_KEPT = 256;

    private final Seat seat;
    private final OldLocks hoard;
    private final Map<Slot, Batch> proposals = new HashMap<>(); // never iterated

    Hoarding(Seat seat) {
        this.seat = seat;
        this.hoard = new OldLocks(seat);
    }

    @Override
    public void heard(int from, Message message) {
        Votes.in(message).ifPresent(hoard::heard);
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose && seat.isOwn(propose.vote())) {
            Slot slot = propose.vote().slot();
            return isNeeded(to) ? List.of(seat.propose(slot, proposal(slot, propose.batch()))) : Seat.nothing();
        }
        if (honest instanceof Message.Cast cast && seat.isOwn(cast.vote()) && isKeptBack(cast.vote())) {
            return Seat.nothing();
        }
        return honest instanceof Message.StopData stopData
                ? List.of(new Message.StopData(shown(stopData.data())))
                : List.of(honest);
    }

    private boolean isNeeded(int peer) {
        int distance = Math.floorMod(peer - seat.number(), seat.replicas());
        return distance < seat.place.membership().size().quorum();
    }

    /** Not what the next leader would propose as well. */
    private Batch proposal(Slot slot, Batch honest) {
        if (proposals.size() > PROPOSALS_KEPT) {
            proposals.clear();
        }
        return proposals.computeIfAbsent(slot, any -> Substitution.varied(honest, seat));
    }

    /** Its votes where it leads, and those that would end what it has a say in. */
    private boolean isKeptBack(Vote vote) {
        Slot slot = vote.slot();
        boolean leads = seat.place.membership().numbered(slot.membership()).leader(slot.regency()) == seat.number();
        return leads || (vote.kind() == SignedKind.ACCEPT && hoard.isAnother(slot, vote.digest()));
    }

    private SignedStopData shown(SignedStopData honest) {
        try {
            Slot slot = honest.vote().slot();
            StopDataBodyProto.Builder body = StopDataBodyProto.parseFrom(honest.body()).toBuilder();
            hoard.putInto(body, slot.membership(), slot.regency() - 1);
            return seat.stopData(slot, body.build().toByteString());
        } catch (InvalidProtocolBufferException e) {
            return honest; // of another lie
        }
    }
}
