package org.kingcobra.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class QosTest {
    @Test
    void aRequestMovesTheAverageByA64thOfTheWayToItsMark() {
        assertEquals(507_812, Qos.afterReply(Qos.INITIAL_MILLIONTHS, 0, 1_000));
        assertEquals(503_906, Qos.afterReply(Qos.INITIAL_MILLIONTHS, 500, 1_000));
        assertEquals(500_000, Qos.afterReply(Qos.INITIAL_MILLIONTHS, 1_000, 1_000));
        assertEquals(492_187, Qos.afterFailure(Qos.INITIAL_MILLIONTHS));
    }

    @Test
    void extremeTimesStayOnTheScale() {
        assertEquals(Qos.MAX_MILLIONTHS, Qos.afterReply(Qos.MAX_MILLIONTHS, Long.MIN_VALUE, 1));
        assertEquals(0, Qos.afterReply(0, Long.MAX_VALUE, 1));
        assertEquals(500_000, Qos.afterReply(500_000, Long.MAX_VALUE, Long.MAX_VALUE));
        assertThrows(IllegalArgumentException.class, () -> Qos.afterReply(0, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> Qos.afterFailure(-1));
    }

    @Test
    void anOutageIsHalfForgottenAfter45Replies() {
        int qos = Qos.MAX_MILLIONTHS;
        for (int request = 0; request < 1_000; request++) {
            qos = Qos.afterFailure(qos);
        }
        assertEquals(0, qos);
        int replies = 0;
        for (; qos < Qos.INITIAL_MILLIONTHS; replies++) {
            qos = Qos.afterReply(qos, 0, 1_000);
        }
        assertEquals(45, replies);
    }
}
