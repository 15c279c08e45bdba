package org.kingcobra.spring;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.internal.runtime.observe.InterceptingClient;
import org.kingcobra.bft.metrics.ClientObservations;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** The application's client. Its calls are observed, and it lets the pending commands end before it closes. */
final class DrainingClient extends InterceptingClient {
    private static final Logger LOG = LoggerFactory.getLogger(DrainingClient.class);

    private final Client direct;
    private final Duration timeout;
    private final Set<CountDownLatch> pending = ConcurrentHashMap.newKeySet();

    DrainingClient(Client client, ClientOptions options, ObjectProvider<ObservationRegistry> observations) {
        super(ClientObservations.observe(client, observations.getIfUnique(() -> ObservationRegistry.NOOP)));
        this.direct = client;
        this.timeout = options.timeout();
    }

    /** The same client, for calls that are not observed and do not delay the stop. */
    Client direct() {
        return direct;
    }

    @Override
    protected @Nullable CallEnd begin(RequestKind kind, int service, ByteString payload) {
        return kind == RequestKind.COMMAND ? addPending() : null;
    }

    @Override
    protected CallEnd beginRetry() {
        return addPending();
    }

    private CallEnd addPending() {
        CountDownLatch ended = new CountDownLatch(1);
        pending.add(ended);
        return (reply, failure) -> {
            pending.remove(ended);
            ended.countDown();
        };
    }

    /** Waits for the commands that are pending now, at most for the client's timeout. */
    @Override
    public void close() {
        long deadline = System.nanoTime() + timeout.toNanos();
        int unanswered = 0;
        for (CountDownLatch ended : List.copyOf(pending)) {
            if (!Uninterruptibles.awaitUninterruptibly(ended, Duration.ofNanos(deadline - System.nanoTime()))) {
                unanswered++;
            }
        }
        if (unanswered > 0) {
            LOG.warn(
                    "The client closes with {} unanswered commands. They may still take effect, so check them",
                    unanswered);
        }
        super.close();
    }
}
