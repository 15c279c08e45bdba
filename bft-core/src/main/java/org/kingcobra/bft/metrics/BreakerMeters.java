package org.kingcobra.bft.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.BreakerStatus;

/** The gauge that names the circuit breakers. A series ends with its breaker, so the {@link BreakerStatus} bounds their number. */
final class BreakerMeters {
    private final MultiGauge gauge;

    BreakerMeters(MeterRegistry registry, Tags tags) {
        gauge = MultiGauge.builder("kingcobra.circuit.breaker")
                .description(
                        "1 for each circuit breaker of a handler that has hung or exhausted the heap. The state is open,"
                                + " voted, or declined for a fast read")
                .tags(tags)
                .register(registry);
    }

    synchronized void update(BreakerStatus status) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        status.open().forEach(breaker -> rows.add(row("open", breaker)));
        status.vote().ifPresent(breaker -> rows.add(row("voted", breaker)));
        status.declinedQueries().forEach(query -> rows.add(row("declined", query)));
        gauge.register(rows, /* overwrite= */ true);
    }

    private static MultiGauge.Row<?> row(String state, Breaker breaker) {
        return MultiGauge.Row.of(
                Tags.of("state", state, "service", breaker.service(), "handler", breaker.handler())
                        .and(
                                "client",
                                breaker.client().map(ClientId::abbreviated).orElse("all"))
                        .and("batch", Long.toString(breaker.batch())),
                1);
    }
}
