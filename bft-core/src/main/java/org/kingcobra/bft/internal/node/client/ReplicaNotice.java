package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.request.SpentEnvelope;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;

/** An unsigned message from one replica to a client. The link authenticates it, so it is no evidence. */
public sealed interface ReplicaNotice {
    /** The answer to the client's unordered read with this number. */
    record ReadReply(long number, ReadResponse answer) implements ReplicaNotice {}

    /** The replica follows another leader than the client assumes, or has just lost the lead. */
    record Leader(LeaderHint hint) implements ReplicaNotice {}

    /** The batch with this sequence has published events of a topic. */
    record EventHint(String topic, long sequence) implements ReplicaNotice {}

    /** The replica will not order an envelope again, so the client must recall its answer. */
    record Spent(SpentEnvelope envelope) implements ReplicaNotice {}

    /** The replica has no capacity for an envelope now. */
    record Busy(ClientInstance client, long firstOperation, String reason) implements ReplicaNotice {
        /** The notice for the client that the envelope names; empty if it names none. Checks no signature. */
        public static Optional<Busy> of(ByteString envelope, String reason) {
            return BoundedProtoParser.tryParse(SignedEnvelope.getDefaultInstance(), envelope)
                    .flatMap(signed -> BoundedProtoParser.tryParse(EnvelopeBody.getDefaultInstance(), signed.getBody()))
                    .filter(body -> body.getClient().size() == ClientId.BYTES)
                    .map(body -> new Busy(
                            new ClientInstance(new ClientId(body.getClient()), body.getInstance()),
                            body.getFirstOperation(),
                            reason));
        }
    }
}
