package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.util.wire.OperationResult;

/** Decodes the results of operations, and the answers to unordered reads. */
public final class ReadResults {
    private ReadResults() {}

    /** Empty if the bytes are no answer. */
    public static Optional<Reply> decode(ByteString bytes) {
        try {
            return Optional.of(decode(OperationResult.parseFrom(bytes)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public static Reply decode(OperationResult result) {
        return new Reply(result.getEffective(), result.getStatus(), result.getResult());
    }
}
