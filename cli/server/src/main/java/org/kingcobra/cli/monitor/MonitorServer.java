package org.kingcobra.cli.monitor;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.metrics.FaultMeters;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.internal.GatewayHealth;
import picocli.CommandLine.Option;

/** Serves the health and the metrics of a replica or a gateway. It changes nothing, and a replica's probe never waits. */
public final class MonitorServer implements AutoCloseable {
    /** The option that asks for this server. */
    public static final class Options {
        @Option(
                names = "--monitor",
                paramLabel = "HOST:PORT",
                description = "serve health checks (/livez, /readyz) and Prometheus metrics (/metrics) at this address"
                        + " (default: off)")
        private Optional<String> address = Optional.empty();

        /** The result is null without the option. */
        public @Nullable MonitorServer start(Function<InetSocketAddress, MonitorServer> kind) {
            return UsageException.checked("invalid --monitor: ", () -> address.map(Address::parse))
                    .map(at -> kind.apply(new InetSocketAddress(at.host(), at.port())))
                    .orElse(null);
        }
    }

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ServiceMeters services = new ServiceMeters();
    private final HttpPort port;
    private volatile boolean hasLeft;
    private volatile Function<String, FullHttpResponse> probes = path -> probe(path, Health.STARTING);

    /** A replica's port. It answers at once, so that the replica is live while it loads its files. */
    public MonitorServer(InetSocketAddress address) {
        this(address, 1, List.of("/metrics")); // A scrape reads the disk, so probes must not wait for it.
    }

    private MonitorServer(InetSocketAddress address, int threads, List<String> slowPaths) {
        port = new HttpPort(
                address, threads, request -> answer(path(request)), request -> !slowPaths.contains(path(request)));
    }

    /** A gateway's readiness probe may wait for the group, and a scrape must not wait for that probe. */
    public static MonitorServer ofGateway(InetSocketAddress address) {
        return new MonitorServer(address, 4, List.of("/metrics", "/readyz"));
    }

    /** Reports on this replica from now on, and on the disk of its folder. */
    public void watch(ReplicaMetrics replica, Path data) {
        new ReplicaMeters(replica).bindTo(registry);
        watchProcess();
        new DiskSpaceMetrics(data.toFile()).bindTo(registry);
        probes = path -> probe(path, replica.health());
    }

    /** Reports that a gateway has started. It is ready while the group answers the reads of this client. */
    public void watch(Client client) {
        new FaultMeters(client).bindTo(registry);
        GatewayHealth health = new GatewayHealth(client);
        probes = path -> health.answer(path, ForkJoinPool.commonPool()).join();
    }

    /** A new registry, whose observations appear as metrics. */
    public ObservationRegistry observations() {
        registry.config().meterFilter(new LatencyBuckets());
        watchProcess();
        ObservationRegistry observations = ObservationRegistry.create();
        observations
                .observationConfig()
                .observationHandler(DefaultMeterObservationHandler.builder(registry)
                        .includeActiveObservationLongTaskTimer(true)
                        .build());
        return observations;
    }

    private void watchProcess() {
        new JvmMemoryMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
    }

    /** Reports the detections and warnings of the group's services from now on, as this replica's own state has them. */
    public void watchServices(ReplicaServer replica, GroupConfig config) {
        services.start(replica, config);
    }

    /** Reports from now on that the replica has left its group. It stays live, because a restart would not help. */
    public void reportLeft() {
        hasLeft = true;
    }

    int port() {
        return port.port();
    }

    private static String path(HttpRequest request) {
        return new QueryStringDecoder(request.uri()).rawPath();
    }

    private FullHttpResponse answer(String path) {
        if (hasLeft) {
            return HttpPort.text(status(path.equals("/livez")), "left\n");
        }
        return switch (path) {
            case "/livez", "/readyz" -> probes.apply(path);
            case "/metrics" -> HttpPort.text(HttpResponseStatus.OK, registry.scrape() + services.scrape());
            default -> HttpPort.text(HttpResponseStatus.NOT_FOUND, "not found: use /livez, /readyz or /metrics\n");
        };
    }

    private static FullHttpResponse probe(String path, Health health) {
        boolean isGood = path.equals("/livez") ? health.isLive() : health == Health.READY;
        return HttpPort.text(status(isGood), health.name().toLowerCase(Locale.ROOT) + "\n");
    }

    private static HttpResponseStatus status(boolean isGood) {
        return isGood ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    @Override
    public void close() {
        services.close();
        port.close();
        registry.close();
    }

    /** Gives each timer buckets from 1 ms to 66 s. */
    private static final class LatencyBuckets implements MeterFilter {
        @Override
        public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
            if (id.getType() != Meter.Type.TIMER) {
                return config;
            }
            double[] nanos = IntStream.rangeClosed(0, 16)
                    .mapToDouble(power -> Math.scalb(1e6, power))
                    .toArray();
            return DistributionStatisticConfig.builder()
                    .serviceLevelObjectives(nanos)
                    .build()
                    .merge(config);
        }
    }
}
