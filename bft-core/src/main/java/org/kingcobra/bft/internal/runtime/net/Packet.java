package org.kingcobra.bft.internal.runtime.net;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;
import java.util.Optional;
import org.kingcobra.bft.internal.util.wire.FrameKind;

/** One frame of a connection: four bytes of length, one byte of kind, and the payload. */
public record Packet(FrameKind kind, ByteString payload) {
    static final int HEADER_BYTES = 5;
    static final int QUEUED_OVERHEAD_BYTES = 64;

    /**
     * Takes the next frame, or nothing if it is incomplete. The header is checked before any payload is awaited.
     *
     * @throws ProtocolException if it is too long, or of an unknown kind
     */
    public static Optional<Packet> read(ByteBuf in, int payloadBytesMax) throws ProtocolException {
        if (in.readableBytes() < HEADER_BYTES) {
            return Optional.empty();
        }
        long length = in.getUnsignedInt(in.readerIndex());
        FrameKind kind = FrameKind.forNumber(in.getByte(in.readerIndex() + Integer.BYTES));
        if (length > payloadBytesMax) {
            throw new ProtocolException(
                    "expected a frame of at most " + payloadBytesMax + " bytes, got one of " + length);
        } else if (kind == null) {
            throw new ProtocolException("expected a known kind of frame");
        } else if (in.readableBytes() < HEADER_BYTES + length) {
            return Optional.empty();
        }
        byte[] payload = new byte[(int) length];
        in.skipBytes(HEADER_BYTES).readBytes(payload);
        return Optional.of(new Packet(kind, UnsafeByteOperations.unsafeWrap(payload)));
    }

    /** Writes the length and the kind. */
    public void writeHeader(ByteBuf out) {
        out.writeInt(payload.size()).writeByte(kind.getNumber());
    }

    long heldBytes() {
        return payload.size() + (long) QUEUED_OVERHEAD_BYTES;
    }
}
