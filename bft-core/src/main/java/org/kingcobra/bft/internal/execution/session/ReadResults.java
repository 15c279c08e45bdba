package org.kingcobra.bft.internal.execution.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.util.wire.OperationResult;

/** Encodes the answers to unordered reads. Equal answers give equal bytes. */
public final class ReadResults {
    private ReadResults() {}

    public static ByteString encode(Reply reply) {
        return SessionCodec.encode(reply).toByteString();
    }

    /** Empty if the bytes are no answer. */
    public static Optional<Reply> decode(ByteString bytes) {
        try {
            return Optional.of(SessionCodec.decode(OperationResult.parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
