package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.Gone;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.model.Digest;

/** Replica 3 of 4 serves states to its peers. */
class SnapshotServerTest {
    private static final Snapshot OLD = Snapshots.of(8, "0000111122223333");
    private static final Snapshot NEW = Snapshots.of(16, "0000999922224444");

    private final StateTransfer transfer = new StateTransfer(Snapshots.MEMBERSHIP, 3, Snapshots.SETTINGS);
    private long nowMicros = 1;

    private List<TransferEffect> receive(int from, TransferMessage message) {
        return transfer.received(from, message, nowMicros);
    }

    private static TransferEffect answer(int to, TransferMessage message) {
        return new TransferEffect.Send(to, message);
    }

    @Test
    void aDonorAnswersFromTheTwoNewestStatesThatItKept() {
        assertEquals(List.of(answer(1, new NewestCheckpoint(Optional.empty()))), receive(1, new AskCheckpoint()));
        Snapshot newest = Snapshots.of(24, "00001111");
        transfer.keep(OLD);
        transfer.keep(newest);
        transfer.keep(NEW);
        assertEquals(
                List.of(answer(1, new NewestCheckpoint(Optional.of(newest.checkpoint())))),
                receive(1, new AskCheckpoint()));
        assertEquals(List.of(answer(1, new Gone(8))), receive(1, new AskManifest(8)));
        assertEquals(List.of(answer(1, new Gone(17))), receive(1, new AskManifest(17)));
        assertEquals(List.of(answer(1, new FoundManifest(16, NEW.manifest()))), receive(1, new AskManifest(16)));
        assertEquals(
                List.of(answer(2, new FoundChunk(16, 1, ByteString.copyFromUtf8("9999")))),
                receive(2, new AskChunk(16, 1)));
        for (int index : new int[] {-1, 4, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
            assertEquals(List.of(), receive(2, new AskChunk(16, index)));
        }
        assertEquals(List.of(answer(2, new Gone(8))), receive(2, new AskChunk(8, 0)));
        assertFalse(transfer.isUnderWay(), "giving is no taking");
    }

    @Test
    void aStateIsKeptWhileAPeerFetchesIt() {
        transfer.keep(OLD);
        TransferEffect piece = answer(2, new FoundChunk(8, 1, ByteString.copyFromUtf8("1111")));
        for (int later = 2; later < 40; later++) {
            assertEquals(List.of(piece), receive(2, new AskChunk(8, 1)));
            transfer.keep(Snapshots.of(8L * later, "state " + later));
            nowMicros += 7 * Snapshots.SETTINGS.answerMicros();
        }
        nowMicros += Snapshots.SETTINGS.answerMicros();
        transfer.tick(nowMicros);
        transfer.keep(Snapshots.of(8 * 40, "state 40"));
        assertEquals(List.of(answer(2, new Gone(8))), receive(2, new AskChunk(8, 1)));
        assertEquals(TransferSettings.SNAPSHOTS_KEPT, transfer.snapshots());
    }

    /** The request may overtake the certificate that makes the state stable here. */
    @Test
    void aStateIsKeptIfAPeerAskedForItTooEarly() {
        assertEquals(List.of(answer(2, new Gone(8))), receive(2, new AskManifest(8)));
        List.of(OLD, NEW, Snapshots.of(24, "newest")).forEach(transfer::keep);
        assertEquals(List.of(answer(2, new FoundManifest(8, OLD.manifest()))), receive(2, new AskManifest(8)));
    }

    @Test
    void eachPeerPinsAtMostOneState() {
        for (int later = 1; later < 40; later++) {
            transfer.keep(Snapshots.of(8L * later, "state " + later));
            for (int older = 1; older <= later; older++) {
                receive(later % 3, new AskManifest(8L * older));
            }
            receive(later % 3, new AskManifest(8L * Math.max(1, later - 1)));
            assertTrue(transfer.snapshots() <= TransferSettings.snapshotsMax(4), () -> "" + transfer.snapshots());
        }
        assertEquals(5, TransferSettings.snapshotsMax(4));
    }

    @Test
    void aPeersAnswersAreRateLimited() {
        transfer.keep(NEW);
        int given = 0;
        while (!receive(1, new AskChunk(16, 0)).isEmpty()) {
            given++;
        }
        assertEquals(1024, given);
        assertEquals(List.of(), receive(1, new AskManifest(16)));
        assertEquals(1, receive(2, new AskChunk(16, 0)).size(), "others are not concerned");
        nowMicros += Snapshots.SETTINGS.answerMicros();
        assertEquals(1, receive(1, new AskManifest(16)).size());
    }

    @Test
    void aManifestsDigestCoversEveryPieceAndTheSummary() {
        TreeMap<Digest, Integer> digests = new TreeMap<>();
        ByteString one = ByteString.copyFromUtf8("1");
        Digest chunk = Digest.of(one);
        for (Manifest manifest : List.of(
                new Manifest(one, 0, List.of()),
                new Manifest(ByteString.EMPTY, 0, List.of()),
                new Manifest(one, 1, List.of(chunk)),
                new Manifest(one, 2, List.of(chunk)),
                new Manifest(one, 2, List.of(chunk, chunk)),
                new Manifest(one, 1, List.of(Digest.ZERO)))) {
            digests.merge(manifest.digest(), 1, Integer::sum);
        }
        assertEquals(6, digests.size());
    }

    @Test
    void aRequestBeyondTheRateLimitCopiesNoPage() {
        AtomicInteger copies = new AtomicInteger();
        Page page = Page.from(() -> {
            copies.incrementAndGet();
            return ByteString.copyFromUtf8("0000");
        });
        transfer.keep(new Snapshot(NEW.checkpoint(), new StateImage(ByteString.EMPTY, List.of(page)), List.of()));
        for (int i = 0; i < 2_000; i++) {
            receive(1, new AskChunk(16, 0));
        }
        assertEquals(1024, copies.get());
    }
}
