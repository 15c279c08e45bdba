package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.admin.Describe;

/**
 * Answers the probes {@code /livez} and {@code /readyz}, as a replica's monitor port does. Anybody may ask, so all callers
 * share one read of the group, and none of them holds a thread.
 */
public final class GatewayHealth {
    private static final String LIVE = "/livez";
    private static final String READY = "/readyz";
    private static final Duration READ_INTERVAL = Duration.ofSeconds(1);
    private static final Duration READ_DEADLINE = Duration.ofSeconds(2);

    /** It has an empty answer. A read needs a quorum, and usually writes nothing. */
    private static final Describe PAGE_AFTER_THE_LAST = new Describe(Integer.MAX_VALUE);

    private final Client client;
    private CompletableFuture<Boolean> read = CompletableFuture.completedFuture(false);

    /** The result of that read, or false if it has missed its deadline. */
    private CompletableFuture<Boolean> isReady = read;

    private long nextReadNanos = System.nanoTime();

    public GatewayHealth(Client client) {
        this.client = client;
    }

    static boolean isProbe(HttpMethod method, String path) {
        return (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))
                && (path.equals(LIVE) || path.equals(READY));
    }

    /** It never blocks. The executor sends the read, because a client may wait for memory. */
    public CompletableFuture<FullHttpResponse> answer(String path, Executor executor) {
        return path.equals(LIVE)
                ? CompletableFuture.completedFuture(response(HttpResponseStatus.OK, "live"))
                : isReady(executor)
                        .thenApply(ready -> ready
                                ? response(HttpResponseStatus.OK, "ready")
                                : response(HttpResponseStatus.SERVICE_UNAVAILABLE, "no_answer"));
    }

    private synchronized CompletableFuture<Boolean> isReady(Executor executor) {
        if (read.isDone() && System.nanoTime() - nextReadNanos >= 0) {
            nextReadNanos = System.nanoTime() + READ_INTERVAL.toNanos();
            read = CompletableFuture.completedFuture(PAGE_AFTER_THE_LAST)
                    .thenComposeAsync(query -> client.submit(query), executor)
                    .handle((answer, failure) -> failure == null && !answer.is(CoreStatus.CLIENT_NOT_PERMITTED));
            isReady = read.copy().completeOnTimeout(false, READ_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        }
        return isReady;
    }

    private static FullHttpResponse response(HttpResponseStatus status, String state) {
        return HttpApi.response(status, "text/plain", ByteString.copyFromUtf8(state + "\n"));
    }
}
