package org.kingcobra.sim.internal.script;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Maps a sent message to its crash point. Most messages have {@link CrashPoint#AT_ONCE}. */
final class CrashPointMapper {
    CrashPoint of(SimMessage message) {
        return switch (message) {
            case SimMessage.Ordering(var ordering) -> of(ordering);
            case SimMessage.Transfer(var transfer) -> of(transfer);
            default -> CrashPoint.AT_ONCE;
        };
    }

    private static CrashPoint of(TransferMessage message) {
        boolean gives =
                message instanceof TransferMessage.FoundManifest || message instanceof TransferMessage.FoundChunk;
        return gives ? CrashPoint.GIVES_STATE : CrashPoint.ASKS_FOR_STATE;
    }

    private static CrashPoint of(Message message) {
        return switch (message) {
            case Message.Propose _, Message.ProposeDigests _ -> CrashPoint.PROPOSES;
            case Message.VoteMessage(var vote) ->
                vote.kind() == SignedKind.ACCEPT ? CrashPoint.ACCEPTS : CrashPoint.WRITES;
            case Message.Stop _ -> CrashPoint.STOPS;
            case Message.StopData _ -> CrashPoint.REPORTS;
            case Message.Sync _ -> CrashPoint.SYNCS;
            case Message.Checkpoint _ -> CrashPoint.SIGNS_CHECKPOINT;
            default -> CrashPoint.AT_ONCE;
        };
    }
}
