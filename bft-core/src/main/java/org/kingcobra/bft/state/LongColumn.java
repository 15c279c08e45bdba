package org.kingcobra.bft.state;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** Numbers in a dense array that only grows; elements not yet set are 0. Digested page by page, only where changed. */
public final class LongColumn extends Column {
    /** Elements a page of the usual size. */
    static final int PAGE_ELEMENTS = Journal.PAGE_BYTES / Long.BYTES;

    private long[] elements = new long[INITIAL_ELEMENTS];

    LongColumn(Journal journal) {
        super(journal, Long.BYTES);
    }

    public long get(int index) {
        checkIndex(index);
        return elements[index];
    }

    public void set(int index, long value) {
        checkIndex(index);
        changing(index, elements[index]);
        elements[index] = value;
    }

    /** Reads the elements at the first so many indexes. Much faster than one by one where they are not in the cache. */
    public void getAll(int[] indexes, int count, long[] to) {
        checkIndexes(indexes, count);
        for (int i = 0; i < count; i++) {
            to[i] = elements[indexes[i]];
        }
    }

    /** Writes the elements at the first so many indexes, in order. */
    public void setAll(int[] indexes, int count, long[] values) {
        changing(indexes, count);
        for (int i = 0; i < count; i++) {
            elements[indexes[i]] = values[i];
        }
    }

    /** Appends one element and returns its index. */
    public int add(long value) {
        int index = append();
        elements[index] = value;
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
    void gather(int[] indexes, int count, long[] to, int at) {
        for (int i = 0; i < count; i++) {
            to[at + i] = elements[indexes[i]];
        }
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
