package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * The pages of a {@link LongColumn}, which stay as they were while the column changes.
 *
 * <p>One batch of random writes touches every page of a large column. Copying them all would stall the replica after
 * each checkpoint. So a page first keeps only the values that were overwritten, and is copied when these are many.
 */
final class ColumnPages {
    /** A page is copied once in this many versions. That bounds the memory and the reading time of an old version. */
    private static final int CHAIN_VERSIONS_MAX = 32;

    private static final int INITIAL_UNDO_BYTES = 64;
    private static final byte[] EMPTY = {};
    private static final VarHandle CHAR = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final LongColumn column;
    private final int pageBytes;
    private final int pageShift;
    /** The newest version of each page, while it depends on the column. */
    private @Nullable Version[] versions = {};

    /** The number of versions that depend on the column. */
    private int attached;

    private byte[] scratch = EMPTY;

    ColumnPages(LongColumn column, int pageBytes) {
        this.column = column;
        this.pageBytes = pageBytes;
        this.pageShift = Integer.numberOfTrailingZeros(pageBytes / Long.BYTES);
    }

    /** To be called before an element is overwritten. Appending needs no call. */
    void overwriting(int index, long oldValue) {
        int page = index >> pageShift;
        Version version = page < versions.length ? versions[page] : null;
        if (version != null) {
            version.keep((index * Long.BYTES) & (pageBytes - 1), oldValue);
        }
    }

    void overwriting(int[] indexes, long[] oldValues, int from, int to) {
        if (attached == 0) {
            return;
        }
        for (int i = from; i < to; i++) {
            overwriting(indexes[i], oldValues[i]);
        }
    }

    /** To be called before the column shrinks to a size. */
    void truncating(int size) {
        for (int page = size >> pageShift; page < versions.length; page++) {
            Version version = versions[page];
            if (version != null && (page << pageShift) + version.length / Long.BYTES > size) {
                version.detach();
            }
        }
    }

    /** All pages as they are now. Later changes of the column do not affect them. */
    List<Page> all() {
        Page[] all = new Page[(int) ((column.size() + (1L << pageShift) - 1) >> pageShift)];
        if (all.length != versions.length) {
            versions = Arrays.copyOf(versions, all.length);
        }
        Arrays.setAll(all, page -> current(page).asPage);
        return Arrays.asList(all);
    }

    private Version current(int page) {
        int length = Math.min(1 << pageShift, column.size() - (page << pageShift)) * Long.BYTES;
        Version last = versions[page];
        if (last != null && last.undoBytes == 0 && last.length == length) {
            return last;
        }
        // Pages start at different generations, so that they are copied at different checkpoints.
        Version next = new Version(page, length, last == null ? page : last.generation + 1);
        if (last != null && next.generation % CHAIN_VERSIONS_MAX == 0) {
            last.detach();
        } else if (last != null) {
            last.newer = next;
        }
        attached += versions[page] == null ? 1 : 0;
        versions[page] = next;
        return next;
    }

    /**
     * A page at one moment. It holds a copy, or its difference from the next version, or its difference from the
     * column.
     */
    private final class Version implements Page.Source {
        private final int page;
        private final int length;
        private final int generation;
        private final Page asPage = Page.from(this);
        /** The offset and the old value of each write since, oldest first. */
        private byte[] undo = EMPTY;

        private int undoBytes;
        private @Nullable Version newer;
        private byte @Nullable [] copy;

        Version(int page, int length, int generation) {
            this.page = page;
            this.length = length;
            this.generation = generation;
        }

        void keep(int offset, long oldValue) {
            int end = undoBytes + Character.BYTES + Long.BYTES;
            if (end > undo.length && !growUndo()) {
                detach();
                return;
            }
            CHAR.set(undo, undoBytes, (char) offset);
            LONG.set(undo, undoBytes + Character.BYTES, oldValue);
            undoBytes = end;
        }

        /** Pages start with different sizes, so that even writes do not fill all of them at once. */
        private boolean growUndo() {
            int larger = Math.max(INITIAL_UNDO_BYTES + page % INITIAL_UNDO_BYTES, 2 * undo.length);
            if (larger > length / 4) {
                return false;
            }
            undo = Arrays.copyOf(undo, larger);
            return true;
        }

        /** The newest version stops depending on the column. */
        void detach() {
            copy = read(new byte[length], length);
            undo = EMPTY;
            undoBytes = 0;
            versions[page] = null;
            attached--;
        }

        private byte[] read(byte[] to, int bytes) {
            if (copy != null) {
                System.arraycopy(copy, 0, to, 0, bytes);
            } else if (newer != null) {
                newer.read(to, bytes);
            } else {
                column.write(page << pageShift, bytes / Long.BYTES, ByteBuffer.wrap(to));
            }
            for (int at = undoBytes - Long.BYTES; at > 0; at -= Character.BYTES + Long.BYTES) {
                int offset = (char) CHAR.get(undo, at - Character.BYTES);
                if (offset < bytes) {
                    LONG.set(to, offset, (long) LONG.get(undo, at));
                }
            }
            return to;
        }

        @Override
        public ByteString bytes() {
            return UnsafeByteOperations.unsafeWrap(copy != null ? copy : read(new byte[length], length));
        }

        @Override
        public Digest digest() {
            if (scratch.length < length) {
                scratch = new byte[length];
            }
            return Digest.hasher()
                    .add(ByteBuffer.wrap(copy != null ? copy : read(scratch, length), 0, length))
                    .digest();
        }

        @Override
        public long copiedBytes() {
            return copy != null ? copy.length : undo.length;
        }
    }
}
