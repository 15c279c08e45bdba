package org.kingcobra.sim.byzantine;

/** A faulty replica sends damaged messages of any kind. */
final class MessageFaults {
    private MessageFaults() {}
}
