package org.kingcobra.sim.scenario;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.sim.internal.session.Size;

/**
 * The load that the clients put on a group. The constructor throws an {@link IllegalArgumentException} for a value out
 * of range.
 *
 * @param operationsPerEnvelope the most operations that one signature covers
 * @param thinkMicros the mean time from a reply to the client's next envelope
 * @param instances how many instances of each client run side by side under its key. If there are several, they restart
 *     at times
 */
public record ClientLoad(
        int clients, int operationsPerClient, int operationsPerEnvelope, long thinkMicros, int instances) {
    private static final int INSTANCES_MAX = 16;
    private static final int OPERATIONS_PER_ENVELOPE_MAX = 1_000;
    private static final long THINK_MAX_MICROS = 3_600_000_000L;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless there are 0 to 100 clients, 0 to 1,000,000 operations for each, 1 to
     *     1,000 operations an envelope, 0 to 1 hour to think, and 1 to 16 instances
     */
    public ClientLoad {
        var unusedButChecked = new Size(clients, operationsPerClient, 1);
        checkArgument(
                operationsPerEnvelope >= 1 && operationsPerEnvelope <= OPERATIONS_PER_ENVELOPE_MAX,
                "expected 1 to %s operations per envelope, got %s",
                OPERATIONS_PER_ENVELOPE_MAX,
                operationsPerEnvelope);
        checkArgument(
                thinkMicros >= 0 && thinkMicros <= THINK_MAX_MICROS,
                "expected 0 to %s us to think, got %s",
                THINK_MAX_MICROS,
                thinkMicros);
        checkArgument(
                instances >= 1 && instances <= INSTANCES_MAX,
                "expected 1 to %s instances, got %s",
                INSTANCES_MAX,
                instances);
    }

    /** A load with one instance of each client. */
    public ClientLoad(int clients, int operationsPerClient, int operationsPerEnvelope, long thinkMicros) {
        this(clients, operationsPerClient, operationsPerEnvelope, thinkMicros, 1);
    }

    /** The same load with 1 to 16 instances of each client. */
    public ClientLoad withInstances(int perClient) {
        return new ClientLoad(clients, operationsPerClient, operationsPerEnvelope, thinkMicros, perClient);
    }

    public ClientLoad withClients(int other) {
        return new ClientLoad(other, operationsPerClient, operationsPerEnvelope, thinkMicros, instances);
    }

    /** The same load with this many operations for each client. */
    public ClientLoad withOperations(int perClient) {
        return new ClientLoad(clients, perClient, operationsPerEnvelope, thinkMicros, instances);
    }
}
