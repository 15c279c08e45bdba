package org.kingcobra.bft.internal.runtime.observe;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.runtime.ClientWorkers;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the service of a request, which the request itself does not name. It reads the group's schema in the background when it meets
 * an unknown name. It is thread-safe, and never blocks.
 */
public final class RequestLabels {
    public static final String UNKNOWN = "(unknown)";

    private static final Logger LOG = LoggerFactory.getLogger(RequestLabels.class);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String EXECUTE_ONCE = RecordCodec.of(ExecuteOnce.class).name();

    /**
     * The name that a payload claims.
     *
     * @param name empty for raw bytes
     * @param hasId whether an {@link ExecuteOnce} carries the request
     */
    public record ClaimedName(String name, boolean hasId) {
        public static ClaimedName of(int tag, ByteString payload) {
            String outer = nameOf(tag, payload);
            Optional<ExecuteOnce> carrier =
                    outer.equals(EXECUTE_ONCE) ? NamedRequest.decode(payload, ExecuteOnce.class) : Optional.empty();
            return new ClaimedName(
                    carrier.map(once -> nameOf(once.service(), once.payload())).orElse(outer), carrier.isPresent());
        }

        private static String nameOf(int tag, ByteString payload) {
            return tag == NamedRequest.TAG
                    ? NamedRequest.decode(payload).map(NamedRequest::name).orElse("")
                    : "";
        }
    }

    private final Client client;
    private final Map<String, String> services = new ConcurrentHashMap<>();
    private CompletableFuture<?> refresh = CompletableFuture.completedFuture(true);
    private long nextRefreshNanos = System.nanoTime();

    public RequestLabels(Client client) {
        this.client = client;
    }

    /** Empty unless the group's schema has listed this command or query. */
    public Optional<String> serviceOf(String request) {
        return Optional.ofNullable(services.get(request));
    }

    /** Reads the schema if the request is unknown, at most every ten seconds. The future completes when that has ended in any way. */
    public CompletableFuture<?> lookUp(String request) {
        return request.isEmpty() || services.containsKey(request) ? CompletableFuture.completedFuture(true) : refresh();
    }

    private synchronized CompletableFuture<?> refresh() {
        if (refresh.isDone() && System.nanoTime() - nextRefreshNanos >= 0) {
            nextRefreshNanos = System.nanoTime() + REFRESH_NANOS;
            refresh = CompletableFuture.runAsync(
                            this::readSchema,
                            task -> ClientWorkers.named("schema")
                                    .newThread(task)
                                    .start())
                    .exceptionally(failure -> {
                        LOG.debug("cannot read the names of the services for the metrics", failure);
                        return null;
                    });
        }
        return refresh.copy();
    }

    private void readSchema() {
        // This throws for a test's client, which has one thread, and for an engine that has no schema.
        var _ = Relay.of(client);
        Describe.ask(client).entries().stream()
                .filter(entry -> entry.kind() != ApiSchema.Kind.EVENT)
                .forEach(entry -> services.put(entry.name(), entry.service()));
    }
}
