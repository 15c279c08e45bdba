package org.kingcobra.arbiter;

import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;

/** What every part of the service works with. */
record ArbiterContext(ArbiterRules rules, ArbiterState state, Examiner examiner, Neighbours neighbours) {
    /** Bytes that are hashed, decoded or answered in one step of work. */
    static final int BYTES_PER_STEP = 4;

    /** One command under execution. */
    record Turn(Ordered command, Context context) {
        ClientId client() {
            return command.client();
        }

        long nowMicros() {
            return command.agreedTimeMicros();
        }
    }
}
