package org.kingcobra.cli.monitor;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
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
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.metrics.FaultMeters;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.internal.GatewayHealth;

/** Serves {@code /livez}, {@code /readyz} and {@code /metrics} for a gateway. It is ready while the group answers its reads. */
public final class GatewayMonitor implements AutoCloseable {
    /** A readiness probe may wait for the group, and a scrape must not wait for that probe. */
    private static final int THREADS = 4;

    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ObservationRegistry observations = ObservationRegistry.create();
    private final HttpPort port;
    private volatile Optional<GatewayHealth> health = Optional.empty();

    /** Answers at once, so that a gateway is live while it waits for its group. */
    public GatewayMonitor(InetSocketAddress address) throws UsageException {
        meters.config().meterFilter(new LatencyBuckets());
        observations
                .observationConfig()
                .observationHandler(DefaultMeterObservationHandler.builder(meters)
                        .includeActiveObservationLongTaskTimer(true)
                        .build());
        new JvmMemoryMetrics().bindTo(meters);
        new FileDescriptorMetrics().bindTo(meters);
        port = new HttpPort(
                address, THREADS, this::answer, request -> request.uri().startsWith("/livez"));
    }

    /** Its observations appear as metrics. */
    public ObservationRegistry observations() {
        return observations;
    }

    /** Reports that the gateway has started, and calls its group through this client. */
    public void watch(Client client) {
        new FaultMeters(client).bindTo(meters);
        health = Optional.of(new GatewayHealth(client));
    }

    private FullHttpResponse answer(HttpRequest request) {
        String path = new QueryStringDecoder(request.uri()).rawPath();
        return switch (path) {
            case "/livez" -> HttpPort.text(HttpResponseStatus.OK, "live\n");
            case "/readyz" ->
                health.map(group ->
                                group.answer(path, ForkJoinPool.commonPool()).join())
                        .orElseGet(() -> HttpPort.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "starting\n"));
            case "/metrics" -> HttpPort.text(HttpResponseStatus.OK, meters.scrape());
            default -> HttpPort.text(HttpResponseStatus.NOT_FOUND, "not found: use /livez, /readyz or /metrics\n");
        };
    }

    @Override
    public void close() {
        port.close();
        meters.close();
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
