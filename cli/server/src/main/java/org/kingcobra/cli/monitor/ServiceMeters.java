package org.kingcobra.cli.monitor;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.ServiceWarning;

/** The warnings of {@link ServiceHealth} as metrics. No label holds a client's text, so the number of series is fixed. */
final class ServiceMeters {
    private ServiceMeters() {}

    /** An unknown health has no counts, so that it does not look like a good one. */
    static String scrape(Optional<ServiceHealth> health) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Gauge.builder("kingcobra.services.readable", () -> health.isPresent() ? 1 : 0)
                .description("1 if the console can read the group's services")
                .register(registry);
        health.map(ServiceHealth::warnings).ifPresent(warnings -> {
            for (ServiceWarning.Kind kind : ServiceWarning.Kind.values()) {
                for (boolean isNamed : List.of(true, false)) {
                    long count = warnings.stream()
                            .filter(warning -> warning.kind() == kind && warning.isOwnerNamed() == isNamed)
                            .count();
                    Gauge.builder("kingcobra.service.warnings", () -> count)
                            .description("Channels, types or arbiters that need attention")
                            .tags("kind", kind.name().toLowerCase(Locale.ROOT), "owner", isNamed ? "named" : "other")
                            .register(registry);
                }
            }
        });
        String text = registry.scrape();
        registry.close();
        return text;
    }
}
