package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.wire.OrderMessage;
import org.kingcobra.bft.model.GroupSize;

/**
 * Upper bounds on the size and the number of fields of each kind of message, as a defense against denial of service.
 *
 * <p>The bounds follow from the group's settings, and a correct replica never exceeds them. They are checked before a
 * message is parsed or hashed. They assume the largest supported group, because a lagging replica may not know the
 * current group size.
 *
 * @param batchBytesMax the most bytes of a batch's envelopes, and of a single envelope
 * @param stopDataCertificatesMax the most certificates in one STOPDATA
 */
public record MessageLimits(int batchEnvelopesMax, int batchBytesMax, long stopDataCertificatesMax) {
    /** A certificate of the largest group with its headers. No vote or report is larger. */
    public static final int CERTIFICATE_BYTES_MAX = 128 + 68 * GroupSize.MAX_REPLICAS;

    /** The fields of that certificate. */
    public static final int CERTIFICATE_FIELDS_MAX = 16 + 2 * GroupSize.MAX_REPLICAS;

    /** An envelope's header in a batch, or its digest with a header. */
    private static final int BYTES_PER_ENVELOPE = 34;

    private static final int FIELDS_PER_STOP_DATA = 16;

    private record Limit(long bytes, int fields) {}

    /** Whether the bytes are within the limits of the kind that they begin with. This allocates nothing for their parts. */
    public boolean admits(ByteString message) {
        try {
            Limit limit =
                    of(WireFormat.getTagFieldNumber(message.newCodedInput().readTag()));
            return message.size() <= CERTIFICATE_BYTES_MAX + limit.bytes
                    && !BoundedProtoParser.bounded(
                                    OrderMessage.getDefaultInstance(), message, CERTIFICATE_FIELDS_MAX + limit.fields)
                            .isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /** The room beside one certificate. */
    private Limit of(int kind) {
        long headerBytes = (long) BYTES_PER_ENVELOPE * batchEnvelopesMax;
        long stopDataBytes = (stopDataCertificatesMax + 1) * CERTIFICATE_BYTES_MAX;
        return switch (kind) {
            case OrderMessage.PROPOSE_FIELD_NUMBER,
                    OrderMessage.FOUND_BATCH_FIELD_NUMBER,
                    OrderMessage.DECIDED_FIELD_NUMBER -> new Limit(batchBytesMax + headerBytes, batchEnvelopesMax);
            case OrderMessage.PROPOSE_DIGESTS_FIELD_NUMBER -> new Limit(headerBytes, batchEnvelopesMax);
            case OrderMessage.FORWARD_FIELD_NUMBER -> new Limit(batchBytesMax, 0);
            case OrderMessage.STOP_DATA_FIELD_NUMBER -> new Limit(stopDataBytes, 0);
            case OrderMessage.SYNC_FIELD_NUMBER ->
                new Limit(GroupSize.MAX_REPLICAS * stopDataBytes, GroupSize.MAX_REPLICAS * FIELDS_PER_STOP_DATA);
            default -> new Limit(0, 0);
        };
    }
}
