package org.kingcobra.bft.internal.engine;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.EngineGuarantees;

/** A running group of replicas' ordering layers. All methods are safe to call from any thread. */
public interface OrderingEngine extends AutoCloseable {
    EngineGuarantees guarantees();

    /**
     * Hands an envelope to every replica's ordering layer. Never throws for what the bytes are; drops them where a replica is crashed,
     * overloaded or closed: the client retries.
     */
    void submit(ByteString envelope);

    /** As {@link #submit(ByteString)}, to one replica alone. */
    void submit(int replica, ByteString envelope);

    /** Stops one replica abruptly, in mid-batch: its threads, sockets and timers. Idempotent; returns when it is mute. */
    void crash(int replica);

    /** Stops everything and returns when no thread, port or timer is left. Idempotent. */
    @Override
    void close();
}
