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

/** Replicas 0 and 5 of seven are faulty, and withhold certificates. Replica 6 fetches a state. */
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

    private List<TransferEffect> announces(int from, long sequence) {
        return transfer.received(from, new NewestCheckpoint(Optional.of(checkpoint(sequence))), nowMicros);
    }

    private void isAskedFor(int donor, long sequence, List<TransferEffect> effects) {
        TransferEffect question = new TransferEffect.Send(donor, new AskManifest(sequence));
        assertTrue(effects.contains(question), effects::toString);
    }

    private void givesNothing(int periodsInVain) {
        TransferEffect poll = new TransferEffect.Send(1, new AskCheckpoint());
        int periods = 0;
        List<TransferEffect> effects = List.of();
        while (!effects.contains(poll)) {
            nowMicros += Snapshots.SETTINGS.answerMicros();
            effects = transfer.tick(nowMicros);
            periods++;
        }
        assertEquals(periodsInVain, periods);
    }

    @Test
    void faultyDonorsThatTakeTurnsWithholdingAStateDelayOnlyOnceEach() {
        transfer.need(checkpoint(8), nowMicros);
        announces(0, 24);
        announces(1, 8);
        announces(2, 8);
        isAskedFor(0, 24, announces(3, 8));
        givesNothing(5);
        announces(5, 32);
        announces(1, 8);
        announces(2, 8);
        isAskedFor(5, 32, announces(3, 8));
        givesNothing(10);
        announces(0, 40);
        announces(5, 48);
        announces(1, 8);
        isAskedFor(1, 8, announces(2, 8));
    }
}
