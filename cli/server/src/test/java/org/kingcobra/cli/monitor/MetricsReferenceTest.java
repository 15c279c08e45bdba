package org.kingcobra.cli.monitor;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.kingcobra.testing.GeneratedTables.code;

import com.google.common.base.Defaults;
import com.google.common.reflect.Reflection;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.lang.ref.Reference;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.metrics.FaultMeters;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.console.Finding;
import org.kingcobra.testing.GeneratedTables;

/** Generates the tables of metrics from the descriptions of the meters. */
class MetricsReferenceTest {
    private static final GeneratedTables PAGE = new GeneratedTables("../../docs/reference/metrics.md");
    private static final List<String> HEADER = List.of("name", "type", "labels", "meaning");
    private static final Pattern FAMILY = Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\1 (\\w+)\n\\w+\\{(.*)}");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"[^\"]*\"");

    private static final Conviction CONVICTION = new Conviction(
            1,
            5,
            ClientId.AUTHORITY,
            "acme",
            ReplicaFault.Kind.VOTED_TWICE,
            1,
            ClientId.AUTHORITY,
            2,
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty());

    @Test
    void thePageListsEachMetricOfAReplica() throws IOException {
        String scraped = scrapeOfAReplica();
        PAGE.check("ReplicaMeters", HEADER, rows(scraped, "(?!party_|request|conviction_|absent_).*"));
        PAGE.check("ReplicaMeters.bindParty", HEADER, rows(scraped, "party_.*"));
        PAGE.check("RequestMeters", HEADER, rows(scraped, "request.*"));
        PAGE.check("FaultRecordMeters", HEADER, rows(scraped, "(conviction|absent)_.*"));
    }

    @Test
    void thePageListsEachMetricOfTheServices() throws IOException {
        PAGE.check("ServiceMeters", HEADER, rows(scrapeOfTheServices(), ".*"));
    }

    @Test
    void thePageListsEachMeterOfAClientsFindings() throws IOException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new FaultMeters(Reflection.newProxy(Client.class, (_, _, _) -> List.of())).bindTo(registry);

        PAGE.check(
                "FaultMeters",
                List.of("meter", "meaning"),
                registry.getMeters().stream()
                        .map(meter -> List.of(
                                code(meter.getId().getName()),
                                String.valueOf(meter.getId().getDescription())))
                        .sorted(Comparator.comparing(List::getFirst)));
    }

    static String scrapeOfTheServices() {
        return ServiceMetersTest.scrape(() -> ServiceMetersTest.withWaitingWork("shop"))
                + ServiceMetersTest.scrape(() -> ServiceMetersTest.withWarnings(Finding.Kind.values()));
    }

    /** The scrape of a replica that has announced one of everything: a party, a conviction, a circuit breaker and so on. */
    static String scrapeOfAReplica() {
        ReplicaMetrics replica = Reflection.newProxy(ReplicaMetrics.class, (_, method, arguments) -> {
            if (method.getName().equals("listen")) {
                announceEverything((ReplicaMetrics.MetricsListener) arguments[0]);
            }
            return Map.class.isAssignableFrom(method.getReturnType())
                    ? Collections.emptySortedMap()
                    : Defaults.defaultValue(method.getReturnType());
        });
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new ReplicaMeters(replica).bindTo(registry);
        try {
            return registry.scrape();
        } finally {
            Reference.reachabilityFence(replica); // Counters refer to it weakly.
        }
    }

    private static void announceEverything(ReplicaMetrics.MetricsListener listener) {
        listener.peerKnown(1);
        listener.partyKnown("acme");
        listener.shareKnown("acme");
        listener.storeKnown("shop");
        var _ = listener.requestKnown(ReplicaMetrics.RequestKind.COMMAND, "shop", "Buy");
        var peer = new FaultRecord.Entry(
                1,
                ClientId.AUTHORITY,
                "acme",
                FaultRecord.Role.VOTER,
                /* isConvicted= */ true,
                /* isSkipped= */ true,
                new FaultRecord.Availability(1, 1));
        listener.faultRecordKnown(new FaultRecord(List.of(peer), List.of(CONVICTION), 1));
        Breaker breaker = new Breaker(7, "shop", "Buy", Optional.empty());
        listener.breakersKnown(new BreakerStatus(List.of(breaker), Optional.of(breaker), List.of(breaker)));
    }

    /** Micrometer adds the maximum of each histogram, with the histogram's description. */
    private static Stream<List<String>> rows(String scraped, String namePattern) {
        assertFalse(scraped.matches("(?s).*# HELP \\w+ *\n.*"), "each meter needs a description");
        return FAMILY.matcher(scraped)
                .results()
                .filter(family -> family.group(1).matches("kingcobra_" + namePattern)
                        && !family.group(1).endsWith("_seconds_max"))
                .map(family ->
                        List.of(code(family.group(1)), family.group(3), labels(family.group(4)), family.group(2)))
                .distinct()
                .sorted(Comparator.comparing(List::getFirst));
    }

    private static String labels(String series) {
        return LABEL.matcher(series)
                .results()
                .map(label -> label.group(1))
                .filter(name -> !name.equals("replica") && !name.equals("le"))
                .map(GeneratedTables::code)
                .collect(joining(", "));
    }
}
