package org.kingcobra.http.internal;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels;

/** The observation of one HTTP request, from its headers until its response or the start of its stream. No label comes from the caller. */
final class HttpObservation {
    /** As in nginx: the caller has left before its request was complete. */
    static final int CALLER_LEFT = 499;

    private final Observation observation;
    private volatile String service = RequestLabels.UNKNOWN;
    private volatile String request = RequestLabels.UNKNOWN;

    /** Starts it. A tracing handler continues the trace that the headers name. */
    HttpObservation(ObservationRegistry registry, HttpHeaders headers) {
        observation = Observation.start(
                "kingcobra.gateway.requests",
                () -> {
                    ReceiverContext<HttpHeaders> context = new ReceiverContext<>(HttpHeaders::get, Kind.SERVER);
                    context.setCarrier(headers);
                    return context;
                },
                registry);
    }

    /** The client's calls within this action become its children. */
    void scoped(Runnable action) {
        observation.scoped(action);
    }

    void name(String newService, String newRequest) {
        service = newService;
        request = newRequest;
    }

    /** @param isRelayed whether the body of a success is a receipt, which may also hold a refusal */
    void stop(int status, boolean isRelayed) {
        if (status >= 500) {
            HttpResponseStatus code = HttpResponseStatus.valueOf(status);
            observation.error(new HttpProblem(code, "SERVER_ERROR", code.toString()));
        }
        observation
                .contextualName(service + "/" + request)
                .lowCardinalityKeyValue("service", service)
                .lowCardinalityKeyValue("request", request)
                .lowCardinalityKeyValue("status", Integer.toString(status))
                .lowCardinalityKeyValue("outcome", isRelayed && status == 200 ? "relayed" : outcomeOf(status))
                .stop();
    }

    private static String outcomeOf(int status) {
        return switch (status) {
            case 401, 403, 409, 422 -> "refused";
            case 500 -> "failed";
            case 503 -> "not_sent";
            case 502, 504 -> "unknown";
            default -> status < 400 ? "ok" : "invalid";
        };
    }
}
