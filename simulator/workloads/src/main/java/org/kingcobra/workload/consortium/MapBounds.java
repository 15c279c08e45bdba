package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;

import com.google.common.collect.Iterables;
import java.util.List;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.storage.store.RunMap.RangeUsage;

/**
 * Checks {@code bounded-resources} for stored maps. A map that never flushes or merges still answers correctly, and
 * fills the heap or the disk only after months. So each batch is held against the table in
 * docs/internals/storage.md, scaled to pages of at most 8 KiB.
 */
final class MapBounds {
    private MapBounds() {}

    static void check(BatchExecutor executor) {
        int pageBytes = executor.state().pageBytes();
        List<List<RangeUsage>> maps = executor.state().mapUsage();
        long heapBytes = 0;
        for (RangeUsage range : Iterables.concat(maps)) {
            InvariantViolationException.unless(
                    range.bufferBytes() <= range.bufferHeapBytes() && range.bufferHeapBytes() <= pageBytes,
                    BOUNDED_RESOURCES,
                    "a full buffer is not flushed: %s",
                    range);
            heapBytes += range.bufferHeapBytes();
        }
        InvariantViolationException.unless(
                heapBytes <= 2L * pageBytes, BOUNDED_RESOURCES, "all buffers take %s bytes after a batch", heapBytes);
        // A batch may leave merges to later ones, but only after it has written something.
        if (executor.flushedBytes() == 0) {
            maps.forEach(map ->
                    map.forEach(range -> checkMerged(range, map.size() == 1 ? 1 : pageBytes / 2, pageBytes / 32)));
        }
    }

    private static void checkMerged(RangeUsage range, long liveBytesMin, long slackBytes) {
        long newerBytes = 0;
        for (long bytes : range.runBytes()) {
            InvariantViolationException.unless(
                    bytes > newerBytes, BOUNDED_RESOURCES, "an outgrown run is not merged: %s", range);
            newerBytes += bytes;
        }
        InvariantViolationException.unless(
                range.runBytes().isEmpty()
                        || (range.liveBytes() >= liveBytesMin
                                && newerBytes + range.bufferBytes() <= range.liveBytes() * 3 / 2 + slackBytes),
                BOUNDED_RESOURCES,
                "a small or wasteful range is not merged: %s",
                range);
    }
}
