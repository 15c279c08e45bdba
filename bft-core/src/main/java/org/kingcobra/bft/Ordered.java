package org.kingcobra.bft;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;

/**
 * A command that consensus has ordered, as passed to {@link StateMachine#apply}. The library has already verified the
 * client's signature. Instances are immutable and thread-safe.
 *
 * @param sequence the sequence number of the batch that contains the command, starting at 1
 * @param index the position of the command in its batch, starting at 0
 * @param operation the client's id with the instance and number that it assigned to the command. Each key of a client counts anew
 * @param payload the serialized command, for the service to decode
 * @param agreedTimeMicros the group's agreed time in microseconds since the epoch, which never decreases. It is 0 until
 *     f+1 replicas have reported their clocks; a {@link ReplicaGroup} waits for that at startup
 * @param origin the signed message that contained the command
 */
@API(status = API.Status.STABLE)
public record Ordered(
        long sequence, int index, OperationId operation, ByteString payload, long agreedTimeMicros, Origin origin) {
    /**
     * Returns the authenticated sender, on which a service can base access control.
     *
     * @return the id of the client that signed the command, which outlasts a replacement of its key
     */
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

    /**
     * Attributes this command to another client, for work done on that client's behalf, such as firing its timer.
     *
     * @param client the client to act for
     * @return a copy with the other client
     */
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
     * Proof that a client sent a command, which anyone can verify offline. Instances are immutable and thread-safe.
     *
     * @param envelope the client's signed message, as a serialized {@code SignedEnvelope}
     * @param operationIndex the position of the command among the operations of that message
     */
    public record Origin(ByteString envelope, int operationIndex) {}
}
