package org.kingcobra.bft.internal.storage.state;

import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Bounds the verified blocks that all maps of one replica keep in the heap. They leave page by page, the oldest first. Services do not use it.
 *
 * <p>Its contents differ between replicas, so a hit must count as much work as a miss.
 */
public final class BlockCache {
    private static final long DEFAULT_PAGES = 32;

    /** A page with blocks in the heap. */
    public interface Holder {
        /** Lets go of all blocks. */
        void dropBlocks();
    }

    private final SequencedMap<Holder, Long> bytesByPage = new LinkedHashMap<>();
    private long bytesMax;
    private long bytes;

    BlockCache(int pageBytes) {
        bytesMax = DEFAULT_PAGES * pageBytes;
    }

    /** Sets the heap that the blocks may take. */
    public void limitTo(long heapBytes) {
        bytesMax = heapBytes;
        shrink();
    }

    /** Counts a further block of a page, and evicts pages until all fit. */
    public void admit(Holder page, long heapBytes) {
        bytesByPage.merge(page, heapBytes, Long::sum);
        bytes += heapBytes;
        shrink();
    }

    private void shrink() {
        while (bytes > bytesMax) {
            evict(bytesByPage.firstEntry().getKey());
        }
    }

    /** Frees the blocks of a page. */
    public void evict(Holder page) {
        bytes -= Objects.requireNonNullElse(bytesByPage.remove(page), 0L);
        page.dropBlocks();
    }

    /** The heap that the blocks take now. */
    public long heapBytes() {
        return bytes;
    }
}
