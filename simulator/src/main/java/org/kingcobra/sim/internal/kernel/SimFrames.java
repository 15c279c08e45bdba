package org.kingcobra.sim.internal.kernel;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.util.wire.Lane;

/** How the real transport would send a message: on which connection, and in how many bytes. */
public final class SimFrames {
    /** The header of a frame, and the header and tag of its TLS record. */
    private static final int FRAME_OVERHEAD_BYTES = 5 + 22;

    private static final int SEGMENT_BYTES = 1_448;
    private static final int SEGMENT_OVERHEAD_BYTES = 52;

    /** The numbers in a read or in its answer, which {@link SimMessage#bytes} leaves out. */
    private static final int READ_FIELDS_BYTES = 16;

    /** A broadcast is encoded once. */
    private @Nullable SimMessage latest;

    private ByteString latestBytes = ByteString.EMPTY;

    /** The connection between two replicas that carries a message. A client has only one to each replica. */
    public Lane lane(SimMessage message) {
        boolean isBulk = message instanceof SimMessage.Transfer
                || (message instanceof SimMessage.Ordering && MessageCodec.isBulk(encoded(message)));
        return isBulk ? Lane.BULK_LANE : Lane.ORDER_LANE;
    }

    /** The size of the frame's payload. */
    public int encodedBytes(SimMessage message) {
        int bytes = encoded(message).size();
        return message instanceof SimMessage.Read || message instanceof SimMessage.ReadAnswer
                ? bytes + READ_FIELDS_BYTES
                : bytes;
    }

    @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
    private ByteString encoded(SimMessage message) {
        if (message != latest) {
            latest = message;
            latestBytes = message.bytes();
        }
        return latestBytes;
    }

    /** The size with the headers of TLS, TCP and IP. */
    public long wireBytes(SimMessage message) {
        long bytes = (long) FRAME_OVERHEAD_BYTES + encodedBytes(message);
        return bytes + SEGMENT_OVERHEAD_BYTES * Math.ceilDiv(bytes, SEGMENT_BYTES);
    }
}
