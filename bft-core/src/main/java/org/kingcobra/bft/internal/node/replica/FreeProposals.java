package org.kingcobra.bft.internal.node.replica;

import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Slot;

/**
 * Counts the leader's proposals that {@link SenderBudgets} does not charge: two for each sequence of the log in each
 * regency. This class is not thread-safe.
 */
final class FreeProposals {
    /** The proposal, and one retransmission. */
    private static final int COPIES_MAX = 2;

    private final TreeMap<Long, Integer> copies = new TreeMap<>();
    private Slot countedRegency = new Slot(0, 0, 0);

    /**
     * Whether one more proposal for this sequence is free.
     *
     * @param regency the regency that this replica has installed, which the sender cannot choose
     * @param stable the sequence after which the log begins
     * @param logEnd the last sequence of the log
     */
    boolean take(long sequence, Slot regency, long stable, long logEnd) {
        if (!regency.equals(countedRegency)) {
            countedRegency = regency;
            copies.clear();
        }
        copies.headMap(stable, /* inclusive= */ true).clear();
        boolean isFree = sequence > stable && sequence <= logEnd && copies.getOrDefault(sequence, 0) < COPIES_MAX;
        if (isFree) {
            copies.merge(sequence, 1, Integer::sum);
        }
        return isFree;
    }
}
