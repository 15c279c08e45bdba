package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import org.apiguardian.api.API;

/**
 * The unique id that a client assigns to an operation. Replicas use it to detect duplicates, so a retry never executes
 * twice. Instances are immutable and thread-safe.
 *
 * @param client the public key of the sender
 * @param instance distinguishes client objects that use the same key; each numbers its operations independently
 * @param number the position among that client object's operations, starting at 1
 */
@API(status = API.Status.STABLE)
public record OperationId(ClientId client, long instance, long number) implements Comparable<OperationId> {
    /**
     * Creates an operation id.
     *
     * @param client the public key of the sender
     * @param instance distinguishes client objects that use the same key
     * @param number the position among that client object's operations, starting at 1
     * @throws IllegalArgumentException if the number is less than 1
     */
    public OperationId {
        checkArgument(number >= 1, "expected an operation number of at least 1, got %s", number);
    }

    /**
     * Creates an operation id for a client instance.
     *
     * @param sender the key and instance of the sender
     * @param number the position among that client object's operations, starting at 1
     * @throws IllegalArgumentException if the number is less than 1
     */
    @API(status = API.Status.INTERNAL)
    public OperationId(ClientInstance sender, long number) {
        this(sender.client(), sender.id(), number);
    }

    /**
     * Creates an operation id whose instance is 0.
     *
     * @param client the public key of the sender
     * @param number the position among that client object's operations, starting at 1
     * @throws IllegalArgumentException if the number is less than 1
     */
    public OperationId(ClientId client, long number) {
        this(client, 0, number);
    }

    /**
     * Identifies the client object that sent the operation.
     *
     * @return its key and instance
     */
    @API(status = API.Status.INTERNAL)
    public ClientInstance sender() {
        return new ClientInstance(client, instance);
    }

    @Override
    public int compareTo(OperationId other) {
        int bySender = sender().compareTo(other.sender());
        return bySender != 0 ? bySender : Long.compare(number, other.number);
    }
}
