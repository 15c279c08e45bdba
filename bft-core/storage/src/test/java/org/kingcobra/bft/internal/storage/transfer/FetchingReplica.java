package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;

/** Replica 3 of 4 fetches a state. The test supplies the answers of the others. */
abstract class FetchingReplica {
    static final long TIMEOUT_MICROS = Snapshots.SETTINGS.answerMicros();
    static final Snapshot OLD = Snapshots.of(8, "0000111122223333");
    static final Snapshot NEW = Snapshots.of(16, "0000999922224444");

    final StateTransfer transfer = new StateTransfer(Snapshots.MEMBERSHIP, 3, Snapshots.SETTINGS);
    long nowMicros = 1;

    List<TransferEffect> receive(int from, TransferMessage message) {
        return transfer.received(from, message, nowMicros);
    }

    List<TransferEffect> announces(int from, Snapshot snapshot) {
        return receive(from, new NewestCheckpoint(Optional.of(snapshot.checkpoint())));
    }

    List<TransferEffect> announcesNone(int from) {
        return receive(from, new NewestCheckpoint(Optional.empty()));
    }

    List<TransferEffect> sendsManifest(int from, Snapshot snapshot) {
        return receive(from, new FoundManifest(snapshot.sequence(), snapshot.manifest()));
    }

    List<TransferEffect> sendsChunk(int from, Snapshot snapshot, int index) {
        return receive(
                from,
                new FoundChunk(snapshot.sequence(), index, snapshot.chunk(index).orElseThrow()));
    }

    List<TransferEffect> later() {
        nowMicros += TIMEOUT_MICROS;
        return transfer.tick(nowMicros);
    }

    static TransferEffect ask(int of, TransferMessage question) {
        return new TransferEffect.Send(of, question);
    }

    static List<TransferEffect> askEach(int... of) {
        List<TransferEffect> questions = new ArrayList<>();
        for (int replica : of) {
            questions.add(ask(replica, new AskCheckpoint()));
        }
        return questions;
    }

    static TransferEffect chunk(int of, Snapshot snapshot, int index) {
        return ask(of, new AskChunk(snapshot.sequence(), index));
    }

    static List<TransferEffect> askAllFor(Snapshot snapshot) {
        TransferMessage question = new AskManifest(snapshot.sequence());
        return List.of(ask(0, question), ask(1, question), ask(2, question));
    }

    static List<TransferEffect> showAndAskAllFor(Snapshot snapshot) {
        List<TransferEffect> effects = new ArrayList<>(List.of(new TransferEffect.Show(snapshot.checkpoint())));
        effects.addAll(askAllFor(snapshot));
        return effects;
    }

    static TransferEffect.Install install(Snapshot snapshot) {
        return new TransferEffect.Install(snapshot);
    }

    static Set<Integer> suspects(List<TransferEffect> effects) {
        TreeSet<Integer> suspects = new TreeSet<>();
        for (TransferEffect effect : effects) {
            if (effect instanceof TransferEffect.Suspect suspect) {
                suspects.add(suspect.donor());
            }
        }
        return suspects;
    }

    /** All three peers announce the snapshot, so that all are asked for the manifest. */
    void allAnnounce(Snapshot snapshot) {
        transfer.start(nowMicros);
        announces(0, snapshot);
        announces(1, snapshot);
        assertEquals(askAllFor(snapshot), announces(2, snapshot));
    }
}
