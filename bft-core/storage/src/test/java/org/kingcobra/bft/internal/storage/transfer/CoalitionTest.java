package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.Gone;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.TestKeys;

/** Replicas 0 and 5 of seven are faulty, and withhold certificates. Replica 6 fetches a state. */
class CoalitionTest {
    private static final List<Identity> REPLICAS = IntStream.range(0, 7)
            .mapToObj(replicaId -> TestKeys.named("replica " + replicaId))
            .toList();
    private static final Membership MEMBERSHIP =
            new Membership(Digest.ZERO, 0, REPLICAS.stream().map(Identity::id).toList(), TestKeys::verify);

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

    private List<TransferEffect> gone(int from, long sequence) {
        return transfer.received(from, new Gone(sequence), nowMicros);
    }

    @Test
    void theCertificateThatOnlyFaultyDonorsAnnounceGoesToAllAndAllAreAsked() {
        transfer.need(checkpoint(8), nowMicros);
        announces(0, 24);
        announces(5, 24);
        announces(1, 8);
        List<TransferEffect> effects = announces(2, 8);

        assertEquals(new TransferEffect.Show(checkpoint(24)), effects.get(0));
        assertEquals(
                IntStream.range(0, 6)
                        .mapToObj(donor -> new TransferEffect.Send(donor, new AskManifest(24)))
                        .toList(),
                effects.subList(1, effects.size()));
    }

    @Test
    void theFaultyDonorsAloneKeepNoDownloadRunning() {
        transfer.need(checkpoint(8), nowMicros);
        IntStream.range(0, 4).forEach(donor -> announces(donor, 8));
        IntStream.rangeClosed(1, 4).forEach(donor -> gone(donor, 8));
        nowMicros += Snapshots.SETTINGS.answerMicros();
        transfer.tick(nowMicros);
        IntStream.rangeClosed(1, 3).forEach(donor -> gone(donor, 8));
        assertTrue(transfer.isDownloading(), "one of three donors is correct");

        assertTrue(gone(4, 8).contains(new TransferEffect.Send(1, new AskCheckpoint())));
    }
}
