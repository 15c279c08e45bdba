package org.kingcobra.cli.monitor;

import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.cli.UsageException;

/** Serves {@code /livez}, {@code /readyz} and {@code /metrics}. It changes nothing, and a probe never waits. */
public final class MonitorServer implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ServiceMeters services = new ServiceMeters();
    private final HttpPort port;
    private volatile boolean hasLeft;
    private volatile Supplier<Health> health = () -> Health.STARTING;

    /** Answers at once, so that a replica is live while it loads its files. */
    public MonitorServer(InetSocketAddress address) throws UsageException {
        // A scrape reads the disk, so probes must not wait for it.
        port = new HttpPort(
                address,
                1,
                request -> answer(path(request)),
                request -> !path(request).equals("/metrics"));
    }

    /** Reports on this replica from now on, and on its heap and the disk of its folder. */
    public void watch(ReplicaMetrics replica, Path data) {
        new ReplicaMeters(replica).bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new DiskSpaceMetrics(data.toFile()).bindTo(registry);
        health = replica::health;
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
        Health now = health.get();
        String state = now.name().toLowerCase(Locale.ROOT) + "\n";
        return switch (path) {
            case "/livez" -> HttpPort.text(status(now.isLive()), state);
            case "/readyz" -> HttpPort.text(status(now == Health.READY), state);
            case "/metrics" -> HttpPort.text(HttpResponseStatus.OK, registry.scrape() + services.scrape());
            default -> HttpPort.text(HttpResponseStatus.NOT_FOUND, "not found: use /livez, /readyz or /metrics\n");
        };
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
}
