package org.kingcobra.bft.internal.runtime.net;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.ClientId;

/** The callbacks of a {@link Transport} to its owner. All methods run on the event loop and must not block. */
public interface TransportHandler {
    /**
     * This side's first frame, without the lane.
     *
     * @param peers the dialer's first frame, if this is the answer to it
     */
    LinkHello.Builder hello(Optional<LinkHello> peers);

    /** Links of the chain of configurations, from anybody. They arrive before the sender's key is compared with the routes. */
    default void learn(ByteString configurations) {}

    /** The first lane to a replica has a new connection. Earlier frames may be lost. */
    void linked(int replicaId, Connection connection);

    /** The first lane to a replica has no connection any more. */
    void unlinked(int replicaId);

    /** Any key has arrived here with {@link Transport#testAddress}. */
    default void reachedBy(ClientId key, String recorded) {}

    /** A frame from a replica. An exception closes the connection. */
    void fromReplica(int replicaId, FrameKind kind, ByteString payload) throws InvalidProtocolBufferException;

    /** A client has sent HELLO. The handler gives the reason for a refusal, or none: once, now or later, on any thread. */
    default void admit(Connection connection, Consumer<Optional<String>> verdict) {
        verdict.accept(Optional.empty());
    }

    /** The reason to refuse a dialer at this moment, if any. Otherwise it is opened in the same turn of the event loop. */
    default Optional<String> refusal(Connection connection) {
        return Optional.empty();
    }

    /** Whether the key is a replica's or the authority's. Its tools have the quotas of a client on the monitor lane. */
    default boolean isOperator(ClientId key) {
        return false;
    }

    /** A client or a monitor has dialed in. */
    default void clientOpened(Connection connection) {}

    /** An exception closes the connection. */
    default void fromClient(Connection connection, FrameKind kind, ByteString payload)
            throws InvalidProtocolBufferException {}

    default void clientClosed(Connection connection) {}

    /** Runs the task, on any thread, when the frames so far are handled. Until then one connection reads nothing. */
    void afterFrames(Connection connection, Runnable task);

    /** How long this connection is to read nothing; 0 if it may read. It is asked for each frame. */
    default long pauseMicros(Connection connection) {
        return 0;
    }

    /** Called once a second. Returns the payload of the heartbeat. */
    ByteString heartbeat();
}
