package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;

/**
 * Carries a replica's messages. A test wraps an embedded group's links to lose, delay or change messages
 * ({@code GroupLauncher}). The methods run on the threads of replicas and clients, and must not block.
 */
public interface Links {
    /** The protocol to which a message between replicas belongs. */
    enum Topic {
        /** An encoded {@link org.kingcobra.bft.internal.message.Message}. */
        ORDER,
        /** An encoded {@link org.kingcobra.bft.internal.storage.transfer.TransferMessage}. */
        STATE
    }

    /** Drops all messages to replicas, and delivers those to clients. It serves an engine that has links of its own. */
    Links TO_CLIENTS_ONLY = new Links() {
        @Override
        public void send(int from, int to, Topic topic, ByteString message) {}

        @Override
        public void request(int to, ByteString envelope) {}
    };

    /** A message of one replica to another. */
    void send(int from, int to, Topic topic, ByteString message);

    /** A request to one replica, from a client or from a replica's own client. */
    void request(int to, ByteString envelope);

    /** A replica's signed reply to a client. */
    default void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
        client.accept(reply);
    }

    /** An unsigned message of a replica to a client. */
    default void notice(int from, ReplicaNotice notice, Consumer<ReplicaNotice> client) {
        client.accept(notice);
    }

    /** As {@code ReplicaIo.configured}, for the replica with this id. */
    default void configured(int replicaId, ConfigurationChain chain, SortedMap<Integer, Member> peers) {}

    /** The replica with this id has left the group. */
    default void retired(int replicaId) {}
}
