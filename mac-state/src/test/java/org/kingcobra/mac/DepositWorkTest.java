package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/** The search for a deposit pays before it scans, and only for the coins that it passes. */
class DepositWorkTest {
    private static final int COINS = 200_000;

    private final Journal journal = new Journal();
    private final StateSpace space = new StateSpace("ledger", journal);
    private final LedgerState state =
            new LedgerState(new LedgerConfiguration(Cast.MINT.id(), COINS, List.of(1L)), space);
    private final Escrows escrows =
            (Escrows) ((Dispatcher) Services.define(space, service -> new Escrows(state, service))).implementation();

    private List<Long> lock(int onlyCoin, long steps) {
        for (int coin = 1; coin <= COINS; coin++) {
            state.coins.mint(0, coin == onlyCoin ? 1 : 2, coin);
        }
        journal.work().start(steps);
        return escrows.lockDeposit(new Escrow(1, Cast.BOB.id(), List.of(), 0), 1);
    }

    @Test
    void anEarlyCoinIsCheap() {
        assertEquals(List.of(7L), lock(7, 1_000));
    }

    @Test
    void theLastCoinIsFound() {
        assertEquals(List.of((long) COINS), lock(COINS, 7_000));
    }

    @Test
    void theSearchEndsWithItsBudget() {
        assertThrows(WorkMeter.ExhaustedException.class, () -> lock(COINS, 1_000));
        assertTrue(state.coins.isFree(COINS));
    }
}
