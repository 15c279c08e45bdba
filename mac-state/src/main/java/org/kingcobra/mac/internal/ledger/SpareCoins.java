package org.kingcobra.mac.internal.ledger;

import org.kingcobra.bft.state.IntColumn;
import org.kingcobra.bft.state.LongColumn;
import org.kingcobra.bft.state.StateSpace;

/**
 * The coins that were handed in for change, as one stack for each denomination. Change comes from here first. So the ledger has no
 * more coins of a denomination than were ever in use at one time, however many payments it makes.
 */
public final class SpareCoins {
    /** The stack of nodes that hold no coin. The stack of a denomination is its index plus 1. */
    private static final int UNUSED = 0;

    /** The top node of each stack, counted from 1; 0 if it is empty. */
    private final IntColumn tops;

    /** Each node has a serial number in its upper half, and the node below it in its lower half. */
    private final LongColumn nodes;

    public SpareCoins(StateSpace space) {
        tops = space.ints("spares.tops");
        nodes = space.longs("spares");
    }

    public void add(int denomination, int serial) {
        int node = pop(UNUSED);
        push(denomination + 1, node == 0 ? nodes.add(0) + 1 : node, serial);
    }

    /** Removes a coin of this denomination, and returns its serial number; 0 if there is none. */
    public int take(int denomination) {
        int node = pop(denomination + 1);
        if (node == 0) {
            return 0;
        }
        int serial = (int) (nodes.get(node - 1) >>> Integer.SIZE);
        push(UNUSED, node, 0);
        return serial;
    }

    private void push(int stack, int node, int serial) {
        if (stack >= tops.size()) {
            tops.grow(stack + 1 - tops.size());
        }
        nodes.set(node - 1, (long) serial << Integer.SIZE | tops.get(stack));
        tops.set(stack, node);
    }

    private int pop(int stack) {
        int node = stack < tops.size() ? tops.get(stack) : 0;
        if (node != 0) {
            tops.set(stack, (int) nodes.get(node - 1));
        }
        return node;
    }
}
