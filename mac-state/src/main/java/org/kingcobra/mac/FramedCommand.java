package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * A serialized {@code LedgerCommand}, split into the field number that identifies the command and the command's bytes.
 * This outer message is parsed by hand, so that the large arrays of a bulk transfer are read only once.
 *
 * @param body the command's own message
 */
record FramedCommand(int field, ByteString body) {
    /** @throws InvalidProtocolBufferException unless the payload is one field that holds a message, and nothing else */
    static FramedCommand read(ByteString payload) throws InvalidProtocolBufferException {
        try {
            CodedInputStream in = payload.newCodedInput();
            in.enableAliasing(true);
            int tag = in.readTag();
            if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                throw new MalformedCommandException(LedgerReason.INVALID_FRAME.with());
            }
            ByteString body = in.readBytes();
            if (!in.isAtEnd()) {
                throw new MalformedCommandException(LedgerReason.TRAILING_BYTES.with());
            }
            return new FramedCommand(WireFormat.getTagFieldNumber(tag), body);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    /**
     * Reports a malformed command. Unlike that of its superclass, the message is a signed reason, and may enter a reply.
     */
    static final class MalformedCommandException extends InvalidProtocolBufferException {
        MalformedCommandException(String signedReason) {
            super(signedReason);
        }
    }
}
