package org.kingcobra.bft.internal.storage.log;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.kingcobra.bft.internal.storage.log.Entries.accepted;
import static org.kingcobra.bft.internal.storage.log.Entries.decided;
import static org.kingcobra.bft.internal.storage.log.Entries.snapshot;
import static org.kingcobra.bft.internal.storage.log.Entries.wrote;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Damage;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;

/** A replica's log on real files, and damage to those files. */
class FileStorageTest {
    private static final ByteString KILOBYTE = ByteString.copyFrom(new byte[1_024]);
    private static final LogSettings SETTINGS = new LogSettings(Entries.SETTINGS.owner(), 7, 1 << 20);

    @TempDir
    Path above;

    private Path folder;
    private FileStorage storage;
    private ReplicaLog log;

    @BeforeEach
    void open() throws IOException {
        folder = above.resolve("group").resolve("replica-2");
        storage = FileStorage.open(folder);
        log = ReplicaLog.open(storage, SETTINGS).log();
        assertEquals(Outcome.WRITTEN, log.beginIncarnation(FirstBoot.FIRST_INCARNATION, LogMode.DURABLE));
        sync();
    }

    @AfterEach
    void close() {
        storage.close();
    }

    static void sync(FileStorage storage) {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        storage.sync(() -> synced.complete(true), synced::completeExceptionally);
        synced.join();
    }

    private void sync() {
        long position = log.beginSync();
        sync(storage);
        log.synced(position);
    }

    private void append(LogRecord... entries) {
        for (LogRecord entry : entries) {
            assertEquals(Outcome.WRITTEN, log.append(entry));
        }
    }

    private RecoveryResult reopen() throws IOException {
        storage.close();
        storage = FileStorage.open(folder);
        ReplicaLog.Opened opened = ReplicaLog.open(storage, SETTINGS);
        log = opened.log();
        return opened.recovered();
    }

    private Path file(String word) {
        return folder.resolve(
                LogFiles.name(word, LogFiles.numbers(storage, word).last()));
    }

    @Test
    void appendedBytesSurviveReopeningTheFolder() throws IOException {
        append(wrote(1), accepted(1), decided(1));
        sync();
        append(wrote(2)); // Closing writes the data that no sync has covered.
        RecoveryResult recovered = reopen();
        assertEquals(Damage.NOTHING, recovered.damage());
        assertEquals(List.of(wrote(1), accepted(1), decided(1), wrote(2)), recovered.records());
    }

    @Test
    void theLogContinuesOverManyStartsAndCheckpoints() throws IOException {
        for (long sequence = 1; sequence <= 40; sequence++) {
            append(wrote(sequence), decided(sequence));
            sync();
            if (sequence % 10 == 0) {
                assertEquals(Outcome.WRITTEN, log.checkpoint(snapshot(sequence)));
                RecoveryResult recovered = reopen();
                assertTrue(recovered.damage().isComplete(), recovered.reason());
                assertTrue(recovered.records().contains(decided(sequence)));
                assertEquals(sequence, recovered.snapshot().orElseThrow().sequence());
                sync();
                sync();
            }
        }
        assertTrue(
                LogFiles.numbers(storage, LogFiles.SNAPSHOT).size() <= 3,
                () -> storage.files().toString());
    }

    @Test
    void preallocatedZerosAreNoDamage() throws IOException {
        for (long sequence = 1; sequence <= 5; sequence++) {
            append(wrote(sequence));
            sync();
        }
        sync();
        Path segment = file(LogFiles.SEGMENT);
        long allocated = Files.size(segment);
        assertTrue(allocated > storage.read(segment.getFileName().toString()).size(), "expected zeros ahead");
        byte[] asAfterACrash = Files.readAllBytes(segment);
        storage.close();
        assertTrue(Files.size(segment) < allocated, "expected closing to cut the zeros off");
        Files.write(segment, asAfterACrash);
        RecoveryResult recovered = reopen();
        assertEquals(Damage.NOTHING, recovered.damage());
        assertEquals(5, recovered.records().size());
    }

    @Test
    void aTornTailThatWasNeverSyncedIsCut() throws IOException {
        append(wrote(1));
        sync();
        append(wrote(2));
        storage.close();
        truncate(file(LogFiles.SEGMENT), 5);
        RecoveryResult recovered = reopen();
        assertEquals(Damage.TORN_TAIL, recovered.damage());
        assertEquals(List.of(wrote(1)), recovered.records());
    }

    @Test
    void aSyncedEndThatIsCutOffIsDamage() throws IOException {
        append(wrote(1), wrote(2));
        sync();
        storage.close();
        truncate(file(LogFiles.SEGMENT), 5);
        assertEquals(Damage.DAMAGED, reopen().damage());
    }

    private static void truncate(Path file, int lost) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(bytes.length() - lost);
        }
    }

    @Test
    void aMissingFileIsDamage() throws IOException {
        append(wrote(1));
        sync();
        storage.close();
        Files.delete(file(LogFiles.SEGMENT));
        assertEquals(Damage.DAMAGED, reopen().damage());
    }

    @Test
    void aLargeFileIsFreedInStepsAfterItsNameIsDurablyDeleted() throws IOException {
        Path other = above.resolve("other");
        try (ReplicaFolder files = ReplicaFolder.open(other)) {
            ReplicaFolder.GrowingFile pages = files.file("pages-1");
            files.write(pages, ByteString.copyFrom(new byte[4 << 20]), false);
            files.delete(pages);
            assertFalse(Files.exists(other.resolve("pages-1")));
            assertFalse(files.canFree());

            files.sync();
            files.freeSome();
            assertEquals(3 << 20, Files.size(other.resolve("spare-0")));

            files.write(files.file("pages-2"), ByteString.copyFrom(new byte[2 << 20]), false);
            files.sync();
            files.freeSome();
            assertFalse(Files.exists(other.resolve("spare-0")), "freeing keeps up with writing");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewSegmentReusesAnOldFileUnlessAnErasureCameBetween(boolean erases) throws IOException {
        ByteString old = ByteString.copyFromUtf8("secret".repeat(200_000));
        storage.append("log-deleted-before", old);
        storage.append("log-deleted-after", old);
        storage.delete("log-deleted-before");
        if (erases) {
            storage.reuseNoPresentFile();
        }
        storage.delete("log-deleted-after");

        for (String next : List.of("log-first", "log-second")) {
            storage.append(next, KILOBYTE);
            sync(storage);
            assertEquals(!erases, Files.readString(folder.resolve(next)).contains("secret"), next);
        }
    }

    @Test
    void anIdleStorageFreesItsLargeFiles() {
        storage.append("pages-1", ByteString.copyFrom(new byte[8 << 20]));
        storage.delete("pages-1");
        sync(storage);

        await().until(() -> Files.notExists(folder.resolve("spare-0")));
    }

    @Test
    void aFolderHasOneReplicaAtATime() {
        IOException refused = assertThrows(IOException.class, () -> FileStorage.open(folder));
        assertTrue(String.valueOf(refused.getMessage()).contains(folder.toString()), refused.getMessage());
    }

    @Test
    void aFullDiskRefusesAtOnceAndAcceptsWritesAfterADeletion() throws IOException {
        try (FileStorage small = FileStorage.open(above.resolve("small"), 10 * 1_024)) {
            for (int i = 0; i < 10; i++) {
                assertEquals(Outcome.WRITTEN, small.append("file-" + i, KILOBYTE));
            }
            assertEquals(Outcome.NO_SPACE, small.append("file-10", KILOBYTE));
            assertEquals(10, small.files().size());
            sync(small);
            assertEquals(Outcome.NO_SPACE, small.append("file-1", KILOBYTE));
            small.delete("file-0");
            assertEquals(Outcome.WRITTEN, small.append("file-1", KILOBYTE));
            assertEquals(2 * KILOBYTE.size(), small.read("file-1").size());
        }
    }

    @Test
    void nothingIsWrittenAfterTheDeviceHasFailed() throws IOException {
        Path full = Path.of("/dev/full"); // a device that refuses every write
        assumeTrue(Files.exists(full), "there is no " + full);
        Files.createSymbolicLink(folder.resolve("broken"), full);
        assertEquals(Outcome.WRITTEN, storage.append("broken", KILOBYTE));
        CompletionException failed = assertThrows(CompletionException.class, () -> sync(storage));
        assertTrue(failed.getCause() instanceof IOException, failed::toString);
        assertEquals(Outcome.FAILED, storage.append("whole", KILOBYTE));
        assertThrows(CompletionException.class, () -> sync(storage));
        storage.close();
        try (FileStorage again = FileStorage.open(folder)) {
            assertEquals(Set.of(), Set.copyOf(again.files().tailSet("whole")));
        }
    }

    @Test
    void aPageOfAnOpenSnapshotKeepsItsBytesWhenACompactionMovesIt() {
        ByteString content = ByteString.copyFromUtf8("kept".repeat(100));
        Page obsolete = log.pages().put(Page.of(ByteString.copyFrom(new byte[50_000])));
        Page kept = log.pages().put(Page.of(content));
        kept.readOnDemand();
        log.keepPages(List.of(kept)::forEach);
        Path first = file(LogFiles.PAGES);

        for (long sequence = 10; sequence <= 50; sequence += 10) {
            StateImage state =
                    new StateImage(ByteString.EMPTY, sequence == 10 ? List.of(obsolete, kept) : List.of(kept));
            assertEquals(
                    Outcome.WRITTEN,
                    log.checkpoint(
                            new RecoveryResult.Snapshot(snapshot(sequence).checkpoint(), state)));
            while (log.wantsSync()) {
                sync();
            }
            assertEquals(content, kept.bytes());
        }
        assertFalse(Files.exists(first), "expected a compaction");
    }

    @Test
    void aRetiredFileIsReadableButHiddenAndEndsWithTheProcess() throws IOException {
        String file = LogFiles.name(LogFiles.SEGMENT, 99);
        storage.append(file, ByteString.copyFromUtf8("old batches"));
        sync(storage);
        storage.retire(file);
        assertEquals(ByteString.copyFromUtf8("batches"), ByteString.copyFrom(storage.read(file, 4, 7)));
        assertFalse(storage.files().contains(file));
        storage.delete(file);
        storage.append(file, ByteString.copyFromUtf8("new batches"));
        storage.retire(file);
        sync(storage);
        assertEquals(ByteString.copyFromUtf8("new"), ByteString.copyFrom(storage.read(file, 0, 3)));
        Path kept = folder.resolve(ReplicaFolder.RETIRED + file);
        storage.close();
        assertFalse(Files.exists(kept));
        Files.writeString(kept, "left by a crash");
        storage = FileStorage.open(folder);
        assertFalse(Files.exists(kept));
    }
}
