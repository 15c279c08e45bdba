package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.testing.TestStorage;

/** The ring keeps a replica's newest votes after the log has dropped them, within its bound. */
class VoteRingTest {
    private static final VoteRing.Capacity RING = new VoteRing.Capacity(3, 4_096, 1_024);
    private static final LogSettings SETTINGS = new LogSettings(Entries.SETTINGS.owner(), 7, 1 << 20, RING);
    private static final int INTERVAL = 4;

    private final TestStorage storage = new TestStorage();
    private ReplicaLog log = begin(storage);
    private long last;

    private static ReplicaLog begin(Storage storage) {
        ReplicaLog log = ReplicaLog.open(storage, SETTINGS).log();
        log.beginIncarnation(ByteString.EMPTY, LogMode.DURABLE);
        return log;
    }

    private void order(int batches) {
        for (int batch = 0; batch < batches; batch++) {
            last++;
            log.append(Entries.wrote(last));
            log.append(Entries.accepted(last));
            log.append(Entries.decided(last));
            if (last % INTERVAL == 0) {
                log.checkpoint(Entries.snapshot(last));
            }
            log.synced(log.beginSync());
        }
    }

    private List<LogRecord> records() {
        List<LogRecord> records = new ArrayList<>();
        VoteReader.read(storage, (owner, entry) -> {
            assertEquals(SETTINGS.owner(), owner);
            records.add(entry);
        });
        return records;
    }

    private SortedSet<Long> decided() {
        return new TreeSet<>(records().stream()
                .filter(LogRecord.Decided.class::isInstance)
                .map(LogSalvage::sequenceOf)
                .toList());
    }

    private static SortedSet<Long> range(long first, long last) {
        return new TreeSet<>(LongStream.rangeClosed(first, last).boxed().toList());
    }

    private ByteString ring() {
        return ByteString.copyFrom(storage.files().stream()
                .filter(file -> file.startsWith(LogFiles.VOTES))
                .map(storage::read)
                .toList());
    }

    @Test
    void locksDecisionsAndSyncsOutliveTheLogWithoutTheirBatches() {
        LogRecord sync = new LogRecord.Entered(new Message.Sync(Entries.vote(SignedKind.SYNC, 1, 0), List.of()));
        log.append(sync);
        order(22);
        List<LogRecord> logged = ReplicaLog.inspect(storage, SETTINGS.owner()).records();
        assertFalse(logged.contains(Entries.accepted(1)) || logged.contains(sync));
        assertTrue(logged.contains(Entries.entered(1)), "the promise is carried on without its SYNC");
        assertTrue(records().containsAll(List.of(sync, Entries.accepted(1))));
        assertEquals(range(1, 22), decided());
        assertFalse(ring().toStringUtf8().contains("operation"));
    }

    @Test
    void aBatchAloneWritesNothingToTheRing() {
        order(1);
        assertEquals(ByteString.EMPTY, ring());
        assertEquals(range(1, 1), decided());
    }

    @Test
    void theRingOverwritesItsOldestVotes() {
        for (int batch = 0; batch < 200; batch++) {
            order(1);
            assertTrue(ring().size() <= RING.files() * RING.fileBytes());
        }
        assertTrue(decided().first() > 1 && ring().size() > (RING.files() - 2) * RING.fileBytes());
        assertEquals(range(decided().first(), 200), decided());
    }

    @Test
    void restartsLoseNoVoteAndWriteNoneTwice() {
        TestStorage other = new TestStorage();
        for (int batch = 0; batch < 24; batch++) {
            order(1);
            log = ReplicaLog.open(storage, SETTINGS).log();
            log.synced(log.beginSync());
        }
        other.append(LogFiles.name(LogFiles.VOTES, 0), ring());
        List<Long> written = new ArrayList<>();
        VoteReader.read(other, (owner, entry) -> written.add(LogSalvage.sequenceOf(entry)));
        assertEquals(LongStream.range(2, 50).map(twice -> twice / 2).boxed().toList(), written);
    }

    @Test
    void theFirstAndTheNewestDivergenceKeepTheirRingsUntilTheNoteIsDeleted() {
        order(10);
        String first = log.keepVotes(8).orElseThrow();
        for (int divergence = 0; divergence < 3; divergence++) {
            order(100);
            assertTrue(log.keepVotes(last).isPresent());
        }
        order(200);
        assertTrue(decided().containsAll(range(1, 10)) && decided().containsAll(range(300, 310)));
        assertFalse(decided().contains(110L) || decided().contains(400L));
        assertTrue(ring().size() <= (1 + VoteRing.KEPT_RINGS) * RING.files() * RING.fileBytes());
        storage.delete(first);
        log = ReplicaLog.open(storage, SETTINGS).log();
        assertFalse(decided().contains(1L));
    }

    @Test
    void aFullDiskCostsTheOldestVotesButNotThoseOfADivergence() {
        order(10);
        log.keepVotes(8);
        order(60);
        assertFalse(log.hasDroppedVotes());
        int before = ring().size();
        storage.setFreeBytes(0);
        for (int attempt = 0; attempt < 10; attempt++) {
            assertEquals(Storage.Outcome.NO_SPACE, log.append(Entries.wrote(last + 1)));
            log.synced(log.beginSync());
        }
        assertTrue(log.hasDroppedVotes() && ring().size() < before / 2);
        assertTrue(decided().containsAll(range(1, 10)));
    }

    @Test
    void theReaderContinuesAfterDamageAndAfterForgedHeadersThatEachClaimTheWholeFile() {
        order(12);
        ByteBuffer headers = ByteBuffer.allocate(4 << 20);
        while (headers.remaining() >= Frame.HEADER_BYTES) {
            headers.putLong(Frame.OPENING).put((byte) 2).putInt(headers.remaining() / 2);
        }
        TestStorage damaged = new TestStorage();
        damaged.append(LogFiles.name(LogFiles.VOTES, 0), ByteString.copyFrom(headers.array()));
        damaged.append(
                LogFiles.name(LogFiles.VOTES, 1), ring().substring(0, 200).concat(ring().substring(201)));
        List<LogRecord> found = new ArrayList<>();
        assertEquals(
                2, VoteReader.read(damaged, (owner, entry) -> found.add(entry)).size());
        assertEquals(23, found.size());
    }

    @Test
    void theRingStaysInTheFolderWhenTheLogIsQuarantined(@TempDir Path folder) throws IOException {
        try (FileStorage files = FileStorage.open(folder)) {
            log = begin(files);
            order(8);
            Optional<String> note = log.keepVotes(8);
            assertEquals(Storage.Outcome.WRITTEN, files.quarantineFiles("a test says so", 8));
            assertEquals(List.of(note.orElseThrow(), LogFiles.name(LogFiles.VOTES, 0)), List.copyOf(files.files()));
            assertTrue(files.files().stream().allMatch(file -> Files.exists(folder.resolve(file))));
            log = begin(files);
            order(8);
        }
        List<LogRecord> found = new ArrayList<>();
        assertEquals(List.of(), VoteReader.read(new ReadOnlyStorage(folder), (owner, entry) -> found.add(entry)));
        assertTrue(found.containsAll(List.of(Entries.accepted(1), Entries.accepted(9))));
    }
}
