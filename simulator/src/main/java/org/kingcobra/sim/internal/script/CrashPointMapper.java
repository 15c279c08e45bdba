package org.kingcobra.sim.internal.script;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Maps a sent message to its crash point. Most messages have {@link CrashPoint#AT_ONCE}. */
final class CrashPointMapper {
    CrashPoint of(SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering) {
            return of(ordering.message());
        } else if (message instanceof SimMessage.Transfer transfer) {
            return of(transfer.message());
        }
        return CrashPoint.AT_ONCE;
    }

    private static CrashPoint of(TransferMessage message) {
        boolean gives =
                message instanceof TransferMessage.FoundManifest || message instanceof TransferMessage.FoundChunk;
        return gives ? CrashPoint.GIVES_STATE : CrashPoint.ASKS_FOR_STATE;
    }

    private static CrashPoint of(Message message) {
        if (message instanceof Message.Propose || message instanceof Message.ProposeDigests) {
            return CrashPoint.PROPOSES;
        } else if (message instanceof Message.VoteMessage vote) {
            return vote.vote().kind() == SignedKind.ACCEPT ? CrashPoint.ACCEPTS : CrashPoint.WRITES;
        } else if (message instanceof Message.Stop) {
            return CrashPoint.STOPS;
        } else if (message instanceof Message.StopData) {
            return CrashPoint.REPORTS;
        } else if (message instanceof Message.Sync) {
            return CrashPoint.SYNCS;
        } else if (message instanceof Message.Checkpoint) {
            return CrashPoint.SIGNS_CHECKPOINT;
        }
        return CrashPoint.AT_ONCE;
    }
}
