package org.kingcobra.spring;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
                .description("1 while the group answers BUSY")
                .register(registry);
        new FaultMeters(client).bindTo(registry);
        if (client instanceof TrackedClient tracked) {
            Gauge.builder("kingcobra.client.pending", tracked::pendingCalls)
                    .description("Calls that wait for their answer")
                    .register(registry);
            Map<TrackedClient.CallKind, Map<TrackedClient.CallOutcome, Timer>> timers = Maps.toMap(
                    EnumSet.allOf(TrackedClient.CallKind.class),
                    kind -> Maps.toMap(
                            EnumSet.allOf(TrackedClient.CallOutcome.class), outcome -> timer(registry, kind, outcome)));
            tracked.listen((kind, outcome, nanos) -> requireNonNull(
                            requireNonNull(timers.get(kind)).get(outcome))
                    .record(nanos, TimeUnit.NANOSECONDS));
        }
    }

    private static Timer timer(MeterRegistry registry, TrackedClient.CallKind kind, TrackedClient.CallOutcome outcome) {
        return Timer.builder("kingcobra.client.calls")
                .description("Time from a call to its outcome")
                .tag("kind", Ascii.toLowerCase(kind.name()))
                .tag("outcome", Ascii.toLowerCase(outcome.name()))
                .register(registry);
    }
}
