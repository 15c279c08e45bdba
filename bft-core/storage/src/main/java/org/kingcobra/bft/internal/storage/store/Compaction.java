package org.kingcobra.bft.internal.storage.store;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.kingcobra.bft.internal.storage.store.KeyRange.Live;
import org.kingcobra.bft.model.Invariants;

/**
 * Moves the newest writes of all maps from the heap to disk, after one batch.
 *
 * <p><b>Problem.</b> A map is cut into ranges of keys. Each range has a <i>buffer</i> in the heap, and a few immutable, sorted
 * <i>runs</i> on disk. Buffers must not fill the heap, and a lookup must not search many runs. Checkpoints certify the pages of
 * the runs, so all replicas must write the same ones: no background thread can do this work.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>It chooses each full buffer, and the largest others while all buffers together exceed their budget.
 *   <li>It adds the ranges that need a merge: those that are empty, small, largely obsolete, or marked by an erasure, and those
 *       whose newer runs are together as large as an older one. Ranges with the most runs come first.
 *   <li>It merges each buffer with the runs that are no larger than all newer data. So sizes grow about twofold from run to run.
 *   <li>A merge keeps a page as it is, if the page is at least half full and no other run has a key within it.
 *   <li>A merge of all runs also drops removed keys, splits a large range, and joins a small one with its neighbor.
 *   <li>After many removals in a range, it reads all runs but the oldest. It merges all runs only if the tombstones lie close together,
 *       because a cursor would then pass many of them for one entry. Scattered ones stay until a third is obsolete.
 *   <li>Each merge spends <i>credit</i>. Without credit, a buffer just becomes a further run, which a later batch merges.
 * </ol>
 *
 * <p><b>Invariants.</b> No map gains or loses an entry. Each choice follows from the replicated state alone, so a replica that has
 * restored that state does the same. The credit of each batch is half the budget of all buffers, plus eight times the flushed bytes. The last
 * merge may overdraw it by two ranges, and a range without runs needs none. Reading ranges for their tombstones has
 * an equal credit of its own.
 *
 * <p><b>Threads.</b> The thread that executes batches calls it, when no change can be undone any more.
 */
public final class Compaction {
    private static final int MERGED_PER_FLUSHED = 8;

    /** A flush for memory frees this part of the budget too, so that not every batch searches for one. */
    private static final int HEADROOM_PARTS = 64;

    private record Job(RunMap map, KeyRange range, boolean mustFlush) {}

    private final RunSizes sizes;
    private long creditBytes;
    private long scanCreditBytes;
    private long costBytes;

    private Compaction(RunSizes sizes) {
        this.sizes = sizes;
        this.creditBytes = sizes.allBuffersBytesMax() / 2;
    }

    /**
     * Returns the size of the pages that it has written, and a block for each that it has kept. So 0 means that it has merged nothing.
     *
     * @param maps all maps of a replica, in an agreed order. Their changes are committed
     */
    public static long afterBatch(List<RunMap> maps, int pageBytes) {
        Compaction compaction = new Compaction(new RunSizes(pageBytes));
        for (Job job : compaction.plan(maps)) {
            long entries = job.map.size();
            compaction.perform(job);
            Invariants.check(
                    job.map.size() == entries, "expected a merge to keep %s entries, got %s", entries, job.map.size());
        }
        return compaction.costBytes;
    }

    /** On a full buffer: flush it. While all buffers together are too large: flush the largest. Most runs merge first. */
    private List<Job> plan(List<RunMap> maps) {
        long excess = -sizes.allBuffersBytesMax();
        for (RunMap map : maps) {
            excess += map.bufferHeapBytes();
        }
        excess += excess > 0 ? sizes.allBuffersBytesMax() / HEADROOM_PARTS : 0;
        List<Job> jobs = new ArrayList<>();
        for (Job each : largestBuffersFirst(maps, excess)) {
            if (each.mustFlush || excess > 0) {
                excess -= each.range.bufferHeapBytes();
                creditBytes += MERGED_PER_FLUSHED * each.range.bufferBytes();
                jobs.add(new Job(each.map, each.range, /* mustFlush= */ true));
            } else if (needsMerge(each.map, each.range)) {
                jobs.add(each);
            }
        }
        jobs.sort(Comparator.comparingInt(job -> -job.range.runs.size()));
        scanCreditBytes = creditBytes;
        return jobs;
    }

    private List<Job> largestBuffersFirst(List<RunMap> maps, long excessBytes) {
        List<Job> found = new ArrayList<>();
        for (RunMap map : maps) {
            for (KeyRange range : map.candidates.take(excessBytes)) {
                boolean isFull = range.bufferHeapBytes() > sizes.bufferBytesMax();
                if (excessBytes > 0 || isFull || needsMerge(map, range)) {
                    found.add(new Job(map, range, isFull));
                }
            }
        }
        found.sort(Comparator.comparingLong(job -> -job.range.bufferHeapBytes()));
        return found;
    }

    private boolean needsMerge(RunMap map, KeyRange range) {
        return !range.runs.isEmpty()
                && (range.live().count() == 0
                        || range.isStale()
                        || isSmall(map, range)
                        || isWasteful(range)
                        || range.live().gaps() >= sizes.gapsMax()
                        || outgrownRuns(range, 0) > 0);
    }

    private boolean isSmall(RunMap map, KeyRange range) {
        return map.ranges.size() > 1 && range.live().bytes() < sizes.rangeBytesMin();
    }

    /** Whether a third of the range is obsolete. */
    private boolean isWasteful(KeyRange range) {
        return range.bytesUpTo(range.runs.size()) > range.live().bytes() * 3 / 2 + sizes.slackBytes();
    }

    /** On many removals: count how close their tombstones lie. If few are close, let the range go on with that count. */
    private boolean hasDenseTombstones(RunMap map, KeyRange range) {
        if (range.live().gaps() < sizes.gapsMax()) {
            return false;
        } else if (scanCreditBytes <= 0) {
            map.candidates.add(range);
            return false;
        }
        scanCreditBytes -= range.bytesUpTo(range.runs.size() - 1);
        int dense = (sizes.gapsMax() + 1) / 2;
        int most = range.mostTombstonesAmong(sizes.gapsMax(), dense);
        map.setGaps(range, most);
        return most >= dense;
    }

    /** The runs up to the last one that is no larger than all newer data. Sizes then double, so a range has few runs. */
    private static int outgrownRuns(KeyRange range, long flushedBytes) {
        long newer = flushedBytes;
        int count = 0;
        for (int i = 0; i < range.runs.size(); i++) {
            count = range.runs.get(i).bytes() <= newer ? i + 1 : count;
            newer += range.runs.get(i).bytes();
        }
        return count;
    }

    private void perform(Job job) {
        RunMap map = job.map;
        KeyRange range = job.range;
        if (range.isReplaced || !(job.mustFlush || needsMerge(map, range))) {
            return; // A neighbor has joined it, or has left it as the only range.
        }
        int outgrown = outgrownRuns(range, range.bufferBytes());
        if (range.live().count() == 0) {
            map.replace(List.of(range), List.of());
        } else if (creditBytes <= 0 && !range.runs.isEmpty()) {
            map.candidates.add(range);
            if (job.mustFlush) {
                mergeNewest(map, range, 0);
            }
        } else if (isSmall(map, range)) {
            KeyRange next = map.neighbor(range, 1);
            rewrite(map, List.of(range, next != null ? next : requireNonNull(map.neighbor(range, -1))));
        } else if (outgrown == range.runs.size()
                || range.isStale()
                || isWasteful(range)
                || hasDenseTombstones(map, range)) {
            rewrite(map, List.of(range));
        } else if (job.mustFlush || outgrownRuns(range, 0) > 0) {
            mergeNewest(map, range, outgrown);
        }
    }

    /** Makes one run of the buffer and the newest runs. Tombstones stay, because older runs may have their keys. */
    private void mergeNewest(RunMap map, KeyRange range, int runCount) {
        creditBytes -= range.bytesUpTo(runCount);
        MergedRuns merged = new MergedRuns(range.cursors(runCount), 1);
        SortedRun.Writer out = map.newRun();
        for (SortedRun.Cursor at = merged.current(); at != null; at = merged.current()) {
            RunPage untouched = merged.untouchedPage(sizes.keptBytesMin());
            if (untouched != null) {
                out.keep(untouched);
                merged.skipPage();
            } else {
                out.add(at.block, at.entry);
                merged.step();
            }
        }
        List<SortedRun> runs = new ArrayList<>(range.runs.subList(runCount, range.runs.size()));
        runs.addFirst(finish(out));
        map.replace(List.of(range), List.of(new KeyRange(range.lower, runs, range.live()).setStale(range.isStale())));
    }

    /** Turns the live entries of neighboring ranges into ranges of equal size with one run each. */
    private void rewrite(RunMap map, List<KeyRange> old) {
        List<SortedRun.Cursor> cursors = new ArrayList<>();
        long leftBytes = 0;
        for (KeyRange range : old) {
            cursors.addAll(range.cursors(range.runs.size()));
            creditBytes -= range.bytesUpTo(range.runs.size());
            leftBytes += range.live().bytes();
        }
        long partBytes = leftBytes / (leftBytes / sizes.rangeBytesMax() + 1);
        MergedRuns merged = new MergedRuns(cursors, 1);
        List<KeyRange> made = new ArrayList<>();
        while (leftBytes > 0) {
            KeyRange part = writePart(merged, map.newRun(), partBytes, leftBytes);
            made.add(part);
            leftBytes -= part.live().bytes();
        }
        map.replace(old, made);
    }

    /** A part never leaves a rest that would have to join it again. */
    private KeyRange writePart(MergedRuns merged, SortedRun.Writer out, long partBytes, long leftBytes) {
        SortKey first = null;
        int count = 0;
        for (SortedRun.Cursor at = merged.current(); at != null; at = merged.current()) {
            Block block = at.block;
            int entry = at.entry;
            RunPage untouched = merged.untouchedPage(sizes.keptBytesMin());
            RunPage kept = untouched == null || untouched.index().hasTombstones() ? null : untouched;
            if (kept != null) {
                out.keep(kept);
                count += kept.entries();
                merged.skipPage();
            } else if (block.isTombstone(entry)) {
                merged.step();
                continue;
            } else {
                out.add(block, entry);
                count++;
                merged.step();
            }
            first = first == null ? block.key(entry) : first;
            long restBytes = leftBytes - out.bytes();
            if (restBytes == 0 || (out.bytes() >= partBytes && restBytes >= sizes.rangeBytesMin())) {
                SortKey last = kept == null ? block.key(entry) : kept.lastKey();
                return new KeyRange(first, List.of(finish(out)), new Live(count, out.bytes(), first, last, 0));
            }
        }
        throw new Invariants.BrokenInvariantError("a range counts " + leftBytes + " bytes, and has " + out.bytes());
    }

    private SortedRun finish(SortedRun.Writer out) {
        SortedRun run = out.finish();
        costBytes += out.costBytes();
        return run;
    }
}
