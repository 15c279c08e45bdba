package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.storage.log.Entries.accepted;
import static org.kingcobra.bft.internal.storage.log.Entries.decided;
import static org.kingcobra.bft.internal.storage.log.Entries.entered;
import static org.kingcobra.bft.internal.storage.log.Entries.led;
import static org.kingcobra.bft.internal.storage.log.Entries.snapshot;
import static org.kingcobra.bft.internal.storage.log.Entries.stopped;
import static org.kingcobra.bft.internal.storage.log.Entries.wrote;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.log.Frame.FrameKind;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Damage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;

class ReplicaLogTest extends LogScene {
    @Test
    void anEmptyDiskHoldsNoLogAndTakesNoRecordBeforeAnIncarnation() {
        assertEquals(Damage.EMPTY, recover().damage());
        assertThrows(BrokenInvariantError.class, () -> log.append(wrote(1)));
    }

    @Test
    void everyKindOfRecordIsReadAsItWasWritten() {
        List<LogRecord> entries = List.of(wrote(1), accepted(1), stopped(1), led(2), entered(3), decided(1));
        live();
        entries.forEach(this::append);
        RecoveryResult recovered = recover();
        assertEquals(entries, recovered.records());
        assertEquals(Damage.NOTHING, recovered.damage());
        assertEquals(Optional.of(new LoggedIncarnation(FirstBoot.FIRST_INCARNATION, true)), recovered.incarnation());
    }

    @Test
    void aTornRecordAtTheEndIsDroppedAndTheLogContinues() {
        live();
        append(wrote(1), wrote(2));
        String file = last(LogFiles.SEGMENT);
        storage.truncate(file, storage.read(file).size() - 5);
        RecoveryResult recovered = recover();
        assertEquals(Damage.TORN_TAIL, recovered.damage());
        assertEquals(List.of(wrote(1)), recovered.records());
        append(accepted(1));
        assertEquals(List.of(wrote(1), accepted(1)), recover().records());
        assertEquals(Damage.NOTHING, recover().damage());
    }

    @Test
    void preallocatedSpaceIsNoDamage() {
        live();
        append(wrote(1));
        storage.append(last(LogFiles.SEGMENT), ByteString.copyFrom(new byte[100]));
        assertEquals(Damage.NOTHING, recover().damage());
    }

    @Test
    void aRottenRecordThatWasSyncedIsDamage() {
        live();
        int begin = storage.read(last(LogFiles.SEGMENT)).size();
        append(wrote(1), wrote(2));
        sync();
        storage.flipBit(last(LogFiles.SEGMENT), begin + Frame.HEADER_BYTES + 3);
        RecoveryResult recovered = recover();
        assertEquals(Damage.DAMAGED, recovered.damage());
        assertEquals(List.of(), recovered.records());
    }

    /** A power failure may persist any subset of the unsynced sectors. That must not count as the loss of votes. */
    @Test
    void aLaterRecordMayGetToTheDiskBeforeAnEarlierOne() {
        live();
        append(wrote(1));
        sync();
        int begin = storage.read(last(LogFiles.SEGMENT)).size();
        append(wrote(2), wrote(3));
        storage.flipBit(last(LogFiles.SEGMENT), begin + Frame.HEADER_BYTES + 3);
        RecoveryResult recovered = recover();
        assertEquals(Damage.TORN_TAIL, recovered.damage());
        assertEquals(List.of(wrote(1)), recovered.records());
        append(accepted(1));
        assertEquals(List.of(wrote(1), accepted(1)), recover().records());
    }

    @Test
    void aRottenLastRecordThatWasSyncedIsDamageAndNoTornTail() {
        live();
        append(wrote(1));
        syncAll();
        String file = last(LogFiles.SEGMENT);
        storage.flipBit(file, storage.read(file).size() - 1);
        assertEquals(Damage.DAMAGED, recover().damage());
    }

    @Test
    void aSyncedTailThatIsCutOffIsDamage() {
        live();
        int begin = storage.read(last(LogFiles.SEGMENT)).size();
        append(wrote(1));
        syncAll();
        storage.truncate(last(LogFiles.SEGMENT), begin);
        assertEquals(Damage.DAMAGED, recover().damage());
    }

    @Test
    void aLostSegmentIsDamageWhereverItStood() {
        live();
        LongStream.rangeClosed(1, 30).forEach(sequence -> append(wrote(sequence)));
        syncAll();
        List<String> segments = storage.files().stream()
                .filter(file -> file.startsWith(LogFiles.SEGMENT))
                .toList();
        assertTrue(segments.size() > 3, "expected several segments, got " + segments);
        for (String segment : segments) {
            ByteString content = storage.read(segment);
            storage.delete(segment);
            assertEquals(Damage.DAMAGED, recover().damage(), segment);
            storage.append(segment, content);
        }
        assertEquals(Damage.NOTHING, recover().damage());
    }

    @Test
    void aSegmentThatAnotherReplicaWroteIsDamage() {
        live();
        append(wrote(1));
        syncAll();
        LogSettings other = new LogSettings(ByteString.copyFromUtf8("replica 3"), 7, 600);
        assertEquals(Damage.DAMAGED, ReplicaLog.open(storage, other).recovered().damage());
    }

    @Test
    void aSegmentWrittenOverAnotherOneIsDamage() {
        live();
        LongStream.rangeClosed(1, 20).forEach(sequence -> append(wrote(sequence)));
        syncAll();
        String first = LogFiles.name(LogFiles.SEGMENT, 0);
        String second = LogFiles.name(LogFiles.SEGMENT, 1);
        ByteString content = storage.read(first);
        storage.delete(second);
        storage.append(second, content);
        assertEquals(Damage.DAMAGED, recover().damage());
    }

    @Test
    void bytesThatAClientMadeToLookLikeAFrameArePartOfATornTailAndNothingElse() {
        live();
        Frame forged = Frame.of(FrameKind.RECORD, 9, 0, ByteString.copyFromUtf8("forged"));
        storage.append(last(LogFiles.SEGMENT), forged.encode(Frame.OPENING).concat(forged.encode(1)));
        assertEquals(Damage.TORN_TAIL, recover().damage());
    }

    @Test
    void damageStaysUntilANewIncarnationIsOnDisk() {
        live();
        append(wrote(1), stopped(3));
        syncAll();
        storage.truncate(last(LogFiles.SEGMENT), 10);
        assertEquals(Damage.DAMAGED, recover().damage());
        assertEquals(Damage.DAMAGED, recover().damage());
        ByteString nonce = ByteString.copyFromUtf8("second incarnation");
        assertEquals(Outcome.WRITTEN, log.beginIncarnation(nonce, LogMode.DURABLE));
        storage.crash(0);
        assertEquals(Damage.DAMAGED, recover().damage());
        assertEquals(Outcome.WRITTEN, log.beginIncarnation(nonce, LogMode.DURABLE));
        append(wrote(7));
        syncAll();
        RecoveryResult recovered = recover();
        assertEquals(Damage.NOTHING, recovered.damage());
        assertEquals(Optional.of(new LoggedIncarnation(nonce, true)), recovered.incarnation());
        assertEquals(List.of(wrote(7)), recovered.records());
    }

    @Test
    void aFullDiskRefusesARecordUntilSpaceIsFree() {
        live();
        append(wrote(1));
        storage.setFreeBytes(10);
        assertEquals(Outcome.NO_SPACE, log.append(wrote(2)));
        assertEquals(Outcome.NO_SPACE, log.checkpoint(snapshot(1)));
        storage.setFreeBytes(Long.MAX_VALUE);
        append(wrote(2));
        assertEquals(List.of(wrote(1), wrote(2)), recover().records());
        assertEquals(Optional.empty(), recover().snapshot());
    }

    @Test
    void theRemainsOfAFailedWriteHideNoLaterRecord() {
        live();
        append(wrote(1));
        storage.failHalfWay(true);
        assertEquals(Outcome.FAILED, log.append(wrote(2)));
        assertEquals(Outcome.FAILED, log.append(wrote(2)));
        storage.failHalfWay(false);
        append(wrote(2), wrote(3));
        assertEquals(List.of(wrote(1), wrote(2), wrote(3)), recover().records());
        assertEquals(Damage.NOTHING, recover().damage());
    }

    /** After a crash, a reused file still has its old records behind the new ones. */
    @Test
    void oldRecordsOfEqualSizeDoNotReturnFromAReusedFile() {
        live();
        List<LogRecord> written = new ArrayList<>();
        String first = last(LogFiles.SEGMENT);
        int begin = storage.read(first).size();
        while (last(LogFiles.SEGMENT).equals(first)) {
            written.add(wrote(written.size() + 1));
            append(wrote(written.size()));
        }
        syncAll();
        storage.append(last(LogFiles.SEGMENT), storage.read(first).substring(begin));

        RecoveryResult recovered = recover();
        assertEquals(written, recovered.records());
        assertTrue(recovered.damage().isComplete(), recovered.reason());
    }
}
