package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;

class TimelineTest {
    private static Timeline timeline() {
        return new Timeline(new StateSpace("host", new Journal()));
    }

    @Test
    void aLaterStateOfTheSameBranchIsNoFork() {
        Timeline own = timeline();
        Timeline later = timeline();
        own.add(0, 3, 7);
        later.add(0, 3, 7);
        later.add(1, 101, 8);

        assertEquals(OptionalLong.empty(), own.fork(later, 100));
    }

    @Test
    void aStartThatOnlyOneSideHasExecutedIsAFork() {
        Timeline own = timeline();
        Timeline other = timeline();
        other.add(1, 100, 8);

        assertEquals(OptionalLong.of(100), own.fork(other, 100));
        assertEquals(OptionalLong.of(100), other.fork(own, 100));
    }

    @Test
    void aReplicaThatFloodsItsListCausesNoFalseAlarmAndHidesNoOtherStart() {
        Timeline own = timeline();
        Timeline flooded = timeline();
        for (int nonce = 0; nonce < 2 * Timeline.STARTS_KEPT; nonce++) {
            own.add(3, 5, nonce);
            flooded.add(3, 5, nonce);
        }
        IntStream.range(0, Timeline.STARTS_KEPT / 2).forEach(nonce -> flooded.add(3, 60, nonce));
        assertEquals(OptionalLong.empty(), own.fork(flooded, 50));

        flooded.add(1, 40, 9);
        assertEquals(OptionalLong.of(40), own.fork(flooded, 50));
    }
}
