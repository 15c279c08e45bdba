package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;

/** Faults of the disk that must not go unnoticed. */
class LogFaultsTest extends LogScene {
    /** Only a failed sync stops the replica. Without one it would wait for space for ever. */
    @Test
    void aWriteThatFailsOnAnIdleLogAsksForASync() {
        live();
        syncAll();
        storage.failHalfWay(true);

        assertEquals(Storage.Outcome.FAILED, log.append(Entries.wrote(1)));
        assertTrue(log.wantsSync());
    }

    @Test
    void aSnapshotNeverReliesOnThePagesOfATornOne() {
        live();
        String large = "a".repeat(500);
        keep(20, large);
        String olderPages = last(LogFiles.PAGES);
        keep(30, large, "b".repeat(1_000));
        // 30 has copied the page of 20. Now the original rots, and the head of 30 is torn.
        String head = last(LogFiles.SNAPSHOT);
        storage.truncate(head, storage.read(head).size() - 1);
        storage.flipBit(olderPages, 100);
        recover();

        keep(40, large);

        assertEquals(Optional.of(40L), recover().snapshot().map(RecoveryResult.Snapshot::sequence));
    }

    private void keep(long sequence, String... pages) {
        StateImage state = new StateImage(
                ByteString.EMPTY,
                Stream.of(pages).map(ByteString::copyFromUtf8).map(Page::of).toList());
        assertEquals(
                Storage.Outcome.WRITTEN,
                log.checkpoint(
                        new RecoveryResult.Snapshot(Entries.snapshot(sequence).checkpoint(), state)));
        syncAll();
    }
}
