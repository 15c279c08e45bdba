package org.kingcobra.bft.internal.request;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.bytes.ByteStrings;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;

/**
 * A client's signed operations with consecutive numbers.
 *
 * @param bytes the whole envelope as received
 * @param digest of the bytes
 * @param firstOperation the number of the first operation, from 1
 * @param floor the lowest number whose reply the sending instance still awaits, from 1 to firstOperation
 * @param deadlineMicros the last agreed time at which its commands may run
 */
public record Envelope(
        ByteString bytes,
        Digest digest,
        ClientInstance sender,
        long firstOperation,
        long floor,
        long deadlineMicros,
        List<RequestedOperation> operations) {
    /** The memory of an envelope's objects beside two copies of its bytes, and that of each operation's, rounded up. */
    private static final int ENVELOPE_OBJECT_BYTES = 512;

    private static final int OPERATION_OBJECT_BYTES = 64;

    public ClientId client() {
        return sender.client();
    }

    /** The id of the operation at an index. */
    public OperationId operationId(int index) {
        return new OperationId(sender, firstOperation + index);
    }

    /** The number after that of the last operation. */
    public long end() {
        return firstOperation + operations.size();
    }

    /** Whether its operation numbers are possible in the batch of this sequence (rule 16). */
    public boolean isPossibleAt(long sequence) {
        return end() - 1 <= Limits.operationMax(sequence);
    }

    /** The refusal of its commands, unless they may run at this agreed time. */
    public Optional<Reply> refusalAt(long nowMicros) {
        return refusalAt(nowMicros, Limits.ENVELOPE_LIFETIME_MICROS);
    }

    public Optional<Reply> refusalAt(long nowMicros, long lifetimeMicros) {
        if (nowMicros <= deadlineMicros && deadlineMicros - nowMicros <= lifetimeMicros) {
            return Optional.empty();
        }
        return Optional.of(untimely(
                nowMicros > deadlineMicros ? CoreStatus.DEADLINE_EXCEEDED : CoreStatus.DEADLINE_TOO_DISTANT,
                nowMicros));
    }

    /** A refusal that reports the agreed time, with which the client can sign again. */
    public static Reply untimely(CoreStatus status, long nowMicros) {
        return Reply.refused(
                status, Instant.EPOCH.plus(nowMicros, ChronoUnit.MICROS).toString());
    }

    /** The memory that the envelope takes, for the limits of caches and pools. */
    public int memoryBytes() {
        return ENVELOPE_OBJECT_BYTES + 2 * bytes.size() + OPERATION_OBJECT_BYTES * operations.size();
    }

    /**
     * Distinguishes an operation from another one under the same number. It is not a cryptographic hash. One client
     * signs both operations, so a collision only gives that client its own earlier reply.
     */
    public long fingerprint(int index) {
        RequestedOperation operation = operations.get(index);
        long payloadHash = ByteStrings.view(operation.payload(), Hashing.farmHashFingerprint64()::hashBytes)
                .asLong();
        return payloadHash * 31 + operation.service();
    }

    /** Decodes and checks envelopes: {@link EnvelopeCheck}, or anything with the same results, such as a cache. */
    @FunctionalInterface
    public interface EnvelopeReader {
        /** Checks an envelope whose digest is not known yet. */
        default Decoded<Envelope> check(ByteString bytes) {
            return check(bytes, Digest.of(bytes));
        }

        /** As {@link #check(ByteString)}, where the digest of the bytes is known. */
        Decoded<Envelope> check(ByteString bytes, Digest digest);
    }
}
