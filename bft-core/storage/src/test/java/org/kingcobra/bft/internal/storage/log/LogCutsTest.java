package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.storage.log.Entries.batch;
import static org.kingcobra.bft.internal.storage.log.Entries.entered;
import static org.kingcobra.bft.internal.storage.log.Entries.led;
import static org.kingcobra.bft.internal.storage.log.Entries.snapshot;
import static org.kingcobra.bft.internal.storage.log.Entries.stopped;
import static org.kingcobra.bft.internal.storage.log.Entries.wrote;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Cut;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Damage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.wire.CutProto;
import org.kingcobra.bft.internal.wire.SegmentProto;

/** Snapshots, and the truncation of the log at them. */
class LogCutsTest extends LogScene {
    @Test
    void aSnapshotInSlicesCountsOnlyWhenItIsWholeAndLosesNoRecord() {
        live();
        grow(1, 19);
        List<Page> pages = Stream.of("a", "b", "c")
                .map(ByteString::copyFromUtf8)
                .map(Page::of)
                .toList();
        RecoveryResult.Snapshot large =
                new RecoveryResult.Snapshot(snapshot(20).checkpoint(), new StateImage(ByteString.EMPTY, pages));

        log.beginCheckpoint(large, 1);
        for (int slice = 1; slice < pages.size(); slice++) {
            assertFalse(log.isSliceDue());
            append(wrote(20 + slice));
            sync();
            RecoveryResult crashed =
                    ReplicaLog.open(storage.asAfterACrash(), Entries.SETTINGS).recovered();
            assertEquals(Optional.of(snapshot(10)), crashed.snapshot());
            assertTrue(crashed.records().containsAll(List.of(wrote(11), wrote(20 + slice))));
            assertTrue(log.isSliceDue());
            log.writeSlice();
        }

        assertEquals(Optional.of(large), recover().snapshot());
    }

    @Test
    void theLogIsCutAfterTheOlderOfTwoSnapshotsAndKeepsTheNewestStopAndLead() {
        live();
        append(stopped(1), led(1), entered(1), stopped(2), led(2), entered(2));
        grow(1, 40);
        RecoveryResult recovered = recover();
        assertEquals(Damage.NOTHING, recovered.damage());
        assertEquals(Optional.of(snapshot(40)), recovered.snapshot());
        assertTrue(recovered.records().containsAll(List.of(stopped(2), led(2), entered(2), wrote(31), wrote(40))));
        assertFalse(recovered.records().contains(stopped(1)));
        assertFalse(recovered.records().contains(wrote(10)));
        assertEquals(2, LogFiles.numbers(storage, LogFiles.SNAPSHOT).size());
        storage.flipBit(last(LogFiles.SNAPSHOT), 60);
        assertEquals(Optional.of(snapshot(30)), recover().snapshot());
        assertEquals(Damage.NOTHING, recover().damage());
    }

    /** With a checkpoint every ten sequences. */
    @Test
    void aTruncatedLogNamesItsCheckpointAndRulesOutOlderStates() {
        live();
        grow(1, 19);
        assertEquals(Cut.NONE, recover().cut());
        grow(20, 40);
        RecoveryResult recovered = recover();
        assertEquals(Cut.at(snapshot(30).checkpoint()), recovered.cut());
        assertTrue(recovered.cut().isCoveredBy(snapshot(30).checkpoint()));
        assertTrue(recovered.cut().isCoveredBy(snapshot(40).checkpoint()));
        assertFalse(recovered.cut().isCoveredBy(snapshot(20).checkpoint()));
        assertFalse(new Cut(30, batch(29).digest()).isCoveredBy(snapshot(30).checkpoint()));
        grow(41, 49);
        assertEquals(Cut.at(snapshot(30).checkpoint()), recover().cut());
    }

    /** As when a state is transferred right after a checkpoint. */
    @Test
    void theLogIsCutForASnapshotThatWasNotSyncedWhenTheNextOneWasWritten() {
        live();
        grow(1, 29);
        append(wrote(30));
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(30)));
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(40)));
        append(wrote(41));
        syncAll();

        RecoveryResult recovered = recover();
        assertEquals(Cut.at(snapshot(30).checkpoint()), recovered.cut());
        assertEquals(List.of(wrote(41)), recovered.records());
    }

    @Test
    void aTruncationWithoutSpaceChangesNothing() {
        live();
        grow(1, 10);
        append(led(5), wrote(11));
        LongStream.range(0, 20).forEach(membership -> append(led(new Slot(membership, 9, 0))));
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(20)));
        syncAll();
        append(wrote(21));
        storage.setFreeBytes(storage.read(last(LogFiles.SNAPSHOT)).size()); // a segment's first frame is longer
        assertEquals(Outcome.NO_SPACE, log.checkpoint(snapshot(1, 30)));
        storage.setFreeBytes(Long.MAX_VALUE);
        LongStream.rangeClosed(22, 32).forEach(sequence -> append(wrote(sequence))); // in further segments
        RecoveryResult recovered = recover();
        assertEquals(Cut.at(snapshot(10).checkpoint()), recovered.cut());
        assertTrue(recovered.records().containsAll(List.of(led(9), wrote(11), wrote(21), wrote(22))));
    }

    @Test
    void theLogOfANewIncarnationHasNoCut() {
        live();
        grow(1, 40);
        assertEquals(
                Outcome.WRITTEN, log.beginIncarnation(ByteString.copyFromUtf8("second incarnation"), LogMode.ASYNC));
        syncAll();
        assertEquals(Cut.NONE, recover().cut());
        assertEquals(
                Optional.of(new LoggedIncarnation(ByteString.copyFromUtf8("second incarnation"), false)),
                recover().incarnation());
    }

    /** Otherwise a disk with space for three snapshots would have none for the state of the new incarnation. */
    @Test
    void aNewIncarnationKeepsOnlyTheNewestSnapshot() {
        live();
        grow(1, 40);
        storage.truncate(last(LogFiles.SEGMENT), 10);
        assertEquals(Damage.DAMAGED, recover().damage());
        assertEquals(2, LogFiles.numbers(storage, LogFiles.SNAPSHOT).size());
        live();
        assertEquals(2, LogFiles.numbers(storage, LogFiles.SNAPSHOT).size(), "until the incarnation is on disk");
        syncAll();
        assertEquals(Set.of(40L), LogFiles.numbers(storage, LogFiles.SNAPSHOT));
        assertEquals(Optional.of(snapshot(40)), recover().snapshot());
    }

    @Test
    void aPromiseIsKeptUntilTheLogIsCutForACheckpointOfALaterMembership() {
        live();
        LogRecord inFirst = led(new Slot(0, 3, 0));
        LogRecord inSecond = led(new Slot(1, 0, 0));
        append(inFirst, inSecond);
        grow(1, 40);
        assertTrue(recover().records().containsAll(List.of(inFirst, inSecond)));
        for (long sequence = 41; sequence <= 43; sequence++) {
            append(wrote(sequence));
            assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(1, sequence)));
            syncAll();
        }
        assertFalse(recover().records().contains(inFirst));
        assertTrue(recover().records().contains(inSecond));
    }

    @Test
    void aSegmentWhoseCutLacksADigestIsRefused() {
        ByteString header = SegmentProto.newBuilder()
                .setCut(CutProto.newBuilder().setSequence(3).setState(ByteString.copyFromUtf8("short")))
                .build()
                .toByteString();
        assertEquals(Optional.empty(), SegmentHeader.decode(header));
        assertEquals(Optional.empty(), SegmentHeader.decode(ByteString.copyFromUtf8("no header")));
    }

    @Test
    void segmentsAreDeletedOnlyOnceTheSnapshotIsOnDisk() {
        live();
        LongStream.rangeClosed(1, 20).forEach(sequence -> append(wrote(sequence)));
        log.checkpoint(snapshot(10));
        log.checkpoint(snapshot(20));
        storage.crash(100);
        storage.delete(SnapshotFiles.name(20));
        storage.delete(SnapshotFiles.name(10));
        assertEquals(20, recover().records().size());
    }

    @Test
    void deletionsThatACrashPreventedAreRepeatedAtTheNextStart() {
        live();
        grow(1, 39);
        append(wrote(40));
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(40)));
        storage.crash(100); // The snapshot is on disk, and so are the segments that it replaces.
        int segments = LogFiles.numbers(storage, LogFiles.SEGMENT).size();
        assertEquals(3, LogFiles.numbers(storage, LogFiles.SNAPSHOT).size());
        RecoveryResult recovered = recover();
        syncAll();
        assertEquals(2, LogFiles.numbers(storage, LogFiles.SNAPSHOT).size());
        assertTrue(LogFiles.numbers(storage, LogFiles.SEGMENT).size() < segments, segments + " segments stay");
        assertEquals(recovered.records(), recover().records());
    }

    /** Otherwise a lagging replica could never install a state, and its log would grow until the disk is full. */
    @Test
    void aDiskWithSpaceForTwoSnapshotsTakesAThird() {
        live();
        grow(1, 40);
        assertEquals(Set.of(30L, 40L), LogFiles.numbers(storage, LogFiles.SNAPSHOT));
        storage.setFreeBytes(10);
        assertEquals(Outcome.NO_SPACE, log.checkpoint(snapshot(50)));
        syncAll();
        assertEquals(Set.of(40L), LogFiles.numbers(storage, LogFiles.SNAPSHOT));
        storage.setFreeBytes(Long.MAX_VALUE);
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(50)));
        syncAll();
        assertEquals(Optional.of(snapshot(50)), recover().snapshot());
    }

    /** Otherwise a replica would wait for space that its own files take, and never reach the next checkpoint. */
    @Test
    void aRecordWithoutSpaceDeletesTheFilesBeforeTheNewestSnapshot() {
        live();
        grow(1, 45);
        storage.setFreeBytes(10);
        assertEquals(Outcome.NO_SPACE, log.append(wrote(46)));
        syncAll();
        assertEquals(Set.of(40L), LogFiles.numbers(storage, LogFiles.SNAPSHOT));
        storage.setFreeBytes(Long.MAX_VALUE);
        append(wrote(46));
        syncAll();
        RecoveryResult recovered = recover();
        assertEquals(Damage.NOTHING, recovered.damage());
        assertTrue(recovered.records().containsAll(List.of(wrote(41), wrote(46))));
    }

    /** Otherwise the log would take more and more of the space that the next snapshot needs. */
    @Test
    void aSnapshotWithoutSpaceTruncatesTheLogAtThePreviousOne() {
        live();
        grow(1, 49);
        append(wrote(50));
        assertTrue(recover().records().contains(wrote(31)), "the decisions from 30 to 40");
        syncAll();
        storage.setFreeBytes(10_000);
        ByteString large = ByteString.copyFrom(new byte[10_001]);
        assertEquals(
                Outcome.NO_SPACE,
                log.checkpoint(new RecoveryResult.Snapshot(snapshot(50).checkpoint(), Entries.state(large))));
        syncAll();
        RecoveryResult recovered = recover();
        assertFalse(recovered.records().contains(wrote(31)));
        assertTrue(recovered.records().contains(wrote(41)));
        assertEquals(Optional.of(snapshot(40)), recovered.snapshot());
        assertEquals(Damage.NOTHING, recovered.damage());
    }

    /** Otherwise it would stay for ever, and take the space of later snapshots. */
    @Test
    void aTornSnapshotIsDeletedAtTheNextStart() {
        live();
        grow(1, 20);
        append(wrote(21));
        assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(21)));
        storage.truncate(SnapshotFiles.name(21), 10);
        assertEquals(Optional.of(snapshot(20)), recover().snapshot());
        assertFalse(LogFiles.numbers(storage, LogFiles.SNAPSHOT).contains(21L));
    }
}
