package org.kingcobra.mac.internal.ledger;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.WorkMeter;

/**
 * The ranges of serial numbers in which a holder has received coins by name, so that a payment need not search elsewhere. A range
 * may also have coins that have left again, until a scan drops them.
 *
 * <p>A transfer takes nanoseconds for a coin, and cannot write to a map. So the heap has a holder's six newest ranges, and they
 * go to disk together. For a holder of hundreds of scattered coins even that is too slow. It gets one <i>wide</i> range around them.
 */
public final class ReceivedCoinRanges {
    /** The most ranges of a holder on disk. Only this many coins of one command can cause a write there. */
    private static final int RANGES_MAX = 256;

    /** One cache line for each holder: both ends of the wide range, then the newest ranges. An unused word is 0. */
    private static final int WORDS = 8;

    private static final int NEWEST = 2;

    /** A newest range has its length in the lower bits, and its first serial number above them. */
    private static final int LENGTH_BITS = 20;

    private static final long LENGTH_MAX = (1 << LENGTH_BITS) - 1;

    /** A scan asks whether it may end after this many serial numbers. */
    private static final int STRIDE = 256;

    private static final int RANGE_STEPS = 8;
    private static final int PASSED_PER_STEP = 32;
    private static final int FOUND_PER_STEP = 8;

    /** The serial numbers from one to just before another. */
    private record SerialRange(long from, long to) {}

    /** @param resumeAt where the last scan has ended, so that the next does not pass the same useless coins first */
    private record StoredRanges(ByteString startsAndLengths, long resumeAt) {
        static final StoredRanges NONE = new StoredRanges(ByteString.EMPTY, 0);
    }

    private final Coins coins;
    private final WorkMeter work;
    private final LongColumn words;
    private final ServiceMap<Integer, StoredRanges> older;

    public ReceivedCoinRanges(Coins coins, Definition service) {
        this.coins = coins;
        work = service.space().work();
        words = service.space().longs("arrivals");
        older = service.map("arrivals.older", Integer.class, StoredRanges.class);
    }

    private int start(int holder) {
        if (holder * WORDS > words.size()) {
            words.grow(holder * WORDS - words.size());
        }
        return (holder - 1) * WORDS;
    }

    /** Notes free coins of a holder. */
    public void addAll(int holder, List<Long> serials) {
        for (int i = 0; i < serials.size(); i++) {
            add(holder, serials.get(i), 1, i);
        }
    }

    /**
     * Notes fewer than 2^20 consecutive coins.
     *
     * @param element the index of the first in its command
     */
    public void add(int holder, long first, int count, int element) {
        int start = start(holder);
        if ((first >= words.get(start) && first + count <= words.get(start + 1)) || addToNewest(start, first, count)) {
            return;
        }
        if (element < RANGES_MAX && words.get(start) == 0) {
            moveToDisk(holder);
            words.set(start + NEWEST, first << LENGTH_BITS | count);
        } else {
            widen(start, first, first + count);
        }
    }

    private boolean addToNewest(int start, long first, int count) {
        for (int at = start + NEWEST; at < start + WORDS; at++) {
            long word = words.get(at);
            long from = word == 0 ? first : word >>> LENGTH_BITS;
            long length = Math.max(word & LENGTH_MAX, first + count - from);
            if (first >= from && first <= from + (word & LENGTH_MAX) && length <= LENGTH_MAX) {
                words.set(at, from << LENGTH_BITS | length);
                return true;
            }
        }
        return false;
    }

    private void widen(int start, long from, long to) {
        words.set(start, words.get(start) == 0 ? from : Math.min(from, words.get(start)));
        words.set(start + 1, Math.max(to, words.get(start + 1)));
    }

    private void moveToDisk(int holder) {
        StoredRanges old = older.getOrDefault(holder, StoredRanges.NONE);
        List<SerialRange> ranges = ranges(holder, old);
        if (ranges.size() > RANGES_MAX) {
            ranges.removeIf(range -> range.to - range.from <= CoinLocator.COINS
                    && coins.scan(holder, range.from, range.to, coin -> {}) == 0);
            if (ranges.size() > RANGES_MAX / 2) {
                store(holder, old, List.of(), 0);
                widen(start(holder), ranges.get(0).from, ranges.get(ranges.size() - 1).to);
                return;
            }
        }
        store(holder, old, ranges, old.resumeAt);
    }

    /** Passes on a holder's free coins until they are enough. The ranges that it has passed shrink to the coins in them. */
    public void scan(int holder, LongConsumer found, BooleanSupplier hasEnough) {
        StoredRanges old = older.getOrDefault(holder, StoredRanges.NONE);
        ArrayDeque<SerialRange> ahead = rotated(ranges(holder, old), old.resumeAt);
        List<SerialRange> kept = new ArrayList<>();
        long resumeAt = 0;
        long passed = 0;
        while (!ahead.isEmpty()) {
            SerialRange range = ahead.remove();
            long from = Math.min(range.to, coins.skipReaped(range.from));
            long to = Math.min(range.to, from + STRIDE);
            if (to < range.to) {
                ahead.addFirst(new SerialRange(to, range.to));
            }
            LongSummaryStatistics own = new LongSummaryStatistics();
            int count = coins.scan(holder, from, to, found.andThen(own));
            work.spend(1 + (to - from) / PASSED_PER_STEP + count / FOUND_PER_STEP);
            passed += to - from;
            if (count > 0) {
                kept.add(new SerialRange(own.getMin(), own.getMax() + 1));
                if (passed >= STRIDE && hasEnough.getAsBoolean()) {
                    resumeAt = from;
                    break;
                }
            }
        }
        kept.addAll(ahead);
        List<SerialRange> ranges = joined(kept, 0);
        for (long gap = STRIDE; ranges.size() > RANGES_MAX; gap *= 2) {
            ranges = joined(ranges, gap);
        }
        store(holder, old, ranges, resumeAt);
    }

    private static ArrayDeque<SerialRange> rotated(List<SerialRange> ranges, long first) {
        ArrayDeque<SerialRange> rotated = new ArrayDeque<>();
        ranges.stream()
                .filter(range -> range.to > first)
                .forEach(range -> rotated.add(new SerialRange(Math.max(first, range.from), range.to)));
        ranges.stream()
                .filter(range -> range.from < first)
                .forEach(range -> rotated.add(new SerialRange(range.from, Math.min(first, range.to))));
        return rotated;
    }

    /** Tests whether a scan for this holder would reach a serial number. */
    public LongPredicate covered(int holder) {
        List<SerialRange> ranges = ranges(holder, older.getOrDefault(holder, StoredRanges.NONE));
        return serial -> ranges.stream().anyMatch(range -> range.from <= serial && serial < range.to);
    }

    /** All ranges of a holder, ascending and disjoint. */
    private List<SerialRange> ranges(int holder, StoredRanges stored) {
        List<SerialRange> ranges = new ArrayList<>();
        long[] numbers = Varints.unpack(stored.startsAndLengths);
        for (int i = 0; i < numbers.length; i += 2) {
            ranges.add(new SerialRange(numbers[i], numbers[i] + numbers[i + 1]));
        }
        int start = (holder - 1) * WORDS;
        if (start < words.size()) {
            ranges.add(new SerialRange(words.get(start), words.get(start + 1)));
            for (int at = start + NEWEST; at < start + WORDS; at++) {
                long from = words.get(at) >>> LENGTH_BITS;
                ranges.add(new SerialRange(from, from + (words.get(at) & LENGTH_MAX)));
            }
        }
        ranges.removeIf(range -> range.from == range.to);
        return joined(ranges, 0);
    }

    /** Sorts ranges, and joins those that lie at most a gap apart. */
    private List<SerialRange> joined(List<SerialRange> ranges, long gap) {
        work.spend((long) RANGE_STEPS * ranges.size());
        ranges.sort(Comparator.comparingLong(SerialRange::from));
        List<SerialRange> joined = new ArrayList<>();
        for (SerialRange range : ranges) {
            int last = joined.size() - 1;
            if (last >= 0 && range.from - joined.get(last).to <= gap) {
                joined.set(last, new SerialRange(joined.get(last).from, Math.max(range.to, joined.get(last).to)));
            } else {
                joined.add(range);
            }
        }
        return joined;
    }

    /** Replaces all ranges of a holder. */
    private void store(int holder, StoredRanges old, List<SerialRange> ranges, long resumeAt) {
        int start = start(holder);
        for (int at = start; at < start + WORDS; at++) {
            words.set(at, 0);
        }
        long[] numbers = new long[2 * ranges.size()];
        for (int i = 0; i < ranges.size(); i++) {
            numbers[2 * i] = ranges.get(i).from;
            numbers[2 * i + 1] = ranges.get(i).to - ranges.get(i).from;
        }
        StoredRanges next = new StoredRanges(Varints.pack(numbers), resumeAt);
        if (ranges.isEmpty()) {
            older.remove(holder);
        } else if (!next.equals(old)) {
            older.put(holder, next);
        }
    }
}
