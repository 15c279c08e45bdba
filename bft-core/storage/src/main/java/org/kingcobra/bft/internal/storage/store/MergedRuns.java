package org.kingcobra.bft.internal.storage.store;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads several runs as one. For each key it shows the entry of the newest run, which may be a tombstone. */
final class MergedRuns {
    private final SortedRun.Cursor[] newestFirst;
    private final int direction;
    private SortedRun.@Nullable Cursor current;

    MergedRuns(List<SortedRun.Cursor> newestFirst, int direction) {
        this.newestFirst = newestFirst.toArray(new SortedRun.Cursor[0]);
        this.direction = direction;
        choose();
    }

    /** The cursor with the next key; null at the end. */
    SortedRun.@Nullable Cursor current() {
        return current;
    }

    /** Moves to the next key, and returns the new {@link #current}. */
    SortedRun.@Nullable Cursor step() {
        requireNonNull(current).step(direction);
        choose();
        return current;
    }

    /** The page at whose first entry a scan stands, if it has this size and no other run has a key within it; otherwise null. */
    @Nullable
    RunPage untouchedPage(int bytesMin) {
        SortedRun.Cursor at = requireNonNull(current);
        RunPage page = at.pageAhead();
        if (page == null || page.bytes() < bytesMin) {
            return null;
        }
        SortedRun.Cursor next = null;
        for (SortedRun.Cursor each : newestFirst) {
            if (each != at
                    && each.hasEntry()
                    && (next == null || each.block.compare(each.entry, next.block, next.entry) < 0)) {
                next = each;
            }
        }
        return next == null || at.pageEndsBefore(next.block.key(next.entry)) ? page : null;
    }

    /** Moves past the {@link #untouchedPage}. */
    void skipPage() {
        requireNonNull(current).skipPage();
        choose();
    }

    private void choose() {
        SortedRun.Cursor best = null;
        for (SortedRun.Cursor each : newestFirst) {
            if (each.hasEntry()) {
                int order = best == null ? -1 : direction * each.block.compare(each.entry, best.block, best.entry);
                if (order < 0) {
                    best = each;
                } else if (order == 0) {
                    each.step(direction); // A newer run hides this entry.
                }
            }
        }
        current = best;
    }
}
