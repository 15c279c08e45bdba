package org.kingcobra.sim.internal.group;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Maps a sent message to its crash point. Most messages have {@link CrashPoint#AT_ONCE}. */
final class Occasions implements Message.Visitor {
    private CrashPoint last = CrashPoint.AT_ONCE;

    CrashPoint of(SimMessage message) {
        last = CrashPoint.AT_ONCE;
        if (message instanceof SimMessage.Ordering ordering) {
            ordering.message().visit(this);
        } else if (message instanceof SimMessage.Transfer transfer) {
            last = of(transfer.message());
        }
        return last;
    }

    private static CrashPoint of(TransferMessage message) {
        boolean gives =
                message instanceof TransferMessage.FoundManifest || message instanceof TransferMessage.FoundChunk;
        return gives ? CrashPoint.GIVES_STATE : CrashPoint.ASKS_FOR_STATE;
    }

    @Override
    public void propose(Message.Propose message) {
        last = CrashPoint.PROPOSES;
    }

    @Override
    public void proposeDigests(Message.ProposeDigests message) {
        last = CrashPoint.PROPOSES;
    }

    @Override
    public void vote(Message.VoteMessage message) {
        last = message.vote().kind() == SignedKind.ACCEPT ? CrashPoint.ACCEPTS : CrashPoint.WRITES;
    }

    @Override
    public void stop(Message.Stop message) {
        last = CrashPoint.STOPS;
    }

    @Override
    public void stopData(Message.StopData message) {
        last = CrashPoint.REPORTS;
    }

    @Override
    public void sync(Message.Sync message) {
        last = CrashPoint.SYNCS;
    }

    @Override
    public void checkpoint(Message.Checkpoint message) {
        last = CrashPoint.SIGNS_CHECKPOINT;
    }

    @Override
    public void stableCheckpoint(Message.StableCheckpoint message) {}

    @Override
    public void ping(Message.Ping message) {}

    @Override
    public void pong(Message.Pong message) {}

    @Override
    public void suspect(Message.Suspect message) {}

    @Override
    public void status(Message.Status message) {}

    @Override
    public void forward(Message.Forward message) {}

    @Override
    public void fetchBatch(Message.FetchBatch message) {}

    @Override
    public void foundBatch(Message.FoundBatch message) {}

    @Override
    public void decided(Message.Decided message) {}
}
