package org.kingcobra.bft.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.kingcobra.bft.Client;

/**
 * Binds the counts of {@link Client#faults()} to Micrometer: {@code new FaultMeters(client).bindTo(registry)}. The
 * application supplies {@code io.micrometer:micrometer-core}. docs/reference/metrics.md lists the meters.
 */
public final class FaultMeters implements MeterBinder {
    private final Client client;

    /** A binder for one client's findings. */
    public FaultMeters(Client client) {
        this.client = client;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kingcobra.client.faults", () -> count(true))
                .description(
                        "Faults of replicas for which this client has proof. It counts the first 100 of each kind and "
                                + "replica")
                .register(registry);
        Gauge.builder("kingcobra.client.suspicions", () -> count(false))
                .description(
                        "Wrong answers that this client has seen, and cannot prove. It counts the first 100 of each kind"
                                + " and replica")
                .register(registry);
        FunctionCounter.builder("kingcobra.client.wrong.answers", client, Client::wrongAnswers)
                .description("All wrong answers without proof, including those that the client has not kept")
                .register(registry);
    }

    private long count(boolean isProof) {
        return client.faults().stream()
                .filter(fault -> fault.isProof() == isProof)
                .count();
    }
}
