package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Digest;

class ScrubScheduleTest {
    private static final long START = 1_800_000_000;
    private static final int HOUR = 3_600;

    private final Set<Digest> seen = new HashSet<>();
    private ScrubSchedule schedule = new ScrubSchedule();

    private static List<Digest> pages(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Digest.hasher().add(i).digest())
                .toList();
    }

    /** Returns the reads in each second. */
    private IntSummaryStatistics run(long from, int seconds, List<Digest> pages) {
        IntSummaryStatistics reads = new IntSummaryStatistics();
        for (long second = from; second < from + seconds; second++) {
            List<Digest> due = schedule.takeDue(second, pages);
            seen.addAll(due);
            reads.accept(due.size());
            assertEquals(List.of(), schedule.takeDue(second, pages));
        }
        return reads;
    }

    @Test
    void aSmallStateIsReadAtUpToFourPagesASecond() {
        List<Digest> pages = pages(1_024);
        run(START, 60, pages);
        seen.clear();
        assertEquals(4 * 256, run(START + 60, 256, pages).getSum());
        assertEquals(pages.size(), seen.size());
    }

    /** Four pages a second would not suffice, and all of these pages are due in the same second. */
    @Test
    void aHugeStateIsReadWithinADayAndInSmallSteps() {
        List<Digest> pages = Collections.nCopies(400_000, Digest.ZERO);
        IntSummaryStatistics reads = run((1 << 16) - 10, 2 * HOUR, pages);
        assertEquals(pages.size(), reads.getSum());
        assertEquals(64, reads.getMax());
    }

    @Test
    void restartsSkipNoPage() {
        List<Digest> pages = pages(16_000);
        for (long from = START; from < START + 4_096 + 200; from += 200) {
            schedule = new ScrubSchedule();
            run(from, 30, pages);
        }
        assertEquals(pages.size(), seen.size());
    }

    @Test
    void aChangingSizeSkipsNoPage() {
        List<Digest> pages = pages(16_000);
        for (int step = 0; step < 14; step++) {
            run(START + 300L * step, 300, step % 2 == 0 ? pages : pages.subList(0, 5_000));
        }
        assertTrue(seen.containsAll(pages.subList(0, 5_000)));
    }

    @Test
    void thePagesOfAPauseAreReadAfterIt() {
        List<Digest> pages = pages(16_000);
        run(START, 1, pages);
        run(START + HOUR, 4_096 - HOUR, pages);
        assertEquals(pages.size(), seen.size());
    }
}
