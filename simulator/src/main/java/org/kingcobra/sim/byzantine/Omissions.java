package org.kingcobra.sim.byzantine;

/** A faulty replica sends nothing, to all or to some. */
final class Omissions {
    private Omissions() {}
}
