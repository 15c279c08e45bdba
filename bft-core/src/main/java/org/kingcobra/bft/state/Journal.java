package org.kingcobra.bft.state;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a command changed, so that a refusal can restore it. Shared by all collections of one replica; undoing goes back to a
 * {@link #mark()} in reverse order of change.
 */
public final class Journal {
    /** A collection that can take one change back. */
    public interface Undoable {
        /** Restores what was at an index or key before one change. */
        void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue);
    }

    private static final int INITIAL_CHANGES = 64;
    /**
     * What it costs to change a number in a column, and an entry of a map, their digests at the next checkpoint included. Measured with
     * random places in large collections: 0.2 us and 7 us.
     */
    private static final int NUMBER_STEPS = 4;

    private static final int ENTRY_STEPS = 150;
    /** Compiled, a call takes a quarter of the stack that it takes interpreted, and a sorted map may still be interpreted. */
    private static final int HEADROOM_CALLS = 128;

    /** The size of a page where nothing else is asked for. */
    public static final int PAGE_BYTES = 64 << 10;

    private static final int PAGE_BYTES_MIN = 64;

    private final int pageBytes;
    private final Archive archive;
    private Undoable[] collections = new Undoable[INITIAL_CHANGES];
    private long[] indexes = new long[INITIAL_CHANGES];
    private long[] oldNumbers = new long[INITIAL_CHANGES];
    private @Nullable Object[] keys = new @Nullable Object[INITIAL_CHANGES];
    private @Nullable Object[] oldValues = new @Nullable Object[INITIAL_CHANGES];
    private final WorkMeter work = new WorkMeter();
    private int changes;
    private long epoch;
    private long committedEpoch;

    public Journal() {
        this(PAGE_BYTES);
    }

    /** @param pageBytes the size of the pages of all its collections: a power of 2 from 64 bytes to 64 KiB, equal on all replicas */
    public Journal(int pageBytes) {
        checkArgument(
                Integer.bitCount(pageBytes) == 1 && pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES,
                "expected pages of a power of 2 from %s to %s bytes, got %s",
                PAGE_BYTES_MIN,
                PAGE_BYTES,
                pageBytes);
        this.pageBytes = pageBytes;
        this.archive = new Archive(pageBytes);
    }

    /** Where the logs among these collections keep their old blocks. */
    public Archive archive() {
        return archive;
    }

    /** The size of a page of these collections. */
    public int pageBytes() {
        return pageBytes;
    }

    /** What the command at hand costs. */
    public WorkMeter work() {
        return work;
    }

    /** Where to go back to, for {@link #undoTo(int)}. */
    public int mark() {
        epoch++;
        return changes;
    }

    /**
     * Changes with every mark, undo and commit. The changes of one epoch are undone together or not at all. So a collection
     * may record only the first of them, and {@link #countNumbers count} the others.
     */
    public long epoch() {
        return epoch;
    }

    /** Whether the changes of an epoch can no longer be undone. */
    public boolean isCommitted(long earlierEpoch) {
        return earlierEpoch < committedEpoch;
    }

    /** Counts the work of changing numbers that a record of this epoch covers. */
    public void countNumbers(int count) {
        work.count((long) NUMBER_STEPS * count);
    }

    /**
     * To be called before a change that is recorded after it was made: what lacks memory or stack fails here, and not between the two.
     */
    public void prepare() {
        grow();
        check(headroom(HEADROOM_CALLS) == HEADROOM_CALLS, "expected calls to be counted");
    }

    private static int headroom(int calls) {
        return calls == 0 ? 0 : 1 + headroom(calls - 1);
    }

    public void record(Undoable collection, long index, long oldNumber) {
        work.count(NUMBER_STEPS);
        grow();
        collections[changes] = collection;
        indexes[changes] = index;
        oldNumbers[changes] = oldNumber;
        changes++;
    }

    public void record(Undoable collection, @Nullable Object key, @Nullable Object oldValue) {
        work.count(ENTRY_STEPS);
        grow();
        collections[changes] = collection;
        keys[changes] = key;
        oldValues[changes] = oldValue;
        changes++;
    }

    /** Takes back, newest first, all that was recorded since the mark. */
    public void undoTo(int mark) {
        check(mark >= 0 && mark <= changes, "cannot undo to change %s of %s", mark, changes);
        epoch++;
        while (changes > mark) {
            changes--;
            collections[changes].undo(indexes[changes], oldNumbers[changes], keys[changes], oldValues[changes]);
            keys[changes] = null;
            oldValues[changes] = null;
        }
    }

    /** The changes stand: nothing recorded so far can be undone any more. */
    public void commit() {
        Arrays.fill(keys, 0, changes, null);
        Arrays.fill(oldValues, 0, changes, null);
        changes = 0;
        epoch++;
        committedEpoch = epoch;
    }

    private void grow() {
        if (changes == collections.length) {
            int larger = Math.multiplyExact(changes, 2);
            collections = Arrays.copyOf(collections, larger);
            indexes = Arrays.copyOf(indexes, larger);
            oldNumbers = Arrays.copyOf(oldNumbers, larger);
            keys = Arrays.copyOf(keys, larger);
            oldValues = Arrays.copyOf(oldValues, larger);
        }
    }
}
