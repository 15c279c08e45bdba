package org.kingcobra.cli.fuse;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.primitives.Shorts;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.cli.fuse.ReadingsFile.Ends;
import org.kingcobra.cli.fuse.ReadingsFile.Label;

/** The readings of a file whose rounds are mixed, in columns, which take a fifth of the memory of objects. */
final class StoredReadings {
    /** The memory of one reading, including its position in the sort order. */
    private static final int READING_BYTES = 44;

    private static final int LABEL_BYTES = 200;
    private static final long MISSING = Long.MIN_VALUE;
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long bytesMax;
    private final int[] roundOf;

    /** The sensor, or its complement where the sensor has been in a later round since. */
    private final int[] sensorOf;

    /** The digits of the ends. The lower end of a missing reading is {@link #MISSING}. */
    private final long[] lows;

    private final long[] highs;
    private final short[] lowDecimals;
    private final short[] highDecimals;
    private final long[] nanos;
    private final List<Label> rounds = new ArrayList<>();
    private final Map<Object, Integer> roundByKey = new HashMap<>();
    private final int[] lastRound;
    private final int[] newestRound;
    private int size;

    /** Receives the stored readings one by one. */
    interface Sink {
        /** One reading; empty where the sensor measured nothing. */
        void reading(Label round, int sensor, Optional<Ends> reading, long nanos);
    }

    /** Expects that {@code readings} of them fit into {@code bytesMax}. */
    StoredReadings(int readings, int sensors, long bytesMax) {
        this.bytesMax = bytesMax;
        roundOf = new int[readings];
        sensorOf = new int[readings];
        lows = new long[readings];
        highs = new long[readings];
        lowDecimals = new short[readings];
        highDecimals = new short[readings];
        nanos = new long[readings];
        lastRound = new int[sensors];
        newestRound = new int[sensors];
        Arrays.fill(lastRound, -1);
        Arrays.fill(newestRound, -1);
    }

    static boolean fit(long readings, long bytesMax) {
        return readings <= Integer.MAX_VALUE - 8 && readings * READING_BYTES <= bytesMax;
    }

    /** Stores one more reading. Returns false if the memory limit is reached. */
    boolean add(Label label, int sensor, Optional<Ends> reading, long atNanos) {
        int round = roundByKey.computeIfAbsent(label.key(), _ -> rounds.size());
        if (round == rounds.size()) {
            rounds.add(label);
        }
        if (size == roundOf.length || (long) size * READING_BYTES + (long) rounds.size() * LABEL_BYTES > bytesMax) {
            return false;
        }
        boolean isBack = lastRound[sensor] != round && round <= newestRound[sensor];
        lastRound[sensor] = round;
        newestRound[sensor] = Math.max(newestRound[sensor], round);
        roundOf[size] = round;
        sensorOf[size] = isBack ? ~sensor : sensor;
        lows[size] = MISSING;
        reading.map(Ends::shortened).ifPresent(ends -> {
            lows[size] = ends.lo().unscaledValue().longValueExact();
            highs[size] = ends.hi().unscaledValue().longValueExact();
            lowDecimals[size] = Shorts.checkedCast(ends.lo().scale());
            highDecimals[size] = Shorts.checkedCast(ends.hi().scale());
        });
        nanos[size] = atNanos;
        size++;
        return true;
    }

    private int sensor(int at) {
        return sensorOf[at] < 0 ? ~sensorOf[at] : sensorOf[at];
    }

    private Ends ends(int at) {
        return new Ends(BigDecimal.valueOf(lows[at], lowDecimals[at]), BigDecimal.valueOf(highs[at], highDecimals[at]));
    }

    /**
     * Passes on all readings. Rounds are in time order if labels are times, else in order of first appearance. Within a
     * round the file's order stays.
     */
    void forEach(Sink sink) {
        for (long position : order()) {
            int at = (int) position;
            Optional<Ends> reading = lows[at] == MISSING ? Optional.empty() : Optional.of(ends(at));
            sink.reading(rounds.get(roundOf[at]), sensor(at), reading, nanos[at]);
        }
    }

    /** The positions, sorted by the rank of their round, which is in the upper 32 bits. */
    private long[] order() {
        int[] byTime = IntStream.range(0, rounds.size())
                .boxed()
                .sorted(Comparator.comparingLong(
                        round -> rounds.get(round).nanos().orElse(0)))
                .mapToInt(round -> round)
                .toArray();
        long[] rank = new long[byTime.length];
        for (int i = 0; i < byTime.length; i++) {
            rank[byTime[i]] = i;
        }
        long[] order = new long[size];
        for (int at = 0; at < size; at++) {
            order[at] = rank[roundOf[at]] << Integer.SIZE | at;
        }
        Arrays.sort(order);
        return order;
    }

    /**
     * Whether the numbering of the rounds is implausible. It is if more than tau sensors have two readings for one
     * round. It also is if one sensor returns to several earlier rounds, as after a reset of its counter.
     */
    boolean areNumbersDoubtful(int tau) {
        Map<Integer, Integer> firstOfRound = new HashMap<>();
        Map<Integer, Integer> repeatedLate = new HashMap<>();
        Set<Integer> repeating = new HashSet<>();
        boolean startsAgain = false;
        int round = -1;
        for (long position : order()) {
            int at = (int) position;
            if (roundOf[at] != round) {
                round = roundOf[at];
                firstOfRound.clear();
            }
            if (lows[at] == MISSING) {
                continue;
            }
            Integer first = firstOfRound.putIfAbsent(sensor(at), at);
            if (first != null && !ends(first).isSame(ends(at))) {
                repeating.add(sensor(at));
                Integer other = sensorOf[at] < 0 ? repeatedLate.put(sensor(at), round) : null;
                startsAgain |= other != null && other != round;
            }
        }
        return startsAgain || repeating.size() > tau;
    }

    /**
     * The hours in which clocks were put back. In such an hour a sensor's time jumps by a minute to an hour, against
     * the direction of the file.
     */
    RangeSet<Long> hoursTwice() {
        RangeSet<Long> twice = TreeRangeSet.create();
        long[] before = new long[lastRound.length];
        boolean[] isKnown = new boolean[lastRound.length];
        boolean isBackwards = isBackwards();
        for (int i = 0; i < size; i++) {
            int at = isBackwards ? size - 1 - i : i;
            int sensor = sensor(at);
            long back = before[sensor] - nanos[at];
            if (isKnown[sensor] && back >= MINUTE_NANOS && back <= HOUR_NANOS) {
                long start = Math.floorDiv(nanos[at], HOUR_NANOS) * HOUR_NANOS;
                twice.add(Range.closedOpen(start, Math.floorDiv(before[sensor], HOUR_NANOS) * HOUR_NANOS + HOUR_NANOS));
            }
            before[sensor] = nanos[at];
            isKnown[sensor] = true;
        }
        return twice;
    }

    /** Whether the newest readings come first. */
    private boolean isBackwards() {
        long[] before = new long[lastRound.length];
        long rises = 0;
        for (int at = 0; at < size; at++) {
            rises += Long.signum(nanos[at] - before[sensor(at)]);
            before[sensor(at)] = nanos[at];
        }
        return rises < 0;
    }
}
