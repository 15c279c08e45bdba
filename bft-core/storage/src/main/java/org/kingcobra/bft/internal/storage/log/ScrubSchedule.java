package org.kingcobra.bft.internal.storage.log;

import com.google.common.math.IntMath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.kingcobra.bft.model.Digest;

/**
 * Decides when the scrubber reads each page.
 *
 * <p><b>Problem.</b> Each page must be read once a day, and an idle replica should read little. A cursor would begin again at each
 * restart, so a replica that restarts often would never reach its last pages.
 *
 * <p><b>Steps.</b> A page is due in each second since the epoch that equals the start of its digest, modulo a period. The period
 * grows with the state, so that two to four pages are due in a second. Once it has reached about 18 hours, the rate grows instead.
 *
 * <p><b>Invariants.</b> Each period divides the longest one. So a page keeps its turn in that one, however the state's size changes.
 */
final class ScrubSchedule {
    private static final int PAGES_PER_SECOND = 4;
    private static final int PERIOD_SECONDS_MIN = 1 << 4;
    private static final int PERIOD_SECONDS_MAX = 1 << 16;

    /** One look at all digests plans this far ahead. A start goes back as far, which covers the downtime of a restart. */
    private static final int PLAN_SECONDS = 256;

    /** Overdue pages are read at this multiple of the rate. Even if all were due at once, the last would be read within the day. */
    private static final int CATCH_UP_FACTOR = 4;

    private static final int CATCH_UP_PAGES_MIN = 64;

    private record Turn(long second, Digest page) {}

    private final PriorityQueue<Turn> planned = new PriorityQueue<>(Comparator.comparingLong(Turn::second));
    private long firstUnplannedSecond = Long.MIN_VALUE;
    private long lastSecond = Long.MIN_VALUE;

    /**
     * The pages to read now. Some may have been deleted since they were planned.
     *
     * @param second since the epoch. It must not go back, and the caller asks about once a second or more often
     */
    List<Digest> takeDue(long second, Collection<Digest> pages) {
        if (second <= lastSecond) {
            return List.of();
        }
        lastSecond = second;
        int period = IntMath.ceilingPowerOfTwo(
                Math.clamp(pages.size() / PAGES_PER_SECOND, PERIOD_SECONDS_MIN, PERIOD_SECONDS_MAX));
        if (planned.isEmpty() && firstUnplannedSecond <= second) {
            plan(second, period, pages);
        }
        int pagesMax = Math.max(CATCH_UP_PAGES_MIN, CATCH_UP_FACTOR * (1 + pages.size() / period));
        List<Digest> due = new ArrayList<>();
        while (due.size() < pagesMax && !planned.isEmpty() && planned.element().second() <= second) {
            due.add(planned.remove().page());
        }
        return List.copyOf(due);
    }

    private void plan(long second, int period, Collection<Digest> pages) {
        int seconds = Math.min(period, PLAN_SECONDS);
        long first = firstUnplannedSecond > second - period ? firstUnplannedSecond : second - seconds + 1;
        for (Digest page : pages) {
            int phase = (page.bytes().byteAt(0) << Byte.SIZE)
                    | Byte.toUnsignedInt(page.bytes().byteAt(1));
            int delay = Math.floorMod(phase - first, period);
            if (delay < seconds) {
                planned.add(new Turn(first + delay, page));
            }
        }
        firstUnplannedSecond = first + seconds;
    }
}
