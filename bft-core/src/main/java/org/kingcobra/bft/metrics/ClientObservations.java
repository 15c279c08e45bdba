package org.kingcobra.bft.metrics;

import io.micrometer.observation.ObservationRegistry;
import org.kingcobra.bft.Client;

/**
 * Reports the calls of a client as Micrometer observations. The registry's handlers turn them into timers and spans
 * (docs/reference/metrics.md). The application supplies {@code io.micrometer:micrometer-observation}.
 *
 * <pre>{@code
 * Client client = ClientObservations.observe(Clients.connect(config, identity), registry);
 * }</pre>
 */
public final class ClientObservations {
    private ClientObservations() {}

    /**
     * Wraps a client. Each command and query becomes an observation {@code kingcobra.client.requests}, whose parent is the calling
     * thread's current one. The result is as thread-safe as the given client, throws the same exceptions, and closes it.
     */
    public static Client observe(Client client, ObservationRegistry registry) {
        return new ObservedClient(client, registry);
    }
}
