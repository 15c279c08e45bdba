package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.client.Notice;
import org.kingcobra.bft.internal.embedded.GroupLauncher;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.FormatVersion;

/**
 * How a replica's messages travel. A test wraps an embedded group's links to put faults between: it loses, delays or changes what
 * passes ({@link GroupLauncher}). Called on the threads of replicas and clients: must not block.
 */
public interface Links {
    /** What a message between replicas is about. */
    enum Topic {
        /** An encoded {@link org.kingcobra.bft.internal.message.Message}. */
        ORDER,
        /** An encoded {@link org.kingcobra.bft.internal.transfer.TransferMessage}. */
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

    /** What a client, or a replica as its own client, sends to one replica. */
    void request(int to, ByteString envelope);

    /** What a replica answers, or tells a subscriber. */
    default void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
        client.accept(reply);
    }

    /** An unsigned message of a replica to a client. */
    default void notice(int from, Notice notice, Consumer<Notice> client) {
        client.accept(notice);
    }

    /** The newest format that the receiver reads. */
    default FormatVersion format(int to) {
        return FormatVersion.NEWEST;
    }

    /** As {@code ReplicaIo.configured}, for the replica in this seat. */
    default void configured(int replicaId, ConfigurationChain chain, SortedMap<Integer, Member> peers) {}

    /** The replica in this seat has left the group. */
    default void retired(int replicaId) {}
}
