package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import io.micrometer.observation.ObservationRegistry;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;

/** The requests that an {@link HttpListener} serves. Every method is safe to call from any thread. */
public abstract class GatewayApi {

    private volatile ObservationRegistry observations = ObservationRegistry.NOOP;

    final Client client;

    private final Consumer<ClientException> onEnded;

    GatewayApi(Client client, Consumer<ClientException> onEnded) {
        this.client = client;
        this.onEnded = onEnded;
    }

    /** Tells the owner if a request has failed because the client has ended for good. */
    void reportIfEnded(Throwable cause) {
        if (cause instanceof GroupStoppedException || cause instanceof GroupClosedException) {
            onEnded.accept((ClientException) cause);
        }
    }

    /** Reports each later request to this registry. */
    public void observeWith(ObservationRegistry registry) {
        observations = registry;
    }

    boolean isObserved() {
        return !observations.isNoop();
    }

    HttpObservation observe(HttpHeaders headers) {
        return new HttpObservation(observations, headers);
    }

    /**
     * Whether it serves untrusted clients and web pages. A request then counts as a call only while it is being
     * handled.
     */
    abstract boolean isPublic();

    /** Checks the sender. It needs only the headers, so a refused body is never read. */
    abstract void authorize(HttpHeaders headers) throws HttpProblem;

    /** Answers a request that {@link #authorize} has accepted. It may block. */
    abstract void handle(HttpRequest request, ByteString body, HttpApi.Exchange exchange);
}
