package org.kingcobra.sim.check;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.internal.order.Message;

/** Hears every word between replicas as well: most of what happens in a run, and of no interest to most invariants. */
public interface MessageCheck extends Check {
    /** A replica says something to one peer or several, perhaps not for the first time. */
    default void said(long atMicros, int seat, Message message) {}

    /** An envelope has come to a replica from the client that signed it. */
    default void arrived(int seat, ByteString envelope) {}

    /** A message of a replica that misbehaves has reached a correct one. */
    default void heard(long atMicros, int seat, Message message) {}
}
