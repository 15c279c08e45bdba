package org.kingcobra.sim;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.order.Slot;
import org.kingcobra.sim.check.SeatView;
import org.kingcobra.sim.kernel.SimDisk;

/** The seats of a group as its invariants see them. */
final class GroupSeats implements SeatView {
    private final SimGroup group;

    GroupSeats(SimGroup group) {
        this.group = group;
    }

    @Override
    public boolean isFaulty(int seat) {
        return group.isFaulty(seat);
    }

    @Override
    public boolean isByzantine(int seat) {
        return group.isByzantine(seat);
    }

    @Override
    public boolean isAccountable(int seat) {
        return group.isAccountable(seat);
    }

    @Override
    public Optional<Slot> regency(int seat) {
        SimReplica replica = group.replica(seat);
        return replica.takesPart() ? replica.regency() : Optional.empty();
    }

    @Override
    public boolean keepsProposal(int seat, long sequence) {
        return group.replica(seat)
                .order()
                .filter(order -> order.keepsProposal(sequence))
                .isPresent();
    }

    @Override
    public boolean judgesProposal(int seat, long sequence) {
        return group.replica(seat)
                .order()
                .filter(order -> order.judgesProposal(sequence))
                .isPresent();
    }

    @Override
    public long clockMicros(int seat) {
        return group.clock(seat).nowMicros();
    }

    @Override
    public boolean isSpent(int seat, ByteString envelope) {
        return group.replica(seat).isSpent(envelope);
    }

    @Override
    public SimDisk disk(int seat) {
        return group.disk(seat);
    }
}
