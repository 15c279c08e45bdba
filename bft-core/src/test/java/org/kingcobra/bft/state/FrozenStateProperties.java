package org.kingcobra.bft.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.kingcobra.bft.model.Digest;

/** Frozen states stay the same while the live state changes, is undone and is digested. */
class FrozenStateProperties {
    private static final int PAGE_BYTES = 64;

    /** A service's state of every kind of collection. */
    private static final class Contents {
        final Journal journal = new Journal(PAGE_BYTES);
        final StateSpace space = new StateSpace("space", journal);
        final LongColumn longs = space.longs("longs");
        final LongColumn others = space.longs("others");
        final ReplicatedMap<Long, String> map = space.map("map", Codec.LONG, Codec.STRING);
        final ReplicatedCell<Long> cell = space.cell("cell", Codec.LONG, 0L);

        void change(Random random) {
            int number = random.nextInt(200);
            switch (random.nextInt(5)) {
                case 0 -> longs.add(number);
                case 1 -> others.grow(number % 20);
                case 2 -> map.put((long) number, "x".repeat(random.nextInt(40)));
                case 3 -> map.remove((long) number);
                default -> {
                    cell.set((long) number);
                    if (others.size() > number) {
                        others.set(number, random.nextInt());
                    }
                    if (longs.size() > number) {
                        longs.set(number, random.nextInt());
                    }
                }
            }
        }

        FrozenState freeze() {
            FrozenState frozen = new FrozenState(1, Digest.ZERO);
            space.addTo(frozen);
            return frozen;
        }

        /** Applies each change to a new state, in which nothing was digested before. */
        Contents rebuilt() {
            Contents other = new Contents();
            for (int i = 0; i < longs.size(); i++) {
                other.longs.add(longs.get(i));
            }
            for (int i = 0; i < others.size(); i++) {
                other.others.add(others.get(i));
            }
            new TreeMap<>(map.view()).descendingMap().forEach(other.map::put);
            other.cell.set(cell.get());
            return other;
        }
    }

    @Property(tries = 300)
    @Tag("heavy")
    void aFrozenStateStaysAndFollowsFromTheContentsAlone(@ForAll long seed) throws MalformedStateException {
        Random random = new Random(seed);
        Contents contents = new Contents();
        List<FrozenState> frozen = new ArrayList<>();
        List<StateImage> expected = new ArrayList<>();
        for (int command = 0; command < 150; command++) {
            int changes = random.nextInt(8);
            for (int i = 0; i < changes; i++) {
                contents.change(random);
            }
            if (random.nextInt(4) == 0) {
                contents.space.root(); // This asks for pages in the middle of a command.
            }
            if (random.nextInt(4) == 0) {
                contents.journal.undoTo(0);
            }
            contents.journal.commit();
            if (random.nextInt(10) == 0) {
                expected.add(contents.rebuilt().freeze().image());
                frozen.add(contents.freeze());
            }
            frozen.forEach(state -> state.digest(random.nextInt(3)));
        }
        for (int i = 0; i < frozen.size(); i++) {
            StateImage image = frozen.get(i).image();
            assertEquals(expected.get(i), image);
            for (Page page : image.pages()) {
                assertEquals(Digest.of(page.bytes()), page.digest());
            }
            Contents restored = new Contents();
            restored.space.restore(image.layout().get(0), image.pages().iterator());
            assertEquals(image, restored.freeze().image());
        }
    }

    @Example
    void onlyPagesThatChangeAreCopied() {
        Contents contents = new Contents();
        contents.longs.grow(10_000);
        StateImage image = contents.freeze().image();
        assertEquals(0, copiedBytes(image));
        contents.longs.set(0, 1);
        contents.longs.set(1, 1);
        contents.longs.set(9_999, 1);
        assertEquals(2 * PAGE_BYTES, copiedBytes(image));
    }

    @Example
    void aFewWritesToEveryPageCopyNone() {
        LongColumn column = new LongColumn("test", new Journal());
        column.grow(100 * LongColumn.PAGE_ELEMENTS);
        List<Page> pages = column.pages();
        for (int index = 0; index < column.size(); index += 1_000) {
            column.set(index, 1);
        }
        assertTrue(pages.stream().mapToLong(Page::copiedBytes).sum() < Journal.PAGE_BYTES);
    }

    /** Pages are large enough here to keep overwritten values. They are first read many versions later. */
    @Property(tries = 50)
    @Tag("heavy")
    void oldPagesOfColumnsStay(@ForAll long seed) {
        Random random = new Random(seed);
        Journal journal = new Journal(2_048);
        LongColumn longs = new LongColumn("test", journal);
        LongColumn others = new LongColumn("test", journal);
        List<List<Page>> kept = new ArrayList<>();
        List<ByteString> expected = new ArrayList<>();
        for (int command = 0; command < 80; command++) {
            longs.grow(1 + random.nextInt(40));
            others.grow(longs.size() - others.size());
            int[] indexes = random.ints(random.nextInt(1 << random.nextInt(8)), 0, longs.size())
                    .toArray();
            int[] pairs = Arrays.stream(indexes)
                    .map(index -> index / 2)
                    .filter(pair -> pair < longs.size() / 2)
                    .toArray();
            longs.setPairs(
                    pairs,
                    pairs.length,
                    random.longs(pairs.length).toArray(),
                    random.longs(pairs.length).toArray());
            Arrays.stream(indexes).forEach(index -> others.set(index, random.nextInt()));
            for (LongColumn column : List.of(longs, others)) {
                ByteBuffer bytes = ByteBuffer.allocate(column.size() * Long.BYTES);
                column.write(0, column.size(), bytes);
                expected.add(ByteString.copyFrom(bytes));
                kept.add(column.pages());
            }
            if (random.nextInt(4) == 0) {
                journal.undoTo(0);
            }
            journal.commit();
        }
        for (int i = 0; i < kept.size(); i++) {
            assertEquals(
                    expected.get(i),
                    ByteString.copyFrom(kept.get(i).stream().map(Page::bytes).toList()));
            kept.get(i).forEach(page -> assertEquals(Digest.of(page.bytes()), page.digest()));
        }
    }

    private static long copiedBytes(StateImage image) {
        return image.pages().stream().mapToLong(Page::copiedBytes).sum();
    }

    /** Keys that were chosen to make one page grow still have different digests. */
    @Example
    void noPageOfAMapIsLargerThanItMayBeUnlessOneEntryIs() {
        ReplicatedMap<Long, String> map = new ReplicatedMap<>("test", new Journal(), Codec.LONG, Codec.STRING);
        for (long key = 0; key < 20_000; key++) {
            map.put(key << 40, "x".repeat(20));
        }
        map.put(7L, "y".repeat(100_000));
        long large = map.pages().stream()
                .filter(page -> page.bytes().size() > Journal.PAGE_BYTES / 4)
                .count();
        assertEquals(1, large);
        assertTrue(map.pages().size() < 400, () -> map.pages().size() + " pages of 800 kB");
    }
}
