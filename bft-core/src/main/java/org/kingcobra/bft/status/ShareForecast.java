package org.kingcobra.bft.status;

import java.time.Duration;
import java.util.OptionalDouble;

/**
 * When a share of the storage will be full, if it keeps its present growth (docs/how-to/size-a-group.md). The group measures
 * that growth in its replicated state, so all replicas report the same forecast.
 *
 * @param share a party's name, {@link #AUTHORITY}, {@link #OWNER} or {@link #OPEN_GROUP}
 * @param storedBytes the bytes that count against the share. Settlements and timers can take them beyond its capacity
 * @param capacityBytes the size of the share
 * @param grownBytes the net growth during the window, which is negative if more was removed than added
 * @param window the last week of agreed time. It is shorter in a younger group, after a large removal, and if the share {@linkplain #growsFast grows fast}
 */
public record ShareForecast(String share, long storedBytes, long capacityBytes, long grownBytes, Duration window) {
    /** The name of the authority's share in a group of parties. */
    public static final String AUTHORITY = "(authority)";

    /** The name of the whole store of a single owner who lists its clients. */
    public static final String OWNER = "(owner)";

    /** The name of the whole store of a single owner who serves any key. One unlisted key can use only half of it. */
    public static final String OPEN_GROUP = "(open group)";

    /** The longest period over which growth is measured. It spans the daily and weekly cycles of a business. */
    public static final Duration WEEK = Duration.ofDays(7);

    /** A warning looks this many windows ahead. So a burst that takes a smaller part of the free bytes raises none. */
    public static final int WINDOWS_AHEAD = 4;

    /** A share that refuses writes has stopped growing, so it needs a warning regardless of its growth. */
    private static final int NEARLY_FULL_PERCENT = 95;

    /** A share refuses writes before its last byte is taken. */
    private static final int USEFUL_BYTES = 1 << 10;

    private static final double SECONDS_PER_DAY = 86_400;

    /** The part of the share that is taken, rounded down. */
    public long percent() {
        return (long) (100.0 * storedBytes / Math.max(1, capacityBytes));
    }

    /** Whether the share has grown by a quarter of its free bytes during the window. */
    public boolean growsFast() {
        return WINDOWS_AHEAD * grownBytes >= capacityBytes - storedBytes;
    }

    /** The days until the share is full; 0 if less than a KiB is free, and empty if it does not grow. */
    public OptionalDouble daysUntilFull() {
        if (capacityBytes - storedBytes < USEFUL_BYTES) {
            return OptionalDouble.of(0);
        }
        return grownBytes <= 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(window.toSeconds() / SECONDS_PER_DAY * (capacityBytes - storedBytes) / grownBytes);
    }

    /** Whether the operator must make room: the share grows fast and is full within 28 days, or it is 95 % full. */
    public boolean needsRoom() {
        return percent() >= NEARLY_FULL_PERCENT
                || (growsFast() && daysUntilFull().orElseThrow() <= WINDOWS_AHEAD * WEEK.toDays());
    }
}
