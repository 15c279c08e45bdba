package org.kingcobra.bft.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * A replicated dense array of {@code long} values that only grows. Elements that were never set are 0. Only changed
 * pages are digested again.
 */
public final class LongColumn extends Column {
    /** The number of elements in a page of the default size. */
    static final int PAGE_ELEMENTS = Journal.PAGE_BYTES / Long.BYTES;

    private long[] elements = new long[INITIAL_ELEMENTS];

    LongColumn(String name, Journal journal) {
        super(name, journal, Long.BYTES);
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
        changingPairs(pairs, count, elements);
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
        int index = append();
        elements[index] = value;
        changed(index, value);
        return index;
    }

    @Override
    int capacity() {
        return elements.length;
    }

    @Override
    void setCapacity(int capacity) {
        elements = Arrays.copyOf(elements, capacity);
    }

    @Override
    void clear(int from, int to) {
        Arrays.fill(elements, from, to, 0);
    }

    @Override
    long element(int index) {
        return elements[index];
    }

    @Override
    void setElement(int index, long value) {
        elements[index] = value;
    }

    @Override
    void write(int first, int count, ByteBuffer to) {
        to.asLongBuffer().put(elements, first, count);
    }

    @Override
    void read(int first, int count, ByteBuffer from) {
        from.asLongBuffer().get(elements, first, count);
    }
}
