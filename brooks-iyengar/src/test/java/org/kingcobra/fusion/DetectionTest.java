package org.kingcobra.fusion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The test for drift of docs/explanation/fusion.md, section 8, step by step. */
class DetectionTest {
    @Test
    void statesThatNoHistoryGivesAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> new DriftCusum(-1, 0));
        assertThrows(IllegalArgumentException.class, () -> new DriftCusum(0, DriftCusum.SUM_MAX_MICROS + 1));
    }

    @Test
    void aBiasOfOneHalfWidthDriftsFromTheFifthRoundOnEitherSide() {
        DriftCusum above = DriftCusum.start();
        DriftCusum below = DriftCusum.start();
        for (int round = 1; round <= 5; round++) {
            above = above.next(new Interval(0, 20), Interval.point(0));
            below = below.next(new Interval(-20, 0), Interval.point(0));
            // 0.65 a round: 2.6 after four, 3.25 after five
            assertEquals(round == 5, above.isDrifting());
            assertEquals(above.belowMicros(), below.aboveMicros());
            assertEquals(above.aboveMicros(), below.belowMicros());
        }
        assertEquals(new DriftCusum(3_250_000, 0), above);
    }

    @Test
    void deviationsWithinTheAllowanceLeaveNoTrace() {
        DriftCusum state = DriftCusum.start();
        for (int round = 0; round < 1000; round++) {
            state = state.next(new Interval(-65, 135), Interval.point(0))
                    .next(new Interval(-135, 65), Interval.point(0));
        }
        assertEquals(DriftCusum.start(), state);
    }

    @Test
    void aRepairedSensorStopsDriftingWithinNineRounds() {
        DriftCusum state = DriftCusum.start();
        for (int round = 0; round < 1000; round++) {
            state = state.next(new Interval(500, 520), Interval.point(0));
        }
        assertEquals(new DriftCusum(DriftCusum.SUM_MAX_MICROS, 0), state);
        for (int round = 0; round < 9; round++) {
            assertTrue(state.isDrifting());
            state = state.next(new Interval(-10, 10), Interval.point(0));
        }
        assertFalse(state.isDrifting());
    }

    @Test
    void deviationsAreExactAndBoundedOverTheWholeRange() {
        long most = DriftCusum.DEVIATION_MAX_MICROS;
        // [4, 6] against [4, 5]: half a unit off, half of the half-width
        assertEquals(500_000, DriftCusum.deviationMicros(new Interval(4, 6), new Interval(4, 5)));
        assertEquals(-333_333, DriftCusum.deviationMicros(new Interval(-4, 2), Interval.point(0)));
        assertEquals(0, DriftCusum.deviationMicros(Interval.point(7), Interval.point(7)));
        assertEquals(most, DriftCusum.deviationMicros(Interval.point(8), Interval.point(7)));
        assertEquals(-most, DriftCusum.deviationMicros(new Interval(-2_000_001, -2_000_000), Interval.point(1)));
        Interval widest = new Interval(-Interval.LIMIT, Interval.LIMIT);
        assertEquals(-1_000_000, DriftCusum.deviationMicros(widest, Interval.point(Interval.LIMIT)));
        Interval far = new Interval(Interval.LIMIT - 2, Interval.LIMIT);
        assertEquals(most, DriftCusum.deviationMicros(far, Interval.point(-Interval.LIMIT)));
    }
}
