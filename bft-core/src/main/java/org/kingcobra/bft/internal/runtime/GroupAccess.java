package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.node.client.ClientCore;
import org.kingcobra.bft.internal.node.client.ClientEffect;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.LinkRelayOffer;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaFault;

/** The services that a client needs from its group. */
public interface GroupAccess extends ClientCore.GroupView {
    /** The verified configurations. Clients ask at each reply, so a shell keeps the chain in a field. */
    default ConfigurationChain configurations() {
        return ConfigurationChain.of(genesis());
    }

    @Override
    default Optional<Digest> historyId() {
        return Optional.of(genesis().groupId());
    }

    /** As {@link org.kingcobra.bft.Client#id}, for the client that has this key. */
    default ClientId clientOf(ClientId key) {
        return key;
    }

    /** Hands an envelope to every replica; does not wait. */
    void submitToAll(ByteString envelope);

    /** Throws {@link UnsupportedOperationException} for an operation whose effect this kind of group could not carry out. */
    default void checkSupported(RequestedOperation operation) {}

    /** The largest payload that an envelope of this group can carry. */
    HeapShares.PayloadLimit payloadLimit();

    /** Hands an envelope to one replica; does not wait. */
    void submitTo(int replica, ByteString envelope);

    /** Whether the engine's replicas send leader hints, and answer only if an envelope names them (rule 23). */
    boolean routesToLeader();

    @Override
    default int draw(int bound) {
        return GroupClient.RANDOM.nextInt(bound);
    }

    /** Whether the engine's replicas answer unordered reads. */
    boolean readsUnordered();

    /** Hands an unordered read to one replica; does not wait. */
    void read(GroupClient client, ClientEffect.SendRead<?> read);

    /** Offers another key's envelope to one replica; does not wait. Only an engine that reads unordered takes offers. */
    default void offer(GroupClient relay, int replica, LinkRelayOffer offer) {
        throw new UnsupportedOperationException("this engine relays no envelopes");
    }

    /** Hands another key's envelope to a replica that has found its offer open; does not wait. */
    default void relayTo(int replica, ByteString envelope) {
        submitTo(replica, envelope);
    }

    SignatureCheck signatures();

    /** Asks a replica's history to sign a batch again. The answer is empty if it does not. The caller must end its wait by completing the future. */
    default CompletableFuture<ByteString> attest(int replica, HeadProto batch) {
        return CompletableFuture.completedFuture(ByteString.EMPTY);
    }

    /** The executor on which clients process the replicas' messages. */
    Executor workers();

    /** The executor on which clients complete futures. Their callbacks may block. */
    Executor callbacks();

    /** The executor on which clients call listeners, which may block. */
    Executor listeners();

    void later(Runnable task, long delayNanos);

    /** Has {@link GroupClient#onTimer} called periodically, while a client awaits anything. */
    void setTimer();

    /** The failure of a call that has waited for the first connection until its deadline. */
    default ClientException whyNotConnected() {
        return new NotSentException("the client has not reached the group within its timeout");
    }

    void subscribe(String topic, EventSink sink);

    /** As {@link org.kingcobra.bft.Client#awaitConnected}. */
    default void awaitConnected() {}

    /** An operation has expired, so {@link #freshOperation} may be below a watermark. */
    default void refreshNumber() {}

    void unsubscribe(String topic, EventSink sink);

    void detach(GroupClient client);

    /** The proofs that replicas have reported against each other. */
    List<ReplicaFault> reported();

    /** Receives a replica's signed answers. It is called on the replica's thread, and must not block. */
    @FunctionalInterface
    interface ReplySink {
        void receive(int replica, SignedReply reply);

        /** An unsigned message of a replica. */
        default void notice(int replica, ReplicaNotice notice) {}

        /** A verdict or an answer for an envelope that this client has offered to relay. */
        default void relayed(int replica, LinkRelayReply reply) {}
    }

    /** Receives the hints at one topic that its client may read. It is called on the replica's thread, and must not block. */
    interface EventSink {
        ClientId reader();

        void receive(int replica, ReplicaNotice.EventHint hint);
    }

    /** Whether the replicas refuse this client's connections, because its party is suspended. */
    default boolean isSuspended() {
        return false;
    }
}
