package org.kingcobra.sim.byzantine;

/** A faulty replica falsifies replies or clock readings. */
final class ExecutionFaults {
    private ExecutionFaults() {}
}
