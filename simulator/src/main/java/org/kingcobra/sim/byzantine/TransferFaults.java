package org.kingcobra.sim.byzantine;

/** A faulty replica misleads a lagging peer, or misreports its own progress. */
final class TransferFaults {
    private TransferFaults() {}
}
