package org.kingcobra.bft.internal.storage.store;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The ranges of one map that {@link Compaction} must look at, so that a batch does not pay for all ranges of a large map. It only
 * spares a search, so it need not be agreed.
 */
final class RangeCandidates {
    /** A range with the size that its buffer had when it was listed. */
    private record Listed(KeyRange range, long heapBytes) {}

    private final Set<KeyRange> unsettled = new LinkedHashSet<>();
    private final Map<KeyRange, Listed> listed = new LinkedHashMap<>();
    private final TreeSet<Listed> largestFirst = new TreeSet<>(
            Comparator.comparingLong((Listed each) -> -each.heapBytes).thenComparing(each -> each.range.lower));

    /** Notes a range that has changed, or still needs a merge. */
    void add(KeyRange range) {
        unsettled.add(range);
    }

    /** The range has left its map. */
    void remove(KeyRange range) {
        unsettled.remove(range);
        unlist(range);
    }

    private void unlist(KeyRange range) {
        Listed old = listed.remove(range);
        if (old != null) {
            largestFirst.remove(old);
        }
    }

    /** The ranges that were added since the last call, and the largest buffers that together have this size, in the order of their keys. */
    Collection<KeyRange> take(long bufferHeapBytes) {
        if (unsettled.isEmpty() && bufferHeapBytes <= 0) {
            return List.of();
        }
        TreeMap<SortKey, KeyRange> taken = new TreeMap<>();
        for (KeyRange range : unsettled) {
            unlist(range);
            if (range.bufferHeapBytes() > 0) {
                Listed now = new Listed(range, range.bufferHeapBytes());
                listed.put(range, now);
                largestFirst.add(now);
            }
            taken.put(range.lower, range);
        }
        unsettled.clear();
        long leftBytes = bufferHeapBytes;
        for (Listed each : largestFirst) {
            if (leftBytes <= 0) {
                break;
            }
            taken.put(each.range.lower, each.range);
            leftBytes -= each.heapBytes;
        }
        return taken.values();
    }
}
