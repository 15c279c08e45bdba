package org.kingcobra.sim.byzantine;

/** A faulty replica falsifies STOPDATA or SYNC. */
final class LeaderChangeFaults {
    private LeaderChangeFaults() {}
}
