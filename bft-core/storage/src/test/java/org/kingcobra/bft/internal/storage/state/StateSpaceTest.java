package org.kingcobra.bft.internal.storage.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.wire.SpaceSummary;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.bft.model.MalformedStateException;

class StateSpaceTest {
    private final Journal journal = new Journal();
    private final StateSpace space = new StateSpace("space", journal);
    private final ReplicatedMap<Long, Long> longs = space.map("longs", Codec.LONG, Codec.LONG);
    private final ReplicatedCell<String> cell = space.cell("cell", Codec.STRING, "");

    @Test
    void aSnapshotMustHaveEveryCollectionOnceAndInOrder() throws MalformedStateException {
        longs.put(0L, 1L);
        List<Page> pages = new ArrayList<>();
        SpaceSummary good = summary(pages);
        SpaceSummary twice =
                good.toBuilder().setCollections(1, good.getCollections(0)).build();
        SpaceSummary swapped = good.toBuilder()
                .setCollections(0, good.getCollections(1))
                .setCollections(1, good.getCollections(0))
                .build();
        SpaceSummary renamed = good.toBuilder().setName("another").build();
        SpaceSummary leftOut = good.toBuilder().removeCollections(0).build();
        for (SpaceSummary wrong : List.of(twice, swapped, renamed, leftOut)) {
            assertThrows(
                    MalformedStateException.class,
                    () -> space.restore(StateImage.SpaceLayout.of(wrong), pages.iterator()));
        }
        List<Page> tooFew = pages.subList(0, 1);
        assertThrows(
                MalformedStateException.class, () -> space.restore(StateImage.SpaceLayout.of(good), tooFew.iterator()));
    }

    private SpaceSummary summary(List<Page> pages) throws MalformedStateException {
        FrozenState frozen = new FrozenState(1, Digest.ZERO);
        space.addTo(frozen);
        pages.addAll(frozen.image().pages());
        return frozen.image().readSummary().getSpaces(0);
    }

    @Test
    void anExceptionDuringARestoreMeansMalformedState() throws MalformedStateException {
        space.whole("number", () -> ByteString.copyFromUtf8("1"), bytes -> Integer.parseInt(bytes.toStringUtf8()));
        List<Page> pages = new ArrayList<>();
        SpaceSummary summary = summary(pages);
        pages.set(1, Page.of(ByteString.copyFromUtf8("one")));
        assertThrows(
                MalformedStateException.class,
                () -> space.restore(StateImage.SpaceLayout.of(summary), pages.iterator()));
    }

    /** An unpaired surrogate has no encoding. */
    @Test
    void anUnpairedSurrogateIsRefused() {
        ReplicatedMap<String, Long> map = space.map("map", Codec.STRING, Codec.LONG);
        String half = "smile \uD83D\uDE00".substring(0, 7);
        assertThrows(IllegalArgumentException.class, () -> map.put(half, 1L));
        assertThrows(IllegalArgumentException.class, () -> cell.set(half));
        assertEquals(0, map.size() + journal.mark());
    }

    @Test
    void twoCollectionsCannotHaveOneName() {
        assertThrows(IllegalArgumentException.class, () -> space.cell("longs", Codec.LONG, 0L));
    }

    @Test
    void everyCollectionIsPartOfTheRoot() {
        var empty = space.root();
        longs.put(0L, 1L);
        var one = space.root();
        cell.set("x");
        assertNotEquals(empty, one);
        assertNotEquals(one, space.root());
        journal.undoTo(0);
        assertEquals(empty, space.root());
    }

    @Test
    void aSnapshotHasTheRootOfItsSpace() throws MalformedStateException {
        longs.put(0L, 1L);
        cell.set("x");
        assertEquals(space.root().bytes(), summary(new ArrayList<>()).getRoot());
    }

    @Test
    void noCollectionCanBeExchangedAddedLeftOutOrRenamed() {
        Digest root = rootOf(Map.of("a", 1L, "b", 2L));
        assertNotEquals(root, rootOf(Map.of("a", 2L, "b", 1L)));
        assertNotEquals(root, rootOf(Map.of("a", 1L, "b", 2L, "", 0L)));
        assertNotEquals(root, rootOf(Map.of("a", 1L)));
        assertNotEquals(root, rootOf(Map.of("a", 1L, "c", 2L)));
    }

    private static Digest rootOf(Map<String, Long> cells) {
        StateSpace other = new StateSpace("space", new Journal());
        cells.forEach((name, value) -> other.cell(name, Codec.LONG, value));
        return other.root();
    }

    @Test
    void theJournalOfOneCommandIsAsLargeAsItMustBe() {
        int mark = 0;
        for (int i = 0; i < 5_000; i++) {
            mark = i == 2 ? journal.mark() : mark;
            longs.put((long) i, 1L);
            cell.set("value " + i);
        }
        assertEquals(10_000, journal.mark());
        journal.undoTo(mark);
        assertEquals(2, longs.size());
        assertEquals("value 1", cell.get());
        journal.commit();
        assertEquals(0, journal.mark());
        assertThrows(BrokenInvariantError.class, () -> journal.undoTo(1));
        assertThrows(BrokenInvariantError.class, () -> journal.undoTo(-1));
    }
}
