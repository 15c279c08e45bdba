package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import org.apiguardian.api.API;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.model.ClientId;

/**
 * Identifies an escrow. Each issuing service has its own namespace, so no client can take a name that a service is
 * about to use.
 *
 * @param issuer the tag of the service that opens it; the ledger's tag if a client opens it
 * @param name 1 to {@value #NAME_BYTES_MAX} bytes
 */
@API(status = API.Status.STABLE)
public record EscrowId(int issuer, ByteString name) implements Comparable<EscrowId> {
    public static final int NAME_BYTES_MAX = 64;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the name has 1 to {@value #NAME_BYTES_MAX} bytes
     */
    public EscrowId {
        checkArgument(
                !name.isEmpty() && name.size() <= NAME_BYTES_MAX,
                "expected a name of 1 to %s bytes, got %s",
                NAME_BYTES_MAX,
                name.size());
    }

    /**
     * The id of the escrow that a client opens by a command of its own. No other key can use it. Two instances of a
     * key use the same operation numbers, so the instance's random id is added to the number.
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
