package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;

/**
 * The permanent id of one operation, which makes a retry safe (docs/explanation/protocol.md, rule 16).
 *
 * @param instance the id of the {@link ClientInstance} that sent it. Two instances of a key may use the same number
 * @param number counted by that instance, from 1
 */
@API(status = API.Status.STABLE)
public record OperationId(ClientId client, long instance, long number) implements Comparable<OperationId> {
    /**
     * Checks the id.
     *
     * @throws IllegalArgumentException if the number is below 1
     */
    public OperationId {
        checkArgument(number >= 1, "expected an operation number of at least 1, got %s", number);
    }

    /** An operation of this client instance. */
    @API(status = API.Status.INTERNAL)
    public OperationId(ClientInstance sender, long number) {
        this(sender.client(), sender.id(), number);
    }

    /** An operation of instance 0. */
    public OperationId(ClientId client, long number) {
        this(client, 0, number);
    }

    /** The client instance that sent the operation. */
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
