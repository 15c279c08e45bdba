package org.kingcobra.bft.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;

/** With tiles of four leaves, so that a few hundred blocks fill four tiers. */
class MerkleLogTest {
    private final Journal journal = new Journal(2_048);
    private final StoredTiles tiles = journal.tiles();
    private final MerkleLog log = MerkleLog.withTileFiles(journal);

    private static byte[] block(long index) {
        return ("block " + index).getBytes(StandardCharsets.UTF_8);
    }

    private static void grow(MerkleLog growing, long size) {
        while (growing.size() < size) {
            byte[] block = block(growing.size());
            growing.append(block, block.length);
        }
    }

    /** RFC 6962, 2.1. */
    private static Digest tree(long first, long leaves) {
        return leaves == 1
                ? Digest.hasher().add(new byte[] {0}).add(block(first)).digest()
                : Digest.hasher()
                        .add(new byte[] {1})
                        .add(tree(first, leaves / 2))
                        .add(tree(first + leaves / 2, leaves / 2))
                        .digest();
    }

    @Test
    void aLogThatIsRestoredAndTruncatedAtEverySizeHasTheTreesOfItsBlocks() throws MalformedStateException {
        for (int size = 1; size <= 300; size++) {
            grow(log, size + size % 23);
            log.truncate(size);
            log.restore(log.pages());

            List<Digest> peaks = new ArrayList<>();
            for (int rest = size; rest > 0; rest -= Integer.highestOneBit(rest)) {
                int leaves = Integer.highestOneBit(rest);
                int index = size - rest + size * 7 % leaves;
                Digest peak = tree(size - rest, leaves);
                peaks.add(peak);
                assertArrayEquals(block(index), log.block(index));
                assertEquals(peak, new MerkleHashing().climb(tree(index, 1), index, log.path(index)));
            }
            assertEquals(peaks, log.peaks());
        }
    }

    @Test
    void pagesDoNotGrowWithHistory() {
        grow(log, 4_100);

        assertTrue(log.pages().stream().mapToInt(page -> page.bytes().size()).sum() < 100);
    }

    @Test
    void noDamagedByteOfAFileChangesAnAnswerOrPassesVerification() {
        grow(log, 8);
        log.commit();
        Digest root = tree(0, 4);
        ByteString intact = tiles.file(root).orElseThrow();
        List<Digest> path = log.path(2);
        for (int at = 0; at < intact.size(); at++) {
            byte[] damaged = intact.toByteArray();
            damaged[at] ^= (byte) (1 << (at % 8));
            tiles.store().quarantine(root);
            tiles.store().put(root, ByteString.copyFrom(damaged));
            try {
                assertArrayEquals(block(2), log.block(2));
                assertEquals(path, log.path(2));
            } catch (TileException e) {
                assertTrue(String.valueOf(e.getMessage()).contains(root.toString()));
            }
            assertEquals(Optional.empty(), tiles.file(root));
            assertEquals(List.of(root), tiles.takeLost());
        }
    }

    @Test
    void catchingALostFileDoesNotHideIt() {
        grow(log, 8);
        log.commit();
        tiles.store().quarantine(tree(0, 4));

        assertThrows(
                TileException.class, () -> tiles.guard(() -> assertThrows(TileException.class, () -> log.block(0))));
        assertArrayEquals(block(7), tiles.guard(() -> log.block(7)));
    }
}
