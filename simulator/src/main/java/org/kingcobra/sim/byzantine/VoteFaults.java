package org.kingcobra.sim.byzantine;

/** A faulty replica sends votes that contradict each other or do not verify. */
final class VoteFaults {
    private VoteFaults() {}
}
