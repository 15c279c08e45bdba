package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * One ordered command, whose signature was verified.
 *
 * @param sequence the decided batch that holds it, from 1
 * @param index its position in the batch, from 0
 * @param payload the bytes for the service to decode
 * @param agreedTimeMicros the group's agreed time in microseconds since the epoch, which never goes back
 *     (docs/explanation/protocol.md, rule 12). It is 0 until f+1 replicas have reported their clocks. A {@link ReplicaGroup} waits
 *     for that when it starts
 * @param origin the signed envelope that holds the command
 */
@API(status = API.Status.STABLE)
public record Ordered(
        long sequence, int index, OperationId operation, ByteString payload, long agreedTimeMicros, Origin origin) {
    /** The client that signed the command. */
    public ClientId client() {
        return operation.client();
    }

    /**
     * Returns the time on which the replicas have agreed for this command. Use it instead of the system clock, which
     * differs between replicas.
     *
     * @return {@link #agreedTimeMicros} as an instant
     */
    public Instant agreedTime() {
        return Instant.EPOCH.plus(agreedTimeMicros, ChronoUnit.MICROS);
    }

    /** A copy with another client, for work that a service does on that client's behalf, such as firing its timer. */
    @API(status = API.Status.INTERNAL)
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
     * Proof that a client sent a command: the signed envelope, and the index of the operation in it. Anybody can check
     * the bytes offline, so they are evidence.
     *
     * @param envelope an encoded {@code SignedEnvelope}
     */
    public record Origin(ByteString envelope, int operationIndex) {}
}
