package org.kingcobra.bft.internal.runtime;

import org.kingcobra.bft.internal.client.Notice;
import org.kingcobra.bft.internal.wire.SignedReply;

/** Where a replica's signed answers go. Called on the replica's thread: must not block. */
@FunctionalInterface
interface ReplySink {
    void receive(int replica, SignedReply reply);

    /** Only clients get notices; subscriptions do not. */
    default void notice(int replica, Notice notice) {}
}
