package org.kingcobra.mac.internal.ledger;

import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/**
 * Coins that were handed in for change, as one short stack for each denomination. Change comes from here first, so most payments
 * need no new coin.
 */
public final class SpareCoins {
    /** One merge hands in about this many coins. */
    private static final int STACK_MAX = 32;

    private final int denominations;

    /** Rows with one element for each denomination: first the heights of the stacks, then their coins from the bottom up. */
    private final LongColumn rows;

    public SpareCoins(StateSpace space, int denominations) {
        this.denominations = denominations;
        rows = space.longs("spares");
    }

    private int height(int denomination) {
        return denomination < rows.size() ? (int) rows.get(denomination) : 0;
    }

    /** Keeps a coin, unless its stack is full. */
    public boolean offer(int denomination, long serial) {
        int height = height(denomination) + 1;
        if (height > STACK_MAX) {
            return false;
        }
        int at = height * denominations + denomination;
        rows.grow(Math.max(0, at + 1 - rows.size()));
        rows.set(at, serial);
        rows.set(denomination, height);
        return true;
    }

    /** Removes a coin of this denomination, and returns its serial number; 0 if there is none. */
    public long take(int denomination) {
        int height = height(denomination);
        if (height == 0) {
            return 0;
        }
        rows.set(denomination, height - 1L);
        return rows.get(height * denominations + denomination);
    }
}
