package org.kingcobra.bft.internal.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** Two liars among seven replicas, 0 and 5, keep certificates to themselves; 6 takes a state. */
class CoalitionTest {
    private static final List<Identity> REPLICAS = IntStream.range(0, 7)
            .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId))
            .toList();
    private static final Membership MEMBERSHIP =
            new Membership(Digest.ZERO, 0, REPLICAS.stream().map(Identity::id).toList(), Ed25519.fastest());

    private final StateTransfer transfer = new StateTransfer(MEMBERSHIP, 6, Snapshots.SETTINGS);
    private long nowMicros = 1;

    private static Certificate checkpoint(long sequence) {
        Slot slot = new Slot(0, 0, sequence);
        return Certificate.of(IntStream.range(0, 5)
                .mapToObj(replicaId ->
                        MEMBERSHIP.sign(replicaId, REPLICAS.get(replicaId), SignedKind.CHECKPOINT, slot, Digest.ZERO))
                .toList());
    }

    private List<TransferEffect> names(int from, long sequence) {
        return transfer.received(from, new NewestCheckpoint(Optional.of(checkpoint(sequence))), nowMicros);
    }

    private void isAskedFor(int donor, long sequence, List<TransferEffect> effects) {
        TransferEffect question = new TransferEffect.Send(donor, new AskManifest(sequence));
        assertTrue(effects.contains(question), effects::toString);
    }

    private void givesNothing(int periodsInVain) {
        TransferEffect anew = new TransferEffect.Send(1, new AskCheckpoint());
        int periods = 0;
        List<TransferEffect> effects = List.of();
        while (!effects.contains(anew)) {
            nowMicros += Snapshots.SETTINGS.answerMicros();
            effects = transfer.tick(nowMicros);
            periods++;
        }
        assertEquals(periodsInVain, periods);
    }

    @Test
    void liarsThatTakeTurnsInNamingWhatTheyDoNotGiveHoldUpNobodyTwice() {
        transfer.need(checkpoint(8), nowMicros);
        names(0, 24);
        names(1, 8);
        names(2, 8);
        isAskedFor(0, 24, names(3, 8));
        givesNothing(5);
        names(5, 32);
        names(1, 8);
        names(2, 8);
        isAskedFor(5, 32, names(3, 8));
        givesNothing(10);
        names(0, 40);
        names(5, 48);
        names(1, 8);
        isAskedFor(1, 8, names(2, 8));
    }
}
