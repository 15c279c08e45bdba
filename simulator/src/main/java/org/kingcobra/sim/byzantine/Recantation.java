package org.kingcobra.sim.byzantine;

import java.util.List;
import java.util.TreeMap;
import org.kingcobra.bft.internal.order.Batch;
import org.kingcobra.bft.internal.order.Message;

/**
 * A leader that tells all the same, and something else to whoever tells where it stands: it may have been away, and have forgotten
 * what it has said to the first.
 */
final class Recantation implements Lie {
    private static final int PROPOSALS_KEPT = 32;

    private final Seat seat;
    private final TreeMap<Long, Message.Propose> proposed = new TreeMap<>();

    Recantation(Seat seat) {
        this.seat = seat;
    }

    @Override
    public List<Message> instead(int to, Message honest) {
        if (honest instanceof Message.Propose propose && seat.isOwn(propose.vote())) {
            proposed.put(propose.vote().slot().sequence(), propose);
            if (proposed.size() > PROPOSALS_KEPT) {
                proposed.pollFirstEntry();
            }
        }
        return List.of(honest);
    }

    @Override
    public void heard(int from, Message message) {
        if (message instanceof Message.Status status) {
            proposed.tailMap(status.executed(), false).values().forEach(first -> tellOtherwise(from, first));
        }
    }

    private void tellOtherwise(int to, Message.Propose first) {
        Batch other = Substitution.varied(first.batch(), seat);
        seat.place.send(to, seat.propose(first.vote().slot(), other));
    }
}
