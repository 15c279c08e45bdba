package org.kingcobra.request;

import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;

/** One command under execution: who asks, when, and what it may cause. */
record Call(Ordered command, Context context) {
    ClientId client() {
        return command.client();
    }

    long nowMicros() {
        return command.agreedTimeMicros();
    }

    boolean timeIsKnown() {
        return nowMicros() > 0;
    }
}
