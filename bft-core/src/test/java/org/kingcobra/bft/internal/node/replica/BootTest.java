package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.LogMode;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.testing.TestStorage;

/** Every kind of start, in a group of one replica with intact, damaged and lost files. */
class BootTest {
    private static final String SNAPSHOT = "snapshot-";
    private static final String SEGMENT = "log-";

    private final InMemoryGroup group = new InMemoryGroup(1);
    private final InMemoryGroup.Node replica = group.replica(0);

    private void run(int operations) {
        replica.start(Durability.DURABLE);
        group.ask(operations);
        group.pass(100_000);
    }

    private Boot startAgain() {
        return startAgain(Durability.DURABLE);
    }

    private Boot startAgain(Durability durability) {
        return replica.read(durability).orElseThrow();
    }

    private List<String> files(String word) {
        return replica.disk.files().stream()
                .filter(file -> file.startsWith(word))
                .toList();
    }

    private String newest(String word) {
        return files(word).get(files(word).size() - 1);
    }

    private void rot(String file) {
        replica.disk.flipBit(file, replica.disk.read(file).size() / 2);
    }

    private void assertAmnesiac(Boot start) {
        assertEquals(replica.nonce(), start.incarnation().nonce());
        assertEquals(0, start.executor().state().sequence());
        assertEquals(List.of(), start.incarnation().records());
        assertEquals(Optional.empty(), start.snapshot());
    }

    @Test
    void aReplicaThatWasNeverStartedIsInItsFirstIncarnation() {
        Boot start = startAgain();
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        assertTrue(start.log().isPresent());
        assertEquals(0, start.executor().state().sequence());
    }

    /** The first start is not complete on disk, so no message has left. The unsynced part of the log is irrelevant. */
    @Test
    void repeatedPowerLossDuringTheFirstStartKeepsTheFirstIncarnation() {
        for (int percent = 0; percent <= 100; percent += 10) {
            startAgain();
            startAgain();
            replica.disk.crash(percent);
            assertEquals(Digest.ZERO, startAgain().incarnation().nonce(), percent + " % of each file is there");
        }
    }

    /** An old copy of a folder can hold the token, and a peer shows a vote before the first start has removed it. */
    @ParameterizedTest
    @EnumSource(Durability.class)
    void anAmnesiacNeverReturnsToItsFirstIncarnation(Durability durability) {
        startAgain(durability);
        Boot.Amnesia amnesia = new Boot.Amnesia(replica.nonce(), "its files lack its vote");
        Boot start = Boot.amnesiac(replica.disk, replica.log(), durability, replica.config(), amnesia)
                .orElseThrow();
        assertTrue(start.barrier().isStarting(), "no message may leave before a sync");
        replica.disk.sync();
        replica.disk.crash(0);

        assertNotEquals(Digest.ZERO, startAgain(durability).incarnation().nonce());
    }

    @Test
    void inMemoryModeThereIsNoLog() {
        assertEquals(Optional.empty(), startAgain(Durability.MEMORY).log());
    }

    @Test
    void aReplicaResumesAfterLosingAnyUnsyncedBytes() {
        run(11);
        Digest head = replica.chainHead();
        for (int percent = 0; percent <= 100; percent += 25) {
            replica.crash(percent);
            Boot start = startAgain();
            assertEquals(Digest.ZERO, start.incarnation().nonce());
            assertEquals(8, start.executor().state().sequence(), "the newest checkpoint");
            assertTrue(start.snapshot().isPresent());
            replica.start(Durability.DURABLE);
            group.pass(100_000);
            assertEquals(head, replica.chainHead());
        }
    }

    @Test
    void aRestartedLeaderLeadsTheNextRegencyAndKeepsAnswering() {
        run(5);
        for (int restart = 1; restart < 4; restart++) {
            replica.crash(0);
            run(3);
            assertEquals(5 + 3 * restart, replica.sequence());
        }
    }

    @Test
    void theSnapshotThatTheLogWasCutForReplacesALostNewerOne() {
        run(19);
        Digest head = replica.chainHead();
        rot(newest(SNAPSHOT));
        Boot start = startAgain();
        assertEquals(12, start.executor().state().sequence());
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        replica.start(Durability.DURABLE);
        group.pass(100_000);
        assertEquals(head, replica.chainHead());
    }

    /** The log is cut for the second checkpoint as soon as the third is written, not only when that is on disk. */
    @Test
    void aSnapshotOlderThanTheLogsCutMeansAmnesia() {
        run(4);
        ByteString first = replica.disk.read(newest(SNAPSHOT));
        String firstFile = newest(SNAPSHOT);
        group.ask(15);
        files(SNAPSHOT).forEach(this::rot);
        if (!replica.disk.files().contains(firstFile)) {
            replica.disk.append(firstFile, first);
        }
        assertAmnesiac(startAgain());
    }

    @Test
    void aCutLogWithoutASnapshotMeansAmnesia() {
        run(19);
        files(SNAPSHOT).forEach(replica.disk::delete);
        assertAmnesiac(startAgain());
    }

    @Test
    void anUncutLogNeedsNoSnapshot() {
        run(7);
        Digest head = replica.chainHead();
        files(SNAPSHOT).forEach(replica.disk::delete);
        assertEquals(0, startAgain().executor().state().sequence());
        replica.start(Durability.DURABLE);
        group.pass(100_000);
        assertEquals(head, replica.chainHead());
    }

    @Test
    void aDamagedLogMeansAmnesia() {
        run(7);
        rot(newest(SEGMENT));
        assertAmnesiac(startAgain());
    }

    @Test
    void aLostDirectoryIsAmnesia() {
        run(7);
        replica.disk.files().forEach(replica.disk::delete);
        assertAmnesiac(startAgain());
    }

    @Test
    void aCrashInAsyncModeMeansAmnesiaInAnyLaterMode() {
        for (Durability before : List.of(Durability.ASYNC, Durability.MEMORY)) {
            for (Durability after : Durability.values()) {
                replica.disk.files().forEach(replica.disk::delete);
                FirstBoot.init(replica.disk);
                replica.start(before);
                group.pass(100_000);
                replica.crash(100);
                assertAmnesiac(startAgain(after));
            }
        }
    }

    @Test
    void aLaterIncarnationIsResumedToo() {
        run(3);
        replica.disk.files().forEach(replica.disk::delete);
        replica.start(Durability.DURABLE);
        Digest nonce = replica.nonce();
        assertTrue(replica.node().isLaterIncarnation());
        assertFalse(replica.node().takesPart());
        group.pass(100_000);
        replica.crash(0);
        assertEquals(nonce, startAgain().incarnation().nonce());
        assertEquals(nonce, startAgain().incarnation().nonce());
    }

    @Test
    void aFullDiskDelaysAFirstStartAndAnAmnesiacStart() {
        replica.disk.setFreeBytes(10);
        assertEquals(Optional.empty(), replica.read(Durability.DURABLE));
        replica.disk.setFreeBytes(Long.MAX_VALUE);
        run(3);
        files(SEGMENT).forEach(replica.disk::delete);
        replica.disk.setFreeBytes(10);
        assertEquals(Optional.empty(), replica.read(Durability.DURABLE));
        assertEquals(Optional.empty(), replica.read(Durability.ASYNC));
        assertTrue(replica.read(Durability.MEMORY).isPresent(), "nothing is written");
        replica.disk.setFreeBytes(Long.MAX_VALUE);
        assertAmnesiac(startAgain());
    }

    /**
     * The replica fetched a state that its disk has since lost. Its first votes are at late sequences, and none is
     * missing.
     */
    @Test
    void aLogThatBeginsAtALateSequenceIsComplete() {
        Vote write = group.membership()
                .sign(0, group.identity(0), SignedKind.WRITE, new Slot(0, 0, 7), Batch.EMPTY.digest());
        LogRecord late = new LogRecord.Wrote(write, Batch.EMPTY);
        begun().append(late);
        Boot start = startAgain();
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        assertEquals(List.of(late), start.incarnation().records());
    }

    private ReplicaLog begun() {
        replica.disk.delete("first-boot");
        ReplicaLog log = ReplicaLog.open(replica.disk, replica.log()).log();
        assertEquals(Storage.Outcome.WRITTEN, log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE));
        return log;
    }

    private Certificate signed(long sequence, Digest state) {
        return Certificate.of(List.of(
                group.membership().sign(0, group.identity(0), SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state)));
    }

    @Test
    void anUnsignedOrUnreadableSnapshotIsNotUsed() {
        run(4);
        RecoveryResult.Snapshot genuine = ReplicaLog.open(replica.disk, replica.log())
                .recovered()
                .snapshot()
                .map(found -> new RecoveryResult.Snapshot(
                        found.checkpoint(), found.state().copy()))
                .orElseThrow();
        Digest digest = genuine.checkpoint().digest();
        Certificate unsigned =
                new Certificate(SignedKind.CHECKPOINT, genuine.checkpoint().slot(), digest, new TreeMap<>());
        List<RecoveryResult.Snapshot> false1 = List.of(
                new RecoveryResult.Snapshot(unsigned, genuine.state()),
                new RecoveryResult.Snapshot(signed(4, Digest.ZERO), genuine.state()),
                new RecoveryResult.Snapshot(signed(8, digest), genuine.state()),
                new RecoveryResult.Snapshot(
                        signed(4, digest), new StateImage(ByteString.copyFromUtf8("no state"), List.of())),
                new RecoveryResult.Snapshot(signed(4, digest), new StateImage(ByteString.EMPTY, List.of())));
        for (RecoveryResult.Snapshot snapshot : false1) {
            replica.disk.files().forEach(replica.disk::delete);
            begun().checkpoint(snapshot);
            Boot start = startAgain();
            assertEquals(0, start.executor().state().sequence());
            assertEquals(Optional.empty(), start.snapshot());
            assertEquals(Digest.ZERO, start.incarnation().nonce(), "its log was not cut for it");
        }
        replica.disk.files().forEach(replica.disk::delete);
        begun().checkpoint(genuine);
        assertEquals(4, startAgain().executor().state().sequence());
    }

    @Test
    void aDamagedLogIsQuarantinedWholeUntilACheckpointCoversIt() {
        run(11);
        rot(newest(SEGMENT));
        Map<String, ByteString> before = Maps.toMap(replica.disk.files(), replica.disk::read);

        Boot start = startAgain();

        assertAmnesiac(start);
        assertEquals(List.of(before), Lists.transform(replica.disk.quarantined, TestStorage.QuarantinedFiles::files));
        assertEquals(11, replica.disk.quarantined.get(0).lastSequence());
        assertTrue(start.repairs().get(0).contains("quarantine"), start.repairs()::toString);
    }

    @Test
    void theFilesOfAnotherOwnerAreQuarantinedPermanently() {
        run(11);
        Set<String> before = replica.disk.files();
        ReplicaLog.LogSettings other = new ReplicaLog.LogSettings(ByteString.copyFromUtf8("another"), 7, 1 << 20);

        assertAmnesiac(Boot.from(replica.disk, other, Durability.DURABLE, replica.config(), replica.nonce())
                .orElseThrow());

        assertEquals(before, replica.disk.quarantined.get(0).files().keySet());
        assertEquals(Long.MAX_VALUE, replica.disk.quarantined.get(0).lastSequence());
    }

    @Test
    void aDamagedSnapshotThatTheLogReplacesIsReported() {
        run(19);
        String damaged = newest(SNAPSHOT);
        rot(damaged);

        assertEquals(
                1,
                startAgain().repairs().stream()
                        .filter(repair -> repair.contains(damaged))
                        .count());
        assertEquals(List.of(), replica.disk.quarantined);
    }

    @Test
    void aFirstBootTokenBesideALostLogDoesNotSurviveTheAmnesia() {
        run(3);
        files(SEGMENT).forEach(replica.disk::delete);
        FirstBoot.init(replica.disk);

        assertAmnesiac(startAgain());
        assertNotEquals(Digest.ZERO, startAgain().incarnation().nonce());
    }
}
