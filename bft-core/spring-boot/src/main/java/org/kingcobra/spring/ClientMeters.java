package org.kingcobra.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.metrics.FaultMeters;

/** The meters of the application's client. */
final class ClientMeters implements MeterBinder {
    private final Client client;
    private final GroupProbe probe;

    ClientMeters(Client client, GroupProbe probe) {
        this.client = client;
        this.probe = probe;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("kingcobra.client.up", () -> probe.problem().isEmpty() ? 1 : 0)
                .description("1 while the group answers this client")
                .register(registry);
        Gauge.builder("kingcobra.client.overloaded", () -> client.isGroupOverloaded() ? 1 : 0)
                .description("1 while the group answers BUSY, or the client sheds calls")
                .register(registry);
        new FaultMeters(client).bindTo(registry);
    }
}
