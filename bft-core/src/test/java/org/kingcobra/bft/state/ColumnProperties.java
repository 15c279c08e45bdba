package org.kingcobra.bft.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.model.Digest;

/** Columns against lists, through changes, marks, undoing, digests and snapshots in any order. */
class ColumnProperties {
    private enum Kind {
        SET,
        ADD,
        GROW,
        MARK,
        UNDO,
        COMMIT,
        ROOT,
        RESTORE
    }

    private record Step(Kind kind, int number, int value) {}

    /** A mark in the journal, and the contents of the list at that time. */
    private record Mark(int journal, List<Long> longs) {}

    /** A column, and the list that it should equal. */
    private static final class Pair {
        final Journal journal = new Journal();
        final LongColumn longs = new LongColumn("test", journal);
        final Deque<Mark> marks = new ArrayDeque<>();
        List<Long> longModel = new ArrayList<>();

        void take(Step step) throws MalformedStateException {
            switch (step.kind) {
                case SET -> set(step);
                case ADD -> add(step.value);
                case GROW -> grow(step.number);
                case MARK -> marks.push(new Mark(journal.mark(), new ArrayList<>(longModel)));
                case UNDO -> undo();
                case COMMIT -> commit();
                case ROOT -> assertEquals(rebuilt().longs.root(), longs.root());
                default -> restore();
            }
        }

        private void set(Step step) {
            if (!longModel.isEmpty()) {
                int index = step.number % longModel.size();
                longs.set(index, step.value);
                longModel.set(index, (long) step.value);
            }
        }

        private void add(int value) {
            assertEquals(longModel.size(), longs.add(value));
            longModel.add((long) value);
        }

        private void grow(int count) {
            longs.grow(count);
            for (int i = 0; i < count; i++) {
                longModel.add(0L);
            }
        }

        private void undo() {
            if (!marks.isEmpty()) {
                Mark mark = marks.pop();
                journal.undoTo(mark.journal);
                longModel = mark.longs;
            }
        }

        private void commit() {
            journal.commit();
            marks.clear();
        }

        private void restore() throws MalformedStateException {
            List<Page> longChunks = longs.pages();
            add(77); // Old values must not reappear.
            grow(20_000);
            longs.restore(longChunks);
            longModel = longModel.subList(0, longs.size());
            longModel = new ArrayList<>(longModel);
            commit();
        }

        Pair rebuilt() {
            Pair fresh = new Pair();
            longModel.forEach(fresh.longs::add);
            return fresh;
        }

        void assertEqualToModel() {
            assertEquals(longModel.size(), longs.size());
            for (int i = 0; i < longModel.size(); i++) {
                assertEquals(longModel.get(i), longs.get(i));
            }
            Pair rebuilt = rebuilt();
            assertEquals(rebuilt.longs.root(), longs.root());
            assertEquals(rebuilt.longs.pages(), longs.pages());
        }
    }

    @Property(tries = 150)
    void columnsBehaveAsLists(@ForAll("steps") List<Step> steps) throws MalformedStateException {
        Pair pair = new Pair();
        for (Step step : steps) {
            pair.take(step);
        }
        pair.assertEqualToModel();
    }

    @Example
    void growthThatIsUndoneAcrossPagesLeavesNothingBehind() {
        Pair pair = new Pair();
        pair.grow(10);
        Digest before = pair.longs.root();
        int mark = pair.journal.mark();
        pair.longs.grow(3 * LongColumn.PAGE_ELEMENTS);
        pair.longs.set(2 * LongColumn.PAGE_ELEMENTS, 5);
        Digest grown = pair.longs.root(); // This digests pages that the undo then removes.
        pair.journal.undoTo(mark);
        assertEquals(before, pair.longs.root());
        pair.longs.grow(3 * LongColumn.PAGE_ELEMENTS);
        assertEquals(0, pair.longs.get(2 * LongColumn.PAGE_ELEMENTS));
        pair.longs.set(2 * LongColumn.PAGE_ELEMENTS, 5);
        assertEquals(grown, pair.longs.root());
    }

    @Example
    void undoneAppendsDoNotReappearAfterGrowth() {
        Pair pair = new Pair();
        pair.add(5);
        pair.journal.undoTo(0);
        pair.longs.grow(1);
        assertEquals(0, pair.longs.get(0));
    }

    @Example
    void equalBytesOfAnotherLengthHaveAnotherRoot() {
        LongColumn one = new LongColumn("test", new Journal());
        LongColumn two = new LongColumn("test", new Journal());
        two.grow(1);
        assertEquals(
                1,
                List.of(one.root()).stream()
                        .filter(root -> !root.equals(two.root()))
                        .count());
    }

    @Example
    void anIndexOutOfBoundsThrows() {
        Pair pair = new Pair();
        pair.grow(3);
        assertThrows(IndexOutOfBoundsException.class, () -> pair.longs.get(3));
        assertThrows(IndexOutOfBoundsException.class, () -> pair.longs.set(-1, 0));
        assertThrows(IndexOutOfBoundsException.class, () -> pair.longs.get(-1));
        assertThrows(IndexOutOfBoundsException.class, () -> pair.longs.set(3, 0));
        assertThrows(IllegalArgumentException.class, () -> pair.longs.grow(-1));
    }

    @Property(tries = 200)
    void pagesOfAnyBytesRestoreOrAreMalformed(@ForAll @Size(max = 4) List<@Size(max = 20) byte[]> bytes) {
        List<Page> pages =
                bytes.stream().map(ByteString::copyFrom).map(Page::of).toList();
        restoreOrRefuse(new LongColumn("test", new Journal()), pages);
    }

    private static void restoreOrRefuse(LongColumn column, List<Page> pages) {
        boolean isWhole = pages.size() < 2
                && pages.stream().map(page -> page.bytes().size()).allMatch(size -> size > 0 && size % Long.BYTES == 0);
        if (!isWhole) {
            assertThrows(MalformedStateException.class, () -> column.restore(pages));
            return;
        }
        try {
            column.restore(pages);
        } catch (MalformedStateException e) {
            throw new AssertionError("whole elements must restore", e);
        }
        assertEquals(pages, column.pages());
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Integer> numbers = Arbitraries.frequencyOf(
                Tuple.of(8, Arbitraries.integers().between(0, 40)),
                Tuple.of(2, Arbitraries.integers().between(8_000, 17_000)));
        Arbitrary<Kind> kinds = Arbitraries.frequency(
                Tuple.of(3, Kind.SET),
                Tuple.of(5, Kind.ADD),
                Tuple.of(4, Kind.GROW),
                Tuple.of(5, Kind.MARK),
                Tuple.of(5, Kind.UNDO),
                Tuple.of(1, Kind.COMMIT),
                Tuple.of(2, Kind.ROOT),
                Tuple.of(1, Kind.RESTORE));
        return Combinators.combine(kinds, numbers, Arbitraries.integers())
                .as(Step::new)
                .list()
                .ofMinSize(10)
                .ofMaxSize(40);
    }
}
