package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A dense array that only grows. Elements that were never set are 0, and only changed pages are digested again. This
 * class handles growth, pages and snapshots. The subclasses read and write their primitive arrays directly, for speed.
 */
abstract class Column implements ReplicatedCollection, Journal.Undoable {
    /** The initial capacity. Most columns stay short. */
    static final int INITIAL_ELEMENTS = 64;

    private static final int ELEMENTS_MAX = Integer.MAX_VALUE - 8;

    /** One very large command must not keep the memory for its undoing for ever. */
    private static final int KEPT_WRITES_MAX = 1 << 18;

    private final Journal journal;
    private final int nameHash;
    private final int elementBytes;
    private final int pageElements;
    private final ColumnPages pages;
    private int size;
    /** The index and the old value of each write that may be undone. The journal has one record for all of an epoch. */
    private int[] overwrittenIndexes = {};

    private long[] overwrittenValues = {};

    private int overwrittenSize;
    private long journaledEpoch = -1;

    Column(String name, Journal journal, int elementBytes) {
        this.journal = journal;
        this.nameHash = name.hashCode();
        this.elementBytes = elementBytes;
        this.pageElements = journal.pageBytes() / elementBytes;
        this.pages = new ColumnPages(this, elementBytes, journal.pageBytes());
    }

    /** The length of the array. */
    abstract int capacity();

    /** Resizes the array, and keeps its contents. */
    abstract void setCapacity(int elements);

    /** Sets elements to 0. */
    abstract void clear(int from, int to);

    abstract long element(int index);

    abstract void setElement(int index, long value);

    abstract void write(int first, int count, ByteBuffer to);

    abstract void read(int first, int count, ByteBuffer from);

    /** The number of elements. */
    public final int size() {
        return size;
    }

    /**
     * Appends {@code count} elements that are 0.
     *
     * @throws IllegalArgumentException if the count is negative, or the column would exceed the largest array
     */
    public final void grow(int count) {
        checkArgument(count >= 0, "expected a column to grow by at least 0 elements, got %s", count);
        resize(Math.addExact(size, count));
        changed(size, 0);
    }

    /** An unchecked index from a command fails that command, and does not stop the replica. */
    final void checkIndex(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("expected an element below " + size + ", got " + index);
        }
    }

    /** To be called before an element changes. */
    final void changing(int index, long oldValue) {
        int at = reserve(1);
        overwrittenIndexes[at] = index;
        overwrittenValues[at] = oldValue;
        overwrittenSize++;
        pages.overwriting(index, oldValue);
    }

    /** To be called after an element has changed. */
    final void changed(int index, long newValue) {
        journal.writes().add((long) nameHash << Integer.SIZE | index).add(newValue);
    }

    /** To be called before the first {@code count} pairs change. Pair i is elements 2i and 2i + 1. */
    final void changingPairs(int[] pairs, int count, long[] elements) {
        int at = reserve(2 * count);
        int all = size / 2;
        for (int i = 0; i < count; i++) {
            int index = 2 * Objects.checkIndex(pairs[i], all);
            overwrittenIndexes[at + 2 * i] = index;
            overwrittenIndexes[at + 2 * i + 1] = index + 1;
            overwrittenValues[at + 2 * i] = elements[index];
            overwrittenValues[at + 2 * i + 1] = elements[index + 1];
        }
        overwrittenSize += 2 * count;
        pages.overwriting(overwrittenIndexes, overwrittenValues, at, overwrittenSize);
    }

    private int reserve(int writes) {
        journalChanges(writes);
        if (writes > overwrittenValues.length - overwrittenSize) {
            int larger = Math.multiplyExact(overwrittenSize + writes, 2);
            overwrittenIndexes = Arrays.copyOf(overwrittenIndexes, larger);
            overwrittenValues = Arrays.copyOf(overwrittenValues, larger);
        }
        return overwrittenSize;
    }

    private void journalChanges(int count) {
        if (journaledEpoch == journal.epoch()) {
            journal.countNumbers(count);
            return;
        }
        if (journal.isCommitted(journaledEpoch)) {
            overwrittenSize = 0;
            if (overwrittenValues.length > KEPT_WRITES_MAX) {
                overwrittenIndexes = new int[0];
                overwrittenValues = new long[0];
            }
        }
        journal.record(this, overwrittenSize, size);
        journal.countNumbers(count - 1); // The record has counted one.
        journaledEpoch = journal.epoch();
    }

    /** Appends one element, and returns its index. */
    final int append() {
        resize(Math.addExact(size, 1));
        return size - 1;
    }

    private void resize(int newSize) {
        checkArgument(newSize <= ELEMENTS_MAX, "expected at most %s elements, got %s", ELEMENTS_MAX, newSize);
        journalChanges(1);
        if (newSize > capacity()) {
            setCapacity((int) Math.min(ELEMENTS_MAX, Math.max(newSize, capacity() + capacity() / 4L)));
        }
        size = newSize;
    }

    @Override
    public final void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        while (overwrittenSize > index) {
            overwrittenSize--;
            int changed = overwrittenIndexes[overwrittenSize];
            pages.overwriting(changed, element(changed));
            setElement(changed, overwrittenValues[overwrittenSize]);
        }
        truncate((int) oldNumber);
    }

    private void truncate(int newSize) {
        pages.truncating(newSize);
        clear(newSize, size);
        size = newSize;
    }

    @Override
    public final List<Page> pages() {
        return pages.all();
    }

    @Override
    public final void restore(List<Page> given) throws MalformedStateException {
        long elements = 0;
        for (int page = 0; page < given.size(); page++) {
            int bytes = given.get(page).bytes().size();
            boolean isWhole = page < given.size() - 1 ? bytes == pageElements * elementBytes : bytes > 0;
            if (!isWhole || bytes > pageElements * elementBytes || bytes % elementBytes != 0) {
                throw new MalformedStateException("expected pages of " + pageElements + " elements of " + elementBytes
                        + " bytes, got " + bytes + " bytes");
            }
            elements += bytes / elementBytes;
        }
        if (elements > ELEMENTS_MAX) {
            throw new MalformedStateException("expected at most " + ELEMENTS_MAX + " elements, got " + elements);
        }
        truncate(0);
        size = (int) elements;
        if (size > capacity()) {
            setCapacity(size);
        }
        for (int page = 0; page < given.size(); page++) {
            ByteBuffer bytes = given.get(page).bytes().asReadOnlyByteBuffer();
            read(page * pageElements, bytes.remaining() / elementBytes, bytes);
        }
        List<Page> own = pages.all();
        for (int page = 0; page < given.size(); page++) {
            own.get(page).adoptDigest(given.get(page));
        }
    }
}
