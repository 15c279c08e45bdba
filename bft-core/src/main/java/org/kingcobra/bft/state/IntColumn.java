package org.kingcobra.bft.state;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A replicated dense array of {@code int} values that only grows. Elements that were never set are 0. Only changed
 * pages are digested again.
 */
public final class IntColumn extends Column {
    /** The number of elements in a page of the default size. */
    static final int PAGE_ELEMENTS = Journal.PAGE_BYTES / Integer.BYTES;

    private int[] elements = new int[INITIAL_ELEMENTS];

    IntColumn(String name, Journal journal) {
        super(name, journal, Integer.BYTES);
    }

    /**
     * The element at an index.
     *
     * @throws IndexOutOfBoundsException unless the index is below the size
     */
    public int get(int index) {
        checkIndex(index);
        return elements[index];
    }

    /**
     * Replaces the element at an index.
     *
     * @throws IndexOutOfBoundsException unless the index is below the size
     */
    public void set(int index, int value) {
        checkIndex(index);
        changing(index, elements[index]);
        elements[index] = value;
        changed(index, value);
    }

    /** Appends one element and returns its index. */
    public int add(int value) {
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
        elements[index] = (int) value;
    }

    @Override
    void write(int first, int count, ByteBuffer to) {
        to.asIntBuffer().put(elements, first, count);
    }

    @Override
    void read(int first, int count, ByteBuffer from) {
        from.asIntBuffer().get(elements, first, count);
    }
}
