package org.kingcobra.bft.state;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the verified blocks that all maps of one replica keep in the heap. The oldest leave first. Services do not use it.
 *
 * <p>Its contents differ between replicas, so a hit must count as much work as a miss.
 */
public final class BlockCache {
    private static final long DEFAULT_PAGES = 32;

    @SuppressWarnings("ArrayRecordComponent") // Places are never compared.
    private record Place(@Nullable Object[] blocks, int number, int heapBytes) {}

    private final ArrayDeque<Place> places = new ArrayDeque<>();
    private long bytesMax;
    private long bytes;

    BlockCache(int pageBytes) {
        bytesMax = DEFAULT_PAGES * pageBytes;
    }

    /** Sets the heap that the blocks may take. */
    public void limitTo(long heapBytes) {
        bytesMax = heapBytes;
    }

    /** Counts the block that a page has put into its array, and sets older ones to null until all fit. */
    public void admit(@Nullable Object[] blocks, int number, int heapBytes) {
        places.add(new Place(blocks, number, heapBytes));
        bytes += heapBytes;
        while (bytes > bytesMax) {
            Place oldest = places.remove();
            oldest.blocks[oldest.number] = null;
            bytes -= oldest.heapBytes;
        }
    }
}
