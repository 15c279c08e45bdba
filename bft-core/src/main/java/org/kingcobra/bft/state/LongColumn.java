package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A replicated dense array of {@code long} values that only grows. Elements that were never set are 0. Only changed
 * pages are digested again.
 */
public final class LongColumn implements ReplicatedCollection, Journal.Undoable {
    /** The number of elements in a page of the default size. */
    static final int PAGE_ELEMENTS = Journal.PAGE_BYTES / Long.BYTES;

    /** The initial capacity. Most columns stay short. */
    private static final int INITIAL_ELEMENTS = 64;

    private static final int ELEMENTS_MAX = Integer.MAX_VALUE - 8;

    /** One very large command must not keep the memory for its undoing for ever. */
    private static final int KEPT_WRITES_MAX = 1 << 18;

    private final Journal journal;
    private final int nameHash;
    private final int pageElements;
    private final ColumnPages pages;
    private long[] elements = new long[INITIAL_ELEMENTS];
    private int size;
    /** The index and the old value of each write that may be undone. The journal has one record for all of an epoch. */
    private int[] overwrittenIndexes = {};

    private long[] overwrittenValues = {};

    private int overwrittenSize;
    private long journaledEpoch = -1;

    LongColumn(String name, Journal journal) {
        this.journal = journal;
        this.nameHash = name.hashCode();
        this.pageElements = journal.pageBytes() / Long.BYTES;
        this.pages = new ColumnPages(this, journal.pageBytes());
    }

    /** The number of elements. */
    public int size() {
        return size;
    }

    /**
     * Appends {@code count} elements that are 0.
     *
     * @throws IllegalArgumentException if the count is negative, or the column would exceed the largest array
     */
    public void grow(int count) {
        checkArgument(count >= 0, "expected a column to grow by at least 0 elements, got %s", count);
        resize(Math.addExact(size, count));
        changed(size, 0);
    }

    /**
     * The element at an index.
     *
     * @throws IndexOutOfBoundsException unless the index is below the size
     */
    public long get(int index) {
        checkIndex(index);
        return elements[index];
    }

    /**
     * Replaces the element at an index.
     *
     * @throws IndexOutOfBoundsException unless the index is below the size
     */
    public void set(int index, long value) {
        checkIndex(index);
        changing(index, elements[index]);
        elements[index] = value;
        changed(index, value);
    }

    /**
     * Reads the pairs that the first {@code count} elements of {@code pairs} name. Pair i is elements 2i and 2i + 1,
     * which share a cache line. This is much faster than single reads, because the cache misses overlap.
     *
     * @throws IndexOutOfBoundsException if a pair lies beyond the column
     */
    public void getPairs(int[] pairs, int count, long[] firsts, long[] seconds) {
        int all = size() / 2;
        for (int i = 0; i < count; i++) {
            firsts[i] = elements[2 * Objects.checkIndex(pairs[i], all)];
        }
        for (int i = 0; i < count; i++) {
            seconds[i] = elements[2 * pairs[i] + 1];
        }
    }

    /**
     * Writes pairs in order, as {@link #getPairs} reads them.
     *
     * @throws IndexOutOfBoundsException if a pair lies beyond the column
     */
    public void setPairs(int[] pairs, int count, long[] firsts, long[] seconds) {
        changingPairs(pairs, count);
        long checksum = 0;
        for (int i = 0; i < count; i++) {
            int index = 2 * pairs[i];
            elements[index] = firsts[i];
            elements[index + 1] = seconds[i];
            checksum = WriteChecksum.extend(
                    checksum, WriteChecksum.extend(WriteChecksum.extend(0, index), firsts[i]) + seconds[i]);
        }
        changed(count, checksum);
    }

    /** Appends one element and returns its index. */
    public int add(long value) {
        int index = size;
        resize(Math.addExact(size, 1));
        elements[index] = value;
        changed(index, value);
        return index;
    }

    /** Copies {@code count} elements into a buffer. */
    void write(int first, int count, ByteBuffer to) {
        to.asLongBuffer().put(elements, first, count);
    }

    /** An unchecked index from a command fails that command, and does not stop the replica. */
    private void checkIndex(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("expected an element below " + size + ", got " + index);
        }
    }

    /** To be called before an element changes. */
    private void changing(int index, long oldValue) {
        int at = reserve(1);
        overwrittenIndexes[at] = index;
        overwrittenValues[at] = oldValue;
        overwrittenSize++;
        pages.overwriting(index, oldValue);
    }

    /** To be called after an element has changed. */
    private void changed(int index, long newValue) {
        journal.writes().add((long) nameHash << Integer.SIZE | index).add(newValue);
    }

    /** To be called before the first {@code count} pairs change. Pair i is elements 2i and 2i + 1. */
    private void changingPairs(int[] pairs, int count) {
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

    private void resize(int newSize) {
        checkArgument(newSize <= ELEMENTS_MAX, "expected at most %s elements, got %s", ELEMENTS_MAX, newSize);
        journalChanges(1);
        if (newSize > elements.length) {
            elements = Arrays.copyOf(elements, (int)
                    Math.min(ELEMENTS_MAX, Math.max(newSize, elements.length + elements.length / 4L)));
        }
        size = newSize;
    }

    @Override
    public void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        while (overwrittenSize > index) {
            overwrittenSize--;
            int changed = overwrittenIndexes[overwrittenSize];
            pages.overwriting(changed, elements[changed]);
            elements[changed] = overwrittenValues[overwrittenSize];
        }
        truncate((int) oldNumber);
    }

    private void truncate(int newSize) {
        pages.truncating(newSize);
        Arrays.fill(elements, newSize, size, 0);
        size = newSize;
    }

    @Override
    public List<Page> pages() {
        return pages.all();
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        long total = 0;
        for (int page = 0; page < given.size(); page++) {
            int bytes = given.get(page).bytes().size();
            boolean isWhole = page < given.size() - 1 ? bytes == pageElements * Long.BYTES : bytes > 0;
            if (!isWhole || bytes > pageElements * Long.BYTES || bytes % Long.BYTES != 0) {
                throw new MalformedStateException("expected pages of " + pageElements + " elements of " + Long.BYTES
                        + " bytes, got " + bytes + " bytes");
            }
            total += bytes / Long.BYTES;
        }
        if (total > ELEMENTS_MAX) {
            throw new MalformedStateException("expected at most " + ELEMENTS_MAX + " elements, got " + total);
        }
        truncate(0);
        size = (int) total;
        if (size > elements.length) {
            elements = Arrays.copyOf(elements, size);
        }
        for (int page = 0; page < given.size(); page++) {
            ByteBuffer bytes = given.get(page).bytes().asReadOnlyByteBuffer();
            bytes.asLongBuffer().get(elements, page * pageElements, bytes.remaining() / Long.BYTES);
        }
        List<Page> own = pages.all();
        for (int page = 0; page < given.size(); page++) {
            own.get(page).adoptDigest(given.get(page));
        }
    }
}
