package org.kingcobra.bft.internal.bftsmart;

/** Whether a replica may still act, how a part of it that noticed harm stops the whole, and how work comes back. */
interface Lifeline {
    /** From then on it neither executes nor processes anything. */
    boolean isCut();

    /** Fail-stop: idempotent, does not wait, may be called by any thread of the replica. */
    void halt(String reason);

    /** An envelope that was ordered is to be ordered again. */
    default void orderAgain(byte[] envelope) {}
}
