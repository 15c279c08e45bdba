package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BacklogTest {
    private static final long PERIOD_MICROS = OrderSettings.DEFAULT.leaderTimeoutMicros() / 4;

    private final Backlog backlog = new Backlog(OrderSettings.DEFAULT, 1);

    /** As after a change of leaders, in which little was ordered. */
    @Test
    void oneSlowMomentDoesNotKeepAGroupSlow() {
        long first = backlog.bytesMax();
        backlog.ordered(1, 10 * PERIOD_MICROS, 10 * PERIOD_MICROS);
        assertTrue(backlog.bytesMax() < first);
        backlog.ordered(1, 0, 11 * PERIOD_MICROS);
        assertEquals(first, backlog.bytesMax());
    }

    @Test
    void aFastGroupNeedNotWaitForTheEndOfAPeriod() {
        backlog.ordered(1_000, 0, 1);
        assertEquals(1_000, backlog.bytesMax());
    }

    @Test
    void aGroupThatIsLateMayHaveAsMuchPendingAsItHasOrderedInAPeriod() {
        backlog.ordered(1_000, 2 * PERIOD_MICROS, 2 * PERIOD_MICROS);
        assertEquals(500, backlog.bytesMax());
    }
}
