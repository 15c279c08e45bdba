package org.kingcobra.bft.internal.storage.store;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.WorkMeter;

/**
 * Reads a {@link RunMap} in order. It sees the updates and removals that come between two entries. It skips keys that
 * were inserted after it began, or a loop that moves entries forward would meet them again.
 */
final class MapCursor extends AbstractIterator<Map.Entry<SortKey, ByteString>> {
    private static final int TOMBSTONE_STEPS = 2;

    private final RunMap map;
    private final KeyBounds bounds;
    private final int direction;
    private final WorkMeter work;
    private final long insertionsBefore;

    /** The next key is this one or lies beyond it; null before the greatest key. */
    private @Nullable SortKey position;

    /** Whether the position itself is excluded. */
    private boolean isPassed;

    private @Nullable KeyRange range;
    private @Nullable MergedRuns runs;

    /** The next entry of the buffer, as of this number of writes. */
    private WriteBuffer.@Nullable Cursor buffer;

    private long seenWrites;

    MapCursor(RunMap map, KeyBounds bounds, boolean isReversed, WorkMeter work) {
        this.map = map;
        this.bounds = bounds;
        this.direction = isReversed ? -1 : 1;
        this.work = work;
        this.insertionsBefore = map.insertions;
        this.position = isReversed ? bounds.upper() : bounds.lower();
        this.isPassed = isReversed;
    }

    @Override
    protected Map.@Nullable Entry<SortKey, ByteString> computeNext() {
        if (range == null || range.isReplaced) {
            enter(position == null ? map.ranges.lastEntry().getValue() : map.rangeOf(position));
        }
        while (range != null) {
            KeyRange.Live live = range.live();
            SortKey begin = direction > 0 ? live.first() : live.last();
            if (live.count() == 0 || !isAhead(direction > 0 ? live.last() : live.first())) {
                work.count(live.count() == 0 && !range.runs.isEmpty() ? TOMBSTONE_STEPS : 0);
                enter(map.neighbor(range, direction));
            } else if (runs == null && isAhead(begin)) {
                pass(begin);
                if (!bounds.contains(begin)) {
                    break;
                } else if (!isNew(range.buffer.get(begin))) {
                    return Map.entry(begin, requireNonNull(range.get(begin)));
                }
                work.count(TOMBSTONE_STEPS);
            } else {
                ByteString value = step(range, requireNonNull(position));
                if (!bounds.contains(position)) {
                    break;
                } else if (value != null) {
                    return Map.entry(position, value);
                }
                work.count(TOMBSTONE_STEPS);
            }
        }
        return endOfData();
    }

    private boolean isNew(@Nullable Buffered entry) {
        return entry != null && entry.insertion > insertionsBefore;
    }

    private void enter(@Nullable KeyRange next) {
        range = next;
        runs = null;
        buffer = null;
    }

    private void pass(SortKey key) {
        position = key;
        isPassed = true;
    }

    private boolean isAhead(SortKey key) {
        return position == null || isAhead(key.compareTo(position));
    }

    private boolean isAhead(int order) {
        return order == 0 ? !isPassed : direction * order > 0;
    }

    /**
     * Passes the tombstones within the bounds and one further key, in a range that has an entry ahead. Returns the value of that key;
     * null if it is a tombstone or new.
     */
    private @Nullable ByteString step(KeyRange within, SortKey from) {
        if (runs == null) {
            runs = new MergedRuns(Lists.transform(within.runs, run -> run.seek(from, direction)), direction);
        }
        SortedRun.Cursor stored = runs.current();
        while (stored != null && !isAhead(stored.block.compare(stored.entry, from))) {
            stored = runs.step();
        }
        if (buffer == null || seenWrites != within.writes) {
            seenWrites = within.writes;
            buffer = within.buffer.seek(from, direction, isPassed);
        }
        while (true) {
            Buffered buffered = buffer.entry;
            int order = stored == null || buffered == null
                    ? (stored == null ? 1 : -1)
                    : direction * stored.block.compare(stored.entry, buffered);
            if (stored == null || order >= 0) {
                buffer.step();
                if (!requireNonNull(buffered).isTombstone
                        || isBeyond(buffered.encoded, buffered.keyStart, buffered.keyEnd)) {
                    pass(buffered.key());
                    return isNew(buffered) ? null : buffered.value();
                }
            } else if (!stored.block.isTombstone(stored.entry)
                    || isBeyond(
                            stored.block.bytes,
                            stored.block.keyStart(stored.entry),
                            stored.block.keyEnd(stored.entry))) {
                pass(stored.block.key(stored.entry));
                return stored.block.value(stored.entry);
            }
            stored = order <= 0 ? runs.step() : stored;
            work.count(TOMBSTONE_STEPS);
        }
    }

    /** Whether a key within an array lies past the bound towards which this cursor moves. */
    private boolean isBeyond(byte[] key, int from, int to) {
        SortKey upper = bounds.upper();
        return direction > 0
                ? upper != null && upper.orderOf(key, from, to) >= 0
                : bounds.lower().orderOf(key, from, to) < 0;
    }
}
