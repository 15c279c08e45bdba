package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;

/**
 * The store for the immutable files of the {@link StoredTiles}, each under its Merkle root. Nothing that it returns is
 * trusted.
 */
public interface TileStore {
    /** Adds a file, which can be read at once. */
    void put(Digest root, ByteString file);

    /** As {@link #put}, for bytes that may change after the call. */
    default void putCopy(Digest root, ByteString view) {
        put(root, UnsafeByteOperations.unsafeWrap(view.toByteArray()));
    }

    /** At most {@code length} bytes from an offset. Fewer where the file ends, and none if it is missing. */
    ByteString read(Digest root, int offset, int length);

    /** Marks a file as damaged. It counts as missing from now on. */
    void quarantine(Digest root);

    /** Tries again to write files that found no free space. Returns whether all are written. */
    default boolean flush() {
        return true;
    }

    /** Keeps files on the heap, in arrays so large that the garbage collector does not copy them. */
    final class OnHeap implements TileStore {
        /** Leaves space for the array's header within 8 MiB. */
        private static final int SLAB_BYTES_MAX = (8 << 20) - 64;

        private final TreeMap<Digest, ByteString> files = new TreeMap<>();
        private byte[] slab = {};
        private int used;

        @Override
        public void put(Digest root, ByteString file) {
            files.computeIfAbsent(root, unused -> copy(file));
        }

        @Override
        public void putCopy(Digest root, ByteString view) {
            put(root, view);
        }

        private ByteString copy(ByteString file) {
            ByteString copy = ByteString.EMPTY;
            while (copy.size() < file.size()) {
                if (used == slab.length) {
                    slab = new byte[Math.min(SLAB_BYTES_MAX, Math.max(file.size(), 2 * slab.length))];
                    used = 0;
                }
                int length = Math.min(slab.length - used, file.size() - copy.size());
                slice(file, copy.size(), length).copyTo(slab, used);
                copy = copy.concat(UnsafeByteOperations.unsafeWrap(slab, used, length));
                used += length;
            }
            return copy;
        }

        @Override
        public ByteString read(Digest root, int offset, int length) {
            return slice(files.getOrDefault(root, ByteString.EMPTY), offset, length);
        }

        @Override
        public void quarantine(Digest root) {
            files.remove(root);
        }
    }

    /** The bytes that {@link #read} returns for a file that is in memory. */
    static ByteString slice(ByteString file, int offset, int length) {
        return file.substring(Math.min(offset, file.size()), (int) Math.min((long) offset + length, file.size()));
    }
}
