package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;

/**
 * One command at its place in the group's order, its signature checked.
 *
 * @param sequence the decided batch that holds it, from 1
 * @param index its place in the batch, from 0
 * @param payload for the service to decode
 * @param agreedTimeMicros the group's agreed time, microseconds since the epoch, never going back (docs/PROTOCOL.md,
 *     rule 12); 0 until f+1 replicas have reported their clocks, which they have when a {@link ReplicaGroup} starts
 */
public record Ordered(
        long sequence, int index, OperationId operation, ByteString payload, long agreedTimeMicros, Origin origin) {
    public ClientId client() {
        return operation.client();
    }

    /** The same place in the order, for what a service does there on behalf of a client, such as firing its timer. */
    public Ordered as(ClientId client) {
        return new Ordered(
                sequence,
                index,
                new OperationId(client, operation.instance(), operation.number()),
                payload,
                agreedTimeMicros,
                origin);
    }

    /**
     * Proof of who asked for a command: the envelope as its client signed it and the place of the operation in it. Anybody can
     * check the bytes offline, so they are evidence.
     *
     * @param envelope an encoded {@code SignedEnvelope}
     */
    public record Origin(ByteString envelope, int operationIndex) {}
}
