package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.LostPageGuard;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.store.Compaction;
import org.kingcobra.bft.internal.storage.store.RunMap;
import org.kingcobra.bft.internal.storage.store.SortKey;
import org.kingcobra.bft.model.MalformedStateException;

/** The pages of a map that starts, installs and checkpoints read, and their handling of damage. */
class LargeMapTest extends LogScene {
    private static final int ENTRIES = 1_000;
    private static final int MAP_BYTES = ENTRIES * 1_000;

    private Journal journal = new Journal();
    private RunMap map = new RunMap("test", journal);

    private static SortKey keyOf(int key) {
        return SortKey.of(ByteString.copyFromUtf8(Integer.toString(1_000 + key)));
    }

    private static ByteString value(int key) {
        return ByteString.copyFromUtf8(Integer.toString(1_000 + key).repeat(250));
    }

    @BeforeEach
    void fill() {
        live();
        journal.keepPagesIn(log.pages());
        IntStream.range(0, ENTRIES).forEach(key -> map.write(keyOf(key), null, value(key)));
        journal.commit();
        Compaction.afterBatch(List.of(map), Journal.PAGE_BYTES);
        checkpoint(10, map.pages());
        syncAll();
    }

    private void checkpoint(long sequence, List<Page> pages) {
        assertEquals(
                Outcome.WRITTEN,
                log.checkpoint(new RecoveryResult.Snapshot(
                        Entries.snapshot(sequence).checkpoint(), new StateImage(ByteString.EMPTY, pages))));
    }

    private void restore(List<Page> pages) throws MalformedStateException {
        storage.pageBytesRead = 0;
        journal = new Journal();
        journal.keepPagesIn(log.pages());
        map = new RunMap("test", journal);
        map.restore(pages);
    }

    /** Returns the pages that the start knows to be lost. */
    private List<Page> restart() throws MalformedStateException {
        long before = storage.pageBytesRead;
        RecoveryResult.Snapshot found = recover().snapshot().orElseThrow();
        long read = storage.pageBytesRead - before;
        restore(found.state().pages());
        storage.pageBytesRead += read;
        syncAll();
        return found.lostPages();
    }

    /** Checks all entries, and returns the steps for that. */
    private long readAll() {
        journal.work().start(0);
        IntStream.range(0, ENTRIES).forEach(key -> assertEquals(value(key), map.get(keyOf(key))));
        return -journal.work().stepsLeft();
    }

    private PageFiles.Location place(int page) {
        return Objects.requireNonNull(log.pages().locate(map.pages().get(page)));
    }

    private void flip(PageFiles.Location at, int offset) {
        storage.flipBit(PageFiles.name(at.file()), at.offset() + offset);
    }

    @Test
    void aRestartReadsNoPageOfAMapAndALookupReadsOneBlock() throws MalformedStateException {
        long steps = readAll();
        assertEquals(List.of(), restart());
        assertTrue(storage.pageBytesRead < 200, storage.pageBytesRead + " bytes");
        assertEquals(value(500), map.get(keyOf(500)));
        assertTrue(storage.pageBytesRead < 10_000, storage.pageBytesRead + " bytes");
        assertEquals(steps, readAll());
    }

    @Test
    void pagesThatAMergeHasKeptOutlastTheSnapshotsOfTheirOldRun() throws MalformedStateException {
        log.keepPages(action -> map.forEachRunPage(action));
        map.write(keyOf(ENTRIES), null, value(ENTRIES));
        map.markStale();
        journal.commit();
        storage.pageBytesRead = 0;
        assertTrue(Compaction.afterBatch(List.of(map), Journal.PAGE_BYTES) < MAP_BYTES / 5);
        assertTrue(storage.pageBytesRead < MAP_BYTES / 5, storage.pageBytesRead + " bytes");
        assertEquals(1, map.usage().get(0).runBytes().size());
        for (long sequence = 20; sequence <= 40; sequence += 10) {
            checkpoint(sequence, map.pages());
            syncAll();
        }
        assertEquals(List.of(), restart());
        readAll();
        assertEquals(value(ENTRIES), map.get(keyOf(ENTRIES)));
    }

    @Test
    void anInstallReadsNoPageOfAMapAlthoughATransferBringsNoIndex() throws MalformedStateException {
        List<Page> sent =
                map.pages().stream().map(page -> Page.of(page.bytes())).toList();
        storage.files().forEach(storage::delete);
        log = open();
        live();
        List<Page> fetched = sent.stream().map(log.pages()::put).toList();
        restore(fetched);
        checkpoint(20, fetched);
        assertEquals(value(500), map.get(keyOf(500)));
        assertTrue(storage.pageBytesRead < 10_000, storage.pageBytesRead + " bytes");
    }

    @Test
    void catchingALostPageDoesNotHideIt() throws MalformedStateException {
        flip(place(1), 100);
        assertEquals(List.of(), restart());
        LostPageGuard guard = journal.lostPageGuard();

        assertThrows(
                LostPageException.class,
                () -> guard.run(() -> assertThrows(LostPageException.class, () -> map.get(keyOf(0)))));
        assertEquals(value(ENTRIES - 1), guard.run(() -> map.get(keyOf(ENTRIES - 1))));
    }

    @Test
    void aDamagedPageIsFoundByItsFirstReadAndTheNextStartFindsAllOthers() throws MalformedStateException {
        List<Page> intact =
                map.pages().stream().map(page -> Page.of(page.bytes())).toList();
        flip(place(1), 100);
        flip(place(9), 100);
        assertEquals(List.of(), restart());
        storage.setFreeBytes(0);
        assertThrows(LostPageException.class, () -> map.get(keyOf(0)));
        storage.setFreeBytes(Long.MAX_VALUE);
        for (int start = 0; start < 2; start++) {
            assertEquals(List.of(intact.get(1), intact.get(9)), restart());
        }
        intact.forEach(log.pages()::put);
        checkpoint(20, map.pages());
        syncAll();
        assertEquals(List.of(), restart());
        assertTrue(storage.pageBytesRead < 200, "a repaired replica starts quickly again");
        assertTrue(readAll() > 0);
    }

    @Test
    void aStartNoticesATruncatedFileAndThenVerifiesAllPages() throws MalformedStateException {
        List<Page> damaged = List.of(map.pages().get(1), Iterables.getLast(map.pages()));
        PageFiles.Location last = place(map.pages().size() - 1);
        flip(place(1), 100);
        log.pages().write(map.pages().get(0)); // The head of the range moves to a file that stays whole.
        checkpoint(20, map.pages());
        syncAll();
        storage.truncate(PageFiles.name(last.file()), last.offset() + 1);
        assertEquals(damaged, restart());
    }

    @Test
    void aStartVerifiesThePagesOfASnapshotThatWasNotSynced() throws MalformedStateException {
        append(IntStream.rangeClosed(11, 20).mapToObj(Entries::decided).toArray(LogRecord[]::new));
        syncAll();
        List<Page> before = map.pages();
        IntStream.range(0, 150).forEach(key -> map.write(keyOf(key), value(key), value(key + 1)));
        IntStream.range(ENTRIES, 4 * ENTRIES)
                .forEach(key -> map.write(keyOf(key), null, ByteString.EMPTY)); // They fill the buffer.
        journal.commit();
        Compaction.afterBatch(List.of(map), Journal.PAGE_BYTES);
        checkpoint(20, map.pages());
        flip(place(1), 100); // The head has reached the disk, and this page has not.
        assertEquals(List.of(), restart());
        assertEquals(before, map.pages());
        assertTrue(storage.pageBytesRead < MAP_BYTES / 4, storage.pageBytesRead + " bytes");
    }

    @Test
    void aDamagedIndexChangesNoResultAndNoStepAndTheNextSnapshotReplacesIt() throws MalformedStateException {
        long steps = readAll();
        for (int page = 1; page < map.pages().size(); page++) {
            PageFiles.Location at = place(page);
            flip(at, at.bytes() + (at.indexBytes() - 1) * page / (map.pages().size() - 1));
        }
        restart();
        assertEquals(steps, readAll());
        List<PageFiles.Damage> damages = log.pages().takeDamages();
        assertEquals(map.pages().size() - 1, damages.size());
        assertTrue(damages.stream().allMatch(PageFiles.Damage::isOnlyIndex));

        checkpoint(20, map.pages());
        syncAll();
        restart();
        assertTrue(storage.pageBytesRead >= MAP_BYTES, "a start after damage verifies all pages");
        assertTrue(map.pages().stream()
                .skip(1)
                .noneMatch(page -> page.storedIndex().isEmpty()));
        assertEquals(steps, readAll());
        assertFalse(log.pages().hasFoundDamage());
    }

    @Test
    void theIntactIndexOfAnotherPageIsRejected() throws MalformedStateException {
        PageFiles.Location one = place(2);
        PageFiles.Location other = place(3);
        assertEquals(one.indexBytes(), other.indexBytes());
        String name = PageFiles.name(one.file());
        ByteString file = storage.read(name);
        storage.delete(name);
        storage.append(name, file.substring(0, one.offset() + one.bytes()));
        storage.append(name, file.substring(other.offset() + other.bytes()).substring(0, other.indexBytes()));
        storage.append(name, file.substring(other.offset()));
        restart();
        assertTrue(readAll() > 0);
        assertEquals(1, log.pages().takeDamages().size());
    }

    @Test
    void scrubbingFindsADamagedIndexThatNoCommandReads() {
        flip(place(2), place(2).bytes());
        log.pages().scrub(0);
        assertTrue(log.pages().takeDamages().get(0).isOnlyIndex());
    }

    @Test
    void aRecoveryVerifiesAllPagesAndUsesNoStoredIndex() {
        LogSalvage salvage = new LogSalvage(storage);
        List<Page> found = salvage.snapshot(Entries.SETTINGS.owner(), 10)
                .orElseThrow()
                .state()
                .pages();
        assertTrue(found.stream().allMatch(page -> page.storedIndex().isEmpty()));
        flip(place(2), 100);
        assertTrue(salvage.snapshot(Entries.SETTINGS.owner(), 10).isEmpty());
    }

    @Test
    void aCheckpointPassesOverUnchangedPagesAtMostFourTimesAndReadsNone() {
        List<Page> pages = map.pages();
        List<Integer> visits = new ArrayList<>();
        List<Page> counted = new AbstractList<>() {
            @Override
            public Page get(int index) {
                visits.add(index);
                return pages.get(index);
            }

            @Override
            public int size() {
                return pages.size();
            }
        };
        checkpoint(20, pages);
        syncAll();
        storage.pageBytesRead = 0;
        log.beginCheckpoint(
                new RecoveryResult.Snapshot(
                        Entries.snapshot(30).checkpoint(), new StateImage(ByteString.EMPTY, counted)),
                1);
        syncAll();
        assertEquals(30, LogFiles.numbers(storage, LogFiles.SNAPSHOT).last());
        assertTrue(visits.size() <= 4 * pages.size(), visits.size() + " visits of " + pages.size() + " pages");
        assertEquals(0, storage.pageBytesRead);
    }
}
