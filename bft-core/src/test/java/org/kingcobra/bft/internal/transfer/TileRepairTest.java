package org.kingcobra.bft.internal.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.MerkleLog;

/** Peer 0 is silent, peer 1 sends false files, and peer 2 is correct. */
class TileRepairTest {
    private static final int BLOCKS = 150;

    private final Journal donor = new Journal(2_048);
    private final Journal own = new Journal(2_048);
    private final MerkleLog log = MerkleLog.withTileFiles(own);
    private final ArrayDeque<TransferEffect> effects = new ArrayDeque<>();
    private final Set<Integer> suspects = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final TileRepair repair;
    private long nowMicros;

    TileRepairTest() throws MalformedStateException {
        MerkleLog whole = MerkleLog.withTileFiles(donor);
        for (int i = 0; i < BLOCKS; i++) {
            whole.append(new byte[] {(byte) i}, 1);
        }
        log.restore(whole.pages());
        repair = new TileRepair(own.tiles(), IntStream.range(0, 3), 1_000, effects::add);
    }

    private void complete() {
        assertFalse(repair.isComplete());
        for (int step = 0; step < 1_000 && !repair.isComplete(); step++) {
            nowMicros = Math.max(nowMicros, repair.nextWakeMicros(nowMicros));
            repair.advance(nowMicros);
            while (!effects.isEmpty()) {
                perform(effects.remove());
            }
        }
        assertTrue(repair.isComplete());
        for (int i = 0; i < BLOCKS; i++) {
            assertArrayEquals(new byte[] {(byte) i}, log.block(i));
        }
    }

    private void perform(TransferEffect effect) {
        if (effect instanceof TransferEffect.Send send && send.to() > 0) {
            Digest root = ((TransferMessage.AskFile) send.message()).root();
            ByteString file = donor.tiles().file(root).orElseThrow();
            TransferMessage answer =
                    new TransferMessage.FoundFile(root, send.to() == 1 ? file.concat(root.bytes()) : file);
            repair.received(send.to(), (TransferMessage.FoundFile)
                    TransferCodec.decode(TransferCodec.encode(answer)).orElseThrow());
        } else if (effect instanceof TransferEffect.Suspect suspect) {
            suspects.add(suspect.donor());
        } else if (effect instanceof TransferEffect.Warn warning) {
            warnings.add(warning.what());
        }
    }

    @Test
    void oneCorrectPeerSuppliesAllTiersWithoutATimeout() {
        complete();

        assertEquals(0, nowMicros);
        assertEquals(Set.of(1), suspects);
    }

    @Test
    void aFloodOfRequestsGetsAQuarterOfTheBytesThatChunksWould() {
        Digest root = donor.tiles().topFiles().get(0).root();
        int fileBytes = donor.tiles().file(root).orElseThrow().size();
        SnapshotServer server = new SnapshotServer(new TransferSettings(fileBytes, 1_000, 1), effects::add);

        IntStream.range(0, 1_024).forEach(i -> server.askedForFile(1, root, donor.tiles(), 0));

        assertTrue(effects.size() > 200 && effects.size() <= 256, effects.size() + " files");
    }

    @Test
    void scrubbingFindsReportsAndReplacesADamagedFile() {
        complete();
        Digest root = log.path(0).get(2); // of the second tile
        own.tiles().store().quarantine(root);
        own.tiles().store().put(root, root.bytes());

        for (int i = 0; i < BLOCKS && repair.isComplete(); i++) {
            nowMicros += 1_000;
            repair.scrub(nowMicros);
        }

        complete();
        assertTrue(warnings.stream().anyMatch(line -> line.contains(root + " damaged")), warnings.toString());
    }

    @Test
    void aFloodOfFalseFilesIsReportedOnce() {
        repair.advance(0);
        effects.clear();
        Digest root = own.tiles().topFiles().get(0).root();
        IntStream.range(0, 100).forEach(i -> repair.received(1, new TransferMessage.FoundFile(root, root.bytes())));
        assertEquals(1, effects.size());
    }
}
