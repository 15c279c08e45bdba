package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.log.Storage.Outcome;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.wire.StateSummary;

/** The pages of maps, on a disk that rots and fills. */
class PageFilesTest extends LogScene {
    private ByteString summary = ByteString.EMPTY;

    private Page stored(String text, int times) {
        Page page = log.pages().put(Page.of(ByteString.copyFromUtf8(text.repeat(times))));
        page.readOnDemand();
        return page;
    }

    private Outcome checkpoint(long sequence, Page... pages) {
        Outcome outcome = log.checkpoint(new RecoveryResult.Snapshot(
                Entries.snapshot(sequence).checkpoint(), new StateImage(summary, List.of(pages))));
        syncAll();
        return outcome;
    }

    private int pageBytes() {
        return LogFiles.numbers(storage, LogFiles.PAGES).stream()
                .mapToInt(file -> storage.read(PageFiles.name(file)).size())
                .sum();
    }

    @Test
    void aPageOfAnUntrustedFolderIsVerifiedWhicheverFileItClaims() {
        PageFiles untrusted = new PageFiles(storage);
        untrusted.trustNothing();
        Page absent = Page.of(ByteString.copyFromUtf8("in no file"));

        assertTrue(untrusted
                .find(absent.digest(), new PageFiles.Location(0, 0, 0, 0), /* isReadOnDemand= */ true)
                .isLost());
    }

    @Test
    void aPageStaysWhileAnyOfItsEqualsIsInUse() {
        live();
        Page first = stored("a", 100);
        List<Page> inUse = new ArrayList<>(List.of(stored("a", 100)));
        log.keepPages(inUse::forEach);
        checkpoint(10, first);
        checkpoint(20);
        checkpoint(30);
        assertEquals(100, inUse.remove(0).bytes().size());
        checkpoint(40);
        assertEquals(0, pageBytes());
    }

    @Test
    void aSnapshotOutlivesALostPageOfAMapWhichAnEqualOneRepairs() {
        live();
        Page shared = stored("a", 100);
        checkpoint(10, shared);
        checkpoint(20, shared);
        storage.flipBit(last(LogFiles.PAGES), 50);
        log.pages().scrub(0);
        assertEquals(
                List.of(shared),
                log.pages().takeDamages().stream().map(PageFiles.Damage::page).toList());
        assertThrows(LostPageException.class, shared::bytes);
        assertEquals(
                Outcome.FAILED,
                log.beginCheckpoint(
                        new RecoveryResult.Snapshot(
                                Entries.snapshot(30).checkpoint(), new StateImage(ByteString.EMPTY, List.of(shared))),
                        1));

        RecoveryResult.Snapshot found = recover().snapshot().orElseThrow();
        assertEquals(20, found.sequence());
        assertEquals(List.of(shared), found.lostPages());
        stored("a", 100);
        assertEquals(List.of(), found.lostPages());
    }

    @Test
    void anOlderSnapshotIsBetterThanOneThatNeedsPeers() {
        live();
        checkpoint(10, stored("a", 100));
        LongStream.rangeClosed(11, 20).forEach(sequence -> append(Entries.decided(sequence)));
        checkpoint(20, stored("b", 100));
        storage.flipBit(last(LogFiles.PAGES), 50);
        log.pages().scrub(0);
        assertEquals(10, recover().snapshot().orElseThrow().sequence());
    }

    @Test
    void aFetchedSnapshotStaysBecauseTheLogDoesNotLeadToIt() {
        live();
        checkpoint(10, stored("a", 100));
        checkpoint(20, stored("b", 100));
        storage.flipBit(last(LogFiles.PAGES), 50);
        log.pages().scrub(0);
        assertEquals(20, recover().snapshot().orElseThrow().sequence());
    }

    @Test
    void pagesWithoutSpaceStayReadableAndStopTheVotes() {
        live();
        storage.setFreeBytes(5_000);
        List<Page> pages =
                IntStream.range(0, 64).mapToObj(i -> stored("a", 6_000 + i)).toList();
        log.keepPages(pages::forEach);
        assertEquals(Outcome.NO_SPACE, log.append(Entries.wrote(1)));
        assertFalse(log.takesPages());
        assertEquals(6_000, pages.get(0).bytes().size());
        storage.setFreeBytes(Long.MAX_VALUE);
        append(Entries.wrote(1));
        assertEquals(pages.stream().mapToInt(page -> page.bytes().size()).sum(), pageBytes());
    }

    @Test
    void aCompactionWithoutSpaceLeavesNoCopiesAndSparesTheNextSnapshot() {
        live();
        Page small = stored("a", 3_000);
        Page large = stored("b", 6_000);
        checkpoint(10, small, large, stored("c", 50_000));
        storage.setFreeBytes(5_000);
        assertEquals(Outcome.NO_SPACE, checkpoint(20, small, large));
        assertEquals(59_000, pageBytes());
        assertEquals(Outcome.WRITTEN, checkpoint(30, small, large));
        storage.setFreeBytes(Long.MAX_VALUE);
        checkpoint(40, small, large);
        checkpoint(50, small, large);
        assertEquals(9_000, pageBytes());
    }

    @Test
    void anErasureRewritesAFileWhoseObsoleteEndARestartHasForgotten() {
        live();
        Page kept = stored("a", 100);
        stored("b", 10);
        checkpoint(10, kept);
        kept = recover().snapshot().orElseThrow().state().pages().get(0);
        checkpoint(20, kept);
        assertEquals(110, pageBytes());
        summary = StateSummary.newBuilder().setErasedAt(25).build().toByteString();
        checkpoint(30, kept);
        checkpoint(40, kept);
        assertEquals(100, pageBytes());
        String file = last(LogFiles.PAGES);
        checkpoint(50, recover().snapshot().orElseThrow().state().pages().get(0));
        assertEquals(file, last(LogFiles.PAGES), "a restart does not erase again");
    }
}
