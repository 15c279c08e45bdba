package org.kingcobra.sim.byzantine;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.order.FastRead;
import org.kingcobra.bft.internal.order.Message;
import org.kingcobra.bft.internal.order.ReadMark;
import org.kingcobra.bft.internal.order.SignedKind;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.sim.kernel.SeatSet;

/**
 * Says that it is where it was long ago, or where nobody has been yet, and asks for help that it does not need. So that others are
 * as late as it pretends to be, it decides with some alone.
 */
final class Staleness implements Lie {
    private static final long FAR = 1L << 40;

    private final Seat seat;
    private final SeatSet late;
    private final Map<ByteString, FastRead.Answer> reads = new HashMap<>(); // never iterated

    Staleness(Seat seat) {
        this.seat = seat;
        this.late = seat.somePeers();
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        boolean decides = honest instanceof Message.Cast cast && cast.vote().kind() == SignedKind.ACCEPT;
        if (decides && late.has(to)) {
            return Seat.nothing();
        }
        return honest instanceof Message.Status status
                ? List.of(seat.onceIn(2) ? old(status) : ahead(status))
                : List.of(honest);
    }

    private static Message old(Message.Status honest) {
        return new Message.Status(honest.membership(), 0, false, 0, 0, 0);
    }

    private static Message ahead(Message.Status honest) {
        return new Message.Status(honest.membership(), FAR, true, FAR, FAR, FAR);
    }

    /** What was true when it was asked for the first time; and nobody has voted since, or it knows of nothing newer. */
    @Override
    public Optional<FastRead.Answer> insteadOfRead(ByteString query, FastRead.Answer honest) {
        FastRead.Answer old = reads.computeIfAbsent(query, unused -> honest);
        long executed = seat.onceIn(2) ? FAR : old.mark().executed();
        ReadMark mark = new ReadMark(honest.mark().membership(), old.mark().accepted(), executed);
        return Optional.of(new FastRead.Answer(mark, old.digest(), old.result()));
    }

    @Override
    public void takeInitiative() {
        Message.Status beginner = new Message.Status(seat.place.membership().id(), 0, false, 0, 0, 0);
        seat.place.send(seat.anyPeer(), beginner);
        seat.place.send(seat.anyPeer(), new TransferMessage.AskManifest(0));
        seat.place.send(seat.anyPeer(), new TransferMessage.AskChunk(FAR, -1));
    }
}
