package org.kingcobra.bft.internal.execution.governance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;

class ReplicaStartsTest {
    private static ReplicaStarts starts() {
        return new ReplicaStarts(new StateSpace("host", new Journal()));
    }

    @Test
    void aLaterStateOfTheSameBranchIsNoFork() {
        ReplicaStarts own = starts();
        ReplicaStarts later = starts();
        own.add(0, 3, 7);
        later.add(0, 3, 7);
        later.add(1, 101, 8);

        assertEquals(OptionalLong.empty(), own.fork(later, 100));
    }

    @Test
    void aStartThatOnlyOneSideHasExecutedIsAFork() {
        ReplicaStarts own = starts();
        ReplicaStarts other = starts();
        other.add(1, 100, 8);

        assertEquals(OptionalLong.of(100), own.fork(other, 100));
        assertEquals(OptionalLong.of(100), other.fork(own, 100));
    }

    @Test
    void aReplicaThatFloodsItsListCausesNoFalseAlarmAndHidesNoOtherStart() {
        ReplicaStarts own = starts();
        ReplicaStarts flooded = starts();
        for (int nonce = 0; nonce < 2 * ReplicaStarts.STARTS_KEPT; nonce++) {
            own.add(3, 5, nonce);
            flooded.add(3, 5, nonce);
        }
        IntStream.range(0, ReplicaStarts.STARTS_KEPT / 2).forEach(nonce -> flooded.add(3, 60, nonce));
        assertEquals(OptionalLong.empty(), own.fork(flooded, 50));

        flooded.add(1, 40, 9);
        assertEquals(OptionalLong.of(40), own.fork(flooded, 50));
    }
}
