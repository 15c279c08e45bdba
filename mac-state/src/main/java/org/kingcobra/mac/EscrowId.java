package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import org.apiguardian.api.API;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.model.ClientId;

/**
 * Identifies an escrow, which locks coins until they are released to the payee or refunded. Each service has its own
 * namespace, so a client cannot occupy a name that a service is about to use. Ids are immutable.
 *
 * @param issuer the numeric id (tag) of the service that opened the escrow, or the ledger's tag if a client opened it
 * @param name distinguishes the escrows of one issuer; 1 to {@value #NAME_BYTES_MAX} bytes
 */
@API(status = API.Status.STABLE)
public record EscrowId(int issuer, ByteString name) implements Comparable<EscrowId> {
    /** The maximum length of an escrow's name, in bytes. */
    public static final int NAME_BYTES_MAX = 64;

    /**
     * Creates an id, without checking that the escrow exists.
     *
     * @param issuer the numeric id (tag) of the service that opened the escrow, or the ledger's tag if a client opened
     *     it
     * @param name distinguishes the escrows of one issuer; 1 to {@value #NAME_BYTES_MAX} bytes
     * @throws IllegalArgumentException if the name is empty or too long
     */
    public EscrowId {
        checkArgument(
                !name.isEmpty() && name.size() <= NAME_BYTES_MAX,
                "expected a name of 1 to %s bytes, got %s",
                NAME_BYTES_MAX,
                name.size());
    }

    /**
     * The id of the escrow that a client opens by a command of its own. No other key can use it. Two client instances
     * with one key use the same operation numbers, so the instance's random id is added to the number.
     */
    static EscrowId of(OperationId operation) {
        ByteBuffer number =
                ByteBuffer.allocate(Long.BYTES).putLong((operation.number() + operation.instance()) & Long.MAX_VALUE);
        return new EscrowId(Ledger.TAG, operation.client().key().concat(ByteString.copyFrom(number.flip())));
    }

    /** The number that identifies the escrow among those of its client. */
    long operation() {
        return name.substring(ClientId.BYTES).asReadOnlyByteBuffer().getLong();
    }

    @Override
    public int compareTo(EscrowId other) {
        int byIssuer = Integer.compare(issuer, other.issuer);
        return byIssuer != 0
                ? byIssuer
                : ByteString.unsignedLexicographicalComparator().compare(name, other.name);
    }
}
