package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * A dense array that only grows; elements not yet set are 0. Digested page by page, only where changed. Growth, pages and
 * snapshots are here; reading and writing of elements is in the subclasses, whose arrays it must not slow down.
 */
abstract class Column implements ReplicatedCollection, Journal.Undoable {
    /** What there is room for at first: most columns of most groups stay short. */
    static final int INITIAL_ELEMENTS = 64;

    private static final int ELEMENTS_MAX = Integer.MAX_VALUE - 8;

    private final Journal journal;
    private final int elementBytes;
    private final int pageElements;
    private final int pageShift;
    private final DensePages pages = new DensePages(this::page);
    private int size;

    Column(Journal journal, int elementBytes) {
        this.journal = journal;
        this.elementBytes = elementBytes;
        this.pageElements = journal.pageBytes() / elementBytes;
        this.pageShift =
                Integer.numberOfTrailingZeros(pageElements); // no division for each change: both are powers of 2
    }

    /** Elements that the array has room for. */
    abstract int capacity();

    /** Gives the array that much room and keeps what is in it. */
    abstract void setCapacity(int elements);

    /** Sets elements to 0. */
    abstract void clear(int from, int to);

    abstract void setElement(int index, long value);

    abstract void write(int first, int count, ByteBuffer to);

    abstract void read(int first, int count, ByteBuffer from);

    public final int size() {
        return size;
    }

    /** Appends so many elements that are 0. */
    public final void grow(int count) {
        checkArgument(count >= 0, "expected a column to grow by at least 0 elements, got %s", count);
        resize(Math.addExact(size, count));
    }

    /** A service that takes an index from a command without looking is refused, and does not stop its replica. */
    final void checkIndex(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("expected an element below " + size + ", got " + index);
        }
    }

    /** To be called before an element changes. */
    final void changing(int index, long oldValue) {
        journal.record(this, index, oldValue);
        pages.changing(index >> pageShift);
    }

    /** Makes room for one more element and returns its index. */
    final int append() {
        resize(Math.addExact(size, 1));
        return size - 1;
    }

    private void resize(int newSize) {
        checkArgument(newSize <= ELEMENTS_MAX, "expected at most %s elements, got %s", ELEMENTS_MAX, newSize);
        journal.record(this, -1, size);
        pages.changing(size >> pageShift); // there are none behind
        if (newSize > capacity()) {
            setCapacity((int) Math.min(ELEMENTS_MAX, Math.max(newSize, capacity() * 2L)));
        }
        size = newSize;
    }

    @Override
    public final void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        if (index >= 0) {
            pages.changing((int) index >> pageShift);
            setElement((int) index, oldNumber);
            return;
        }
        pages.changing((int) oldNumber >> pageShift, size >> pageShift);
        clear((int) oldNumber, size);
        size = (int) oldNumber;
    }

    private int pageCount() {
        return (int) ((size + (long) pageElements - 1) >> pageShift);
    }

    @Override
    public final Digest root() {
        return pages.root(pageCount());
    }

    @Override
    public final List<Page> pages() {
        return pages.all(pageCount());
    }

    private ByteString page(int page) {
        int first = page << pageShift;
        int count = Math.min(pageElements, size - first);
        ByteBuffer bytes = ByteBuffer.allocate(count * elementBytes);
        write(first, count, bytes);
        return UnsafeByteOperations.unsafeWrap(bytes);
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
        pages.changing(0, size >> pageShift);
        clear(0, Math.min(size, capacity()));
        size = (int) elements;
        if (size > capacity()) {
            setCapacity(size);
        }
        for (int page = 0; page < given.size(); page++) {
            ByteBuffer bytes = given.get(page).bytes().asReadOnlyByteBuffer();
            read(page << pageShift, bytes.remaining() / elementBytes, bytes);
        }
        pages.adopt(given);
    }
}
