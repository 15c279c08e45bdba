package org.kingcobra.bft.internal.replica;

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
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.Recovered;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.internal.log.TestStorage;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.StateImage;

/** Every way of starting: a group of one, which is its own quorum, and what is made of its disk. */
class BootTest {
    private static final String SNAPSHOT = "snapshot-";
    private static final String SEGMENT = "log-";

    private final Bench bench = new Bench(1);
    private final Bench.Seat replicaId = bench.replicaId(0);

    private void run(int operations) {
        replicaId.start(Durability.DURABLE);
        bench.ask(operations);
        bench.pass(100_000);
    }

    private Boot startAgain() {
        return startAgain(Durability.DURABLE);
    }

    private Boot startAgain(Durability durability) {
        return replicaId.read(durability).orElseThrow();
    }

    private List<String> files(String word) {
        return replicaId.disk.files().stream()
                .filter(file -> file.startsWith(word))
                .toList();
    }

    private String newest(String word) {
        return files(word).get(files(word).size() - 1);
    }

    private void rot(String file) {
        replicaId.disk.flipBit(file, replicaId.disk.read(file).size() / 2);
    }

    private void assertAmnesiac(Boot start) {
        assertEquals(replicaId.nonce(), start.incarnation().nonce());
        assertEquals(0, start.host().sequence());
        assertEquals(List.of(), start.incarnation().records());
        assertEquals(Optional.empty(), start.snapshot());
    }

    @Test
    void aReplicaThatWasNeverStartedIsInItsFirstIncarnation() {
        Boot start = startAgain();
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        assertTrue(start.log().isPresent());
        assertEquals(0, start.host().sequence());
    }

    /** Its set-up is on disk, so no message has left, and what was never synced of a log says nothing. */
    @Test
    void aReplicaThatLosesItsPowerAgainAndAgainInItsFirstStartIsInItsFirstIncarnationStill() {
        for (int percent = 0; percent <= 100; percent += 10) {
            startAgain();
            startAgain();
            replicaId.disk.crash(percent);
            assertEquals(Digest.ZERO, startAgain().incarnation().nonce(), percent + " % of each file is there");
        }
    }

    @Test
    void inMemoryModeThereIsNoLog() {
        assertEquals(Optional.empty(), startAgain(Durability.MEMORY).log());
    }

    @Test
    void aReplicaGoesOnWhereItWasWhateverWasNotSynced() {
        run(11);
        Digest head = replicaId.chainHead();
        for (int percent = 0; percent <= 100; percent += 25) {
            replicaId.crash(percent);
            Boot start = startAgain();
            assertEquals(Digest.ZERO, start.incarnation().nonce());
            assertEquals(8, start.host().sequence(), "the newest checkpoint");
            assertTrue(start.snapshot().isPresent());
            replicaId.start(Durability.DURABLE);
            bench.pass(100_000);
            assertEquals(head, replicaId.chainHead());
        }
    }

    @Test
    void aReplicaThatLedBeforeLeadsInTheNextRegencyAndAnswersGoOn() {
        run(5);
        for (int restart = 1; restart < 4; restart++) {
            replicaId.crash(0);
            run(3);
            assertEquals(5 + 3 * restart, replicaId.sequence());
        }
    }

    @Test
    void whereTheNewestSnapshotIsLostTheOneThatTheLogWasCutForWillDo() {
        run(19);
        Digest head = replicaId.chainHead();
        rot(newest(SNAPSHOT));
        Boot start = startAgain();
        assertEquals(12, start.host().sequence());
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        replicaId.start(Durability.DURABLE);
        bench.pass(100_000);
        assertEquals(head, replicaId.chainHead());
    }

    /** The log is cut for the second checkpoint as soon as the third is written, not only when that is on disk. */
    @Test
    void whoHasOnlyAStateOlderThanItsLogHasForgottenVotes() {
        run(4);
        ByteString first = replicaId.disk.read(newest(SNAPSHOT));
        String firstFile = newest(SNAPSHOT);
        bench.ask(15);
        files(SNAPSHOT).forEach(this::rot);
        if (!replicaId.disk.files().contains(firstFile)) {
            replicaId.disk.append(firstFile, first);
        }
        assertAmnesiac(startAgain());
    }

    @Test
    void withoutAnySnapshotALogThatWasCutIsWorthNothing() {
        run(19);
        files(SNAPSHOT).forEach(replicaId.disk::delete);
        assertAmnesiac(startAgain());
    }

    @Test
    void withoutAnySnapshotALogThatWasNeverCutIsWorthAll() {
        run(7);
        Digest head = replicaId.chainHead();
        files(SNAPSHOT).forEach(replicaId.disk::delete);
        assertEquals(0, startAgain().host().sequence());
        replicaId.start(Durability.DURABLE);
        bench.pass(100_000);
        assertEquals(head, replicaId.chainHead());
    }

    @Test
    void aLogThatIsDamagedIsWorthNothing() {
        run(7);
        rot(newest(SEGMENT));
        assertAmnesiac(startAgain());
    }

    @Test
    void aLostDirectoryIsAmnesia() {
        run(7);
        replicaId.disk.files().forEach(replicaId.disk::delete);
        assertAmnesiac(startAgain());
    }

    @Test
    void whoDidNotWaitForItsDiskHasForgottenVotesInWhateverModeItStarts() {
        for (Durability before : List.of(Durability.ASYNC, Durability.MEMORY)) {
            for (Durability after : Durability.values()) {
                replicaId.disk.files().forEach(replicaId.disk::delete);
                FirstBoot.init(replicaId.disk);
                replicaId.start(before);
                bench.pass(100_000);
                replicaId.crash(100);
                assertAmnesiac(startAgain(after));
            }
        }
    }

    @Test
    void aLaterIncarnationIsGoneOnWithAsWell() {
        run(3);
        replicaId.disk.files().forEach(replicaId.disk::delete);
        replicaId.start(Durability.DURABLE);
        Digest nonce = replicaId.nonce();
        assertTrue(replicaId.node().isLaterIncarnation());
        assertFalse(replicaId.node().takesPart());
        bench.pass(100_000);
        replicaId.crash(0);
        assertEquals(nonce, startAgain().incarnation().nonce());
        assertEquals(nonce, startAgain().incarnation().nonce());
    }

    @Test
    void aFullDiskRefusesTheFirstStartAndThatOfAnAmnesiacUntilThereIsRoom() {
        replicaId.disk.hasRoomFor(10);
        assertEquals(Optional.empty(), replicaId.read(Durability.DURABLE));
        replicaId.disk.hasRoomFor(Long.MAX_VALUE);
        run(3);
        files(SEGMENT).forEach(replicaId.disk::delete);
        replicaId.disk.hasRoomFor(10);
        assertEquals(Optional.empty(), replicaId.read(Durability.DURABLE));
        assertEquals(Optional.empty(), replicaId.read(Durability.ASYNC));
        assertTrue(replicaId.read(Durability.MEMORY).isPresent(), "nothing is written");
        replicaId.disk.hasRoomFor(Long.MAX_VALUE);
        assertAmnesiac(startAgain());
    }

    /** Who was given a state that its disk has lost since: its first votes are far from the beginning, and all there. */
    @Test
    void aLogWhoseFirstVoteIsLateIsWhole() {
        Vote write =
                bench.membership().sign(0, bench.replica(0), SignedKind.WRITE, new Slot(0, 0, 7), Batch.EMPTY.digest());
        LogRecord late = new LogRecord.Wrote(write, Batch.EMPTY);
        begun().append(late);
        Boot start = startAgain();
        assertEquals(Digest.ZERO, start.incarnation().nonce());
        assertEquals(List.of(late), start.incarnation().records());
    }

    private ReplicaLog begun() {
        replicaId.disk.delete("first-boot");
        ReplicaLog log = ReplicaLog.open(replicaId.disk, replicaId.log()).log();
        assertEquals(Storage.Outcome.WRITTEN, log.beginIncarnation(FirstBoot.FIRST_INCARNATION, Durability.DURABLE));
        return log;
    }

    private Certificate signed(long sequence, Digest state) {
        return Certificate.of(List.of(
                bench.membership().sign(0, bench.replica(0), SignedKind.CHECKPOINT, new Slot(0, 0, sequence), state)));
    }

    @Test
    void aStateThatNobodySignedOrCanReadIsNone() {
        run(4);
        Recovered.Snapshot genuine = ReplicaLog.open(replicaId.disk, replicaId.log())
                .recovered()
                .snapshot()
                .orElseThrow();
        Digest digest = genuine.checkpoint().digest();
        Certificate unsigned =
                new Certificate(SignedKind.CHECKPOINT, genuine.checkpoint().slot(), digest, new TreeMap<>());
        List<Recovered.Snapshot> false1 = List.of(
                new Recovered.Snapshot(unsigned, genuine.state()),
                new Recovered.Snapshot(signed(4, Digest.ZERO), genuine.state()),
                new Recovered.Snapshot(signed(8, digest), genuine.state()),
                new Recovered.Snapshot(
                        signed(4, digest), new StateImage(ByteString.copyFromUtf8("no state"), List.of())),
                new Recovered.Snapshot(signed(4, digest), new StateImage(ByteString.EMPTY, List.of())));
        for (Recovered.Snapshot snapshot : false1) {
            replicaId.disk.files().forEach(replicaId.disk::delete);
            begun().checkpoint(snapshot);
            Boot start = startAgain();
            assertEquals(0, start.host().sequence());
            assertEquals(Optional.empty(), start.snapshot());
            assertEquals(Digest.ZERO, start.incarnation().nonce(), "its log was not cut for it");
        }
        replicaId.disk.files().forEach(replicaId.disk::delete);
        begun().checkpoint(genuine);
        assertEquals(4, startAgain().host().sequence());
    }

    @Test
    void aDamagedLogIsSetAsideWholeUntilACheckpointCoversIt() {
        run(11);
        rot(newest(SEGMENT));
        Map<String, ByteString> before = Maps.toMap(replicaId.disk.files(), replicaId.disk::read);

        Boot start = startAgain();

        assertAmnesiac(start);
        assertEquals(List.of(before), Lists.transform(replicaId.disk.setAside, TestStorage.SetAside::files));
        assertEquals(11, replicaId.disk.setAside.get(0).lastSequence());
        assertTrue(start.repairs().get(0).contains("set-aside"), start.repairs()::toString);
    }

    @Test
    void theFilesOfAnotherOwnerAreSetAsideForGood() {
        run(11);
        Set<String> before = replicaId.disk.files();
        ReplicaLog.LogSettings other = new ReplicaLog.LogSettings(ByteString.copyFromUtf8("another"), 7, 1 << 20);

        assertAmnesiac(Boot.from(replicaId.disk, other, Durability.DURABLE, replicaId.parts(), replicaId.nonce())
                .orElseThrow());

        assertEquals(before, replicaId.disk.setAside.get(0).files().keySet());
        assertEquals(Long.MAX_VALUE, replicaId.disk.setAside.get(0).lastSequence());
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
        assertEquals(List.of(), replicaId.disk.setAside);
    }

    @Test
    void aFirstBootTokenBesideALostLogDoesNotSurviveTheAmnesia() {
        run(3);
        files(SEGMENT).forEach(replicaId.disk::delete);
        FirstBoot.init(replicaId.disk);

        assertAmnesiac(startAgain());
        assertNotEquals(Digest.ZERO, startAgain().incarnation().nonce());
    }
}
