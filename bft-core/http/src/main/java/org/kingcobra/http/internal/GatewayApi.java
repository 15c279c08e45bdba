package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.kingcobra.bft.Client;

/** The requests that an {@link HttpListener} serves. Every method is safe to call from any thread. */
public abstract class GatewayApi {
    /** No service has this path, because theirs have two parts. */
    static final String RENEWAL_PATH = "/renew-receipt";

    GatewayApi() {}

    static boolean isRenewal(HttpRequest request) {
        return request.method().equals(HttpMethod.POST) && request.uri().equals(RENEWAL_PATH);
    }

    static FullHttpResponse renew(Client client, ByteString receipt) throws HttpProblem, InterruptedException {
        try {
            return HttpApi.response(
                    HttpResponseStatus.OK,
                    HttpApi.RECEIPT,
                    client.renewReceipt(receipt)
                            .orElseThrow(
                                    () -> new HttpProblem(
                                            HttpResponseStatus.CONFLICT,
                                            "NOT_RENEWED",
                                            "Too few replicas have signed this receipt. Try again, or ask a party to confirm it from its history.")));
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(HttpResponseStatus.BAD_REQUEST, "INVALID_RECEIPT", String.valueOf(e.getMessage()));
        }
    }

    /** The probes of this API's client. */
    abstract GatewayHealth newHealth();

    /** Whether it serves strangers and web pages. A request then counts as a call only while it is being handled. */
    abstract boolean isPublic();

    /** Checks the sender. It needs only the headers, so a refused body is never read. */
    abstract void authorize(HttpHeaders headers) throws HttpProblem;

    /** Answers a request that {@link #authorize} has accepted. It may block. */
    abstract void handle(HttpRequest request, ByteString body, HttpApi.Exchange exchange);
}
