package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.Optional;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;

/**
 * The fields of a small client request (envelope) that determine which replicas send the reply, and how long they cache
 * it.
 *
 * @param floor the lowest number of an operation whose reply the client still awaits
 */
public record EnvelopeHeader(Routing routing, long floor, long lastOperation) {
    /** The result is empty if the bytes have no routing, or are no envelope. This checks no signature. */
    public static Optional<EnvelopeHeader> of(ByteString envelope) {
        if (envelope.size() > Routing.OPERATION_BYTES_MAX + Limits.ENVELOPE_OVERHEAD_BYTES) {
            return Optional.empty();
        }
        try {
            ByteString signed = SignedEnvelope.parseFrom(aliasing(envelope)).getBody();
            EnvelopeBody body = EnvelopeBody.parseFrom(aliasing(signed));
            if (!body.hasLeader() || body.getClient().size() != ClientId.BYTES) {
                return Optional.empty();
            }
            ClientId key = new ClientId(ByteString.copyFrom(body.getClient().asReadOnlyByteBuffer()));
            return Optional.of(new EnvelopeHeader(
                    new Routing(new ClientInstance(key, body.getInstance()), body.getLeader(), body.getRepliers()),
                    body.getFloor(),
                    body.getFirstOperation() + body.getOperationsCount() - 1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static CodedInputStream aliasing(ByteString bytes) {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        return input;
    }
}
