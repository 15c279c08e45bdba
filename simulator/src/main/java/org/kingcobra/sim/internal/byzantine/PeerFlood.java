package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;

/** Sends one peer large frames that it has not asked for, worth more than twice its budget. */
public final class PeerFlood implements Misbehavior {
    /** The payload of each frame. The simulator recognizes a flood by this odd size. */
    public static final int PAYLOAD_BYTES = 131_071;

    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[PAYLOAD_BYTES]);
    private static final Batch BATCH = Batch.of(List.of(PAYLOAD));
    private static final int FRAMES = 512;

    private final BehaviorContext context;
    private Slot latest = new Slot(0, 0, 1);
    private boolean isDone;

    PeerFlood(BehaviorContext context) {
        this.context = context;
    }

    @Override
    public void heard(int from, Message message) {
        if (message instanceof Message.VoteMessage vote) {
            latest = vote.vote().slot();
        }
    }

    @Override
    public void takeInitiative() {
        if (isDone) {
            return;
        }
        isDone = true;
        int victim = context.anyPeer();
        boolean sendsChunks = context.onceIn(3);
        Message batch =
                context.onceIn(2) ? context.propose(latest, BATCH) : new Message.FoundBatch(latest.sequence(), BATCH);
        TransferMessage chunk = new TransferMessage.FoundChunk(latest.sequence(), 0, PAYLOAD);
        for (int frame = 0; frame < FRAMES; frame++) {
            if (sendsChunks) {
                context.environment.send(victim, chunk);
            } else {
                context.environment.send(victim, batch);
            }
        }
    }
}
