package org.kingcobra.sim.internal.kernel;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.sim.random.RandomStream;

/**
 * A message between nodes. Messages are immutable, so they travel as objects. Only a corrupted one is encoded and
 * decoded.
 */
public sealed interface SimMessage {
    ByteString bytes();

    /** The message after one bit has flipped; empty if it can no longer be decoded. */
    default Optional<SimMessage> corrupted(RandomStream random) {
        return read(BitFlips.flipOne(bytes(), random));
    }

    /** A changed SUSPECT is lost, as under TLS. So is a changed vote where replicas trust their links. Any other arrives. */
    static SimNetwork.Corruption<SimMessage> corruption(OrderSettings settings) {
        boolean areTrusted = settings.shortcuts().trustsLinks();
        return (message, random) -> message.corrupted(random)
                .filter(changed -> !(changed instanceof Ordering ordering
                        && (ordering.message() instanceof Message.Suspect
                                || (areTrusted && ordering.message() instanceof Message.VoteMessage))));
    }

    /** Decodes a corrupted message of this kind. By default the link drops it. */
    default Optional<SimMessage> read(ByteString bytes) {
        return Optional.empty();
    }

    /** A message of the ordering protocol. */
    record Ordering(Message message) implements SimMessage {
        @Override
        public ByteString bytes() {
            return MessageCodec.encode(message);
        }

        @Override
        public Optional<SimMessage> read(ByteString bytes) {
            return MessageCodec.decode(bytes).map(Ordering::new);
        }
    }

    /** A message of state transfer. */
    record Transfer(TransferMessage message) implements SimMessage {
        @Override
        public ByteString bytes() {
            return TransferCodec.encode(message);
        }

        @Override
        public Optional<SimMessage> read(ByteString bytes) {
            return TransferCodec.decode(bytes).map(Transfer::new);
        }
    }

    /** From a client: a signed envelope. */
    record Request(ByteString bytes) implements SimMessage {
        @Override
        public Optional<SimMessage> read(ByteString changed) {
            return Optional.of(new Request(changed));
        }
    }

    /** To a client: the replica's signed answer. Clients trust their links, so a corrupted one is lost, as under TLS. */
    record Answer(SignedReply reply) implements SimMessage {
        @Override
        public ByteString bytes() {
            return reply.toByteString();
        }
    }

    /** To a client: the leader of the regency that the replica has installed. The link drops a corrupted one. */
    record Hint(LeaderHint hint) implements SimMessage {
        @Override
        public ByteString bytes() {
            return ByteString.copyFrom(Longs.toByteArray(hint.regency()));
        }
    }

    /** To a client: a topic has new events. The link drops a corrupted one. */
    record EventHint(ReplicaNotice.EventHint hint) implements SimMessage {
        @Override
        public ByteString bytes() {
            return ByteString.copyFromUtf8(hint.topic() + " " + hint.sequence());
        }
    }

    /**
     * From a client: a fast read. It is not signed, because the link authenticates its sender and drops a corrupted
     * one.
     *
     * @param number its number among the client's reads
     * @param minimum the sequence that the replica must have executed before it answers
     * @param operation empty if the client wants only the mark
     */
    record Read(long number, long minimum, Optional<RequestedOperation> operation) implements SimMessage {
        @Override
        public ByteString bytes() {
            return operation.map(RequestedOperation::payload).orElse(ByteString.EMPTY);
        }
    }

    /** To a client: the replica's pool has refused its envelope. The link drops a corrupted one. */
    record Refusal(ReplicaNotice.Busy busy) implements SimMessage {
        @Override
        public ByteString bytes() {
            return busy.client().client().key();
        }
    }

    /** To a client: the envelope that it has repeated is spent. The link drops a corrupted one. */
    record Spent(ReplicaNotice.Spent notice) implements SimMessage {
        @Override
        public ByteString bytes() {
            return notice.envelope().sender().client().key();
        }
    }

    /** To a client: the response to a fast read. */
    record ReadAnswer(long number, ReadResponse answer) implements SimMessage {
        @Override
        public ByteString bytes() {
            return answer.result().orElse(ByteString.EMPTY);
        }
    }
}
