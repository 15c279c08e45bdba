package org.kingcobra.http.internal;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels.ClaimedName;
import org.kingcobra.bft.internal.util.CallScope;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.LinkRelayReply;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.schema.ApiSchema;

/**
 * Relays envelopes that callers have signed, and returns their receipts (docs/how-to/call-from-typescript.md). It signs
 * nothing for a caller, so it needs no token and serves any web page.
 */
public final class RelayApi extends GatewayApi {
    private static final String PATH = "/relay";
    private static final int PREFLIGHT_SECONDS = 7_200;
    private static final String OPEN_GROUP =
            "The group serves every key, so any web page could call its services through this relay. Restrict the group"
                    + " with 'kingcobra govern clients listed', or accept that with --relay-open-group,"
                    + " kingcobra.http.relay-open-group=true or relayOpenGroup(true).";

    private final Relay relay;
    private final RequestLabels labels;
    private final List<String> services;

    /** It has one key. */
    private final LoadingCache<Boolean, ApiSchema> schema;

    private final boolean servesOpenGroup;

    private final Consumer<String> log;
    private final AtomicBoolean wasOpen = new AtomicBoolean();

    /** It has an entry while the relay trusts that the group needs permits. */
    private final Cache<Boolean, Boolean> recentlyListed =
            CacheBuilder.newBuilder().expireAfterWrite(HttpApi.SCHEMA_LIFETIME).build();

    /**
     * An API on the links of this client.
     *
     * @param services the typed services that it reaches beside the {@link ClientRequests}; all if there is none
     * @param servesOpenGroup whether it also relays while the group serves every key
     * @param log receives a warning when the relay begins to refuse an open group
     * @param onEnded is called when a request finds that the client has ended for good
     */
    public RelayApi(
            Client client,
            List<String> services,
            boolean servesOpenGroup,
            Consumer<String> log,
            Consumer<ClientException> onEnded) {
        super(client, onEnded);
        this.relay = Relay.of(client);
        this.labels = new RequestLabels(client);
        this.services = services;
        this.schema = CacheBuilder.newBuilder()
                .expireAfterWrite(HttpApi.SCHEMA_LIFETIME)
                .build(CacheLoader.from(() -> Describe.ask(client)));
        this.servesOpenGroup = servesOpenGroup;
        this.log = log;
    }

    @Override
    boolean isPublic() {
        return true;
    }

    /** The signature in the body is the only login. */
    @Override
    void authorize(HttpHeaders headers) {}

    @Override
    void handle(HttpRequest request, ByteString body, HttpApi.Exchange exchange) {
        try {
            exchange.respond(route(request, body, exchange));
        } catch (HttpProblem problem) {
            exchange.respond(problem.response());
        } catch (ClientException | UncheckedExecutionException e) {
            reportIfEnded(Throwables.getRootCause(e));
            String detail =
                    "The group is down or busy, or this key or its party has too many calls under way. Try again.";
            exchange.respond(new HttpProblem(HttpResponseStatus.SERVICE_UNAVAILABLE, "NOT_SENT", detail).response());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            exchange.respond(unknown().response());
        }
    }

    private FullHttpResponse route(HttpRequest request, ByteString body, HttpApi.Exchange exchange)
            throws HttpProblem, InterruptedException {
        HttpMethod method = request.method();
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        if (!uri.path().equals(PATH)) {
            throw new HttpProblem(
                    HttpResponseStatus.NOT_FOUND,
                    "UNKNOWN_PATH",
                    "This gateway only relays signed envelopes. Post them to " + PATH + ".");
        } else if (HttpApi.hasParameters(uri)) {
            throw HttpProblem.invalid("The relay takes no parameters. Remove them from the URL.");
        } else if (method.equals(HttpMethod.POST)) {
            CallScope scope = CallScope.current();
            Envelope envelope = accepted(body);
            if (!servesOpenGroup) {
                requireListedClients();
            }
            String name = isObserved() ? nameOf(envelope.operations().getFirst()) : "";
            var _ = labels.lookUp(name);
            try {
                return HttpApi.response(HttpResponseStatus.OK, HttpApi.RECEIPT, receipt(envelope, scope));
            } finally {
                labels.serviceOf(name).ifPresent(service -> exchange.name(service, name));
            }
        } else if (method.equals(HttpMethod.GET)) {
            exchange.name("(gateway)", "relay");
            ByteString json = JsonText.of(Map.of("operation", Long.toString(relay.freshOperation())));
            return HttpApi.response(HttpResponseStatus.OK, HttpApi.JSON, json);
        }
        FullHttpResponse response = method.equals(HttpMethod.OPTIONS)
                ? new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NO_CONTENT)
                : new HttpProblem(
                                HttpResponseStatus.METHOD_NOT_ALLOWED,
                                "WRONG_METHOD",
                                "The method is wrong. Use GET or POST.")
                        .response();
        response.headers()
                .set(HttpHeaderNames.ALLOW, "GET, POST, OPTIONS")
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, HttpHeaderNames.CONTENT_TYPE)
                .setInt(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS);
        return response;
    }

    /** The authority can open the group at any time, so an answer of the replicas holds only for a moment. */
    private void requireListedClients() throws HttpProblem, InterruptedException {
        if (recentlyListed.getIfPresent(true) != null) {
            return;
        }
        boolean isOpen = relay.servesEveryKey();
        if (!wasOpen.getAndSet(isOpen) && isOpen) {
            log.accept("the relay refuses all calls. " + OPEN_GROUP);
        }
        if (isOpen) {
            throw new HttpProblem(HttpResponseStatus.FORBIDDEN, "OPEN_GROUP", OPEN_GROUP);
        }
        recentlyListed.put(true, true);
    }

    private static String nameOf(RequestedOperation operation) {
        if (operation.service() != CoreRequests.TAG) {
            return ClaimedName.of(operation.service(), operation.payload()).name();
        }
        return BoundedProtoParser.tryParse(CoreCommandProto.getDefaultInstance(), operation.payload())
                .map(CoreCommandProto::getRead)
                .map(read -> ClaimedName.of(read.getService(), read.getQuery()).name())
                .orElse("");
    }

    private Envelope accepted(ByteString body) throws HttpProblem {
        Envelope envelope = switch (relay.check(body)) {
            case Decoded.Valid<Envelope>(Envelope valid) -> valid;
            case Decoded.Invalid<Envelope>(String reason) ->
                throw new HttpProblem(HttpResponseStatus.BAD_REQUEST, "INVALID_ENVELOPE", reason);
        };
        if (!isServed(envelope.operations().getFirst())) {
            throw new HttpProblem(
                    HttpResponseStatus.FORBIDDEN,
                    "NOT_SERVED",
                    "This gateway does not relay the operation. Send a request of "
                            + (services.isEmpty() ? "a typed service" : "one of " + services) + ".");
        }
        return envelope;
    }

    /** Of the group's own commands it passes an ordered read, and the one whose receipt tells a caller the agreed time. */
    private boolean isServed(RequestedOperation operation) {
        if (operation.service() != CoreRequests.TAG) {
            return NamedRequest.decode(operation.payload(), ExecuteOnce.class)
                    .filter(_ -> operation.service() == NamedRequest.TAG)
                    .map(once -> isServed(once.service(), once.payload()))
                    .orElseGet(() -> isServed(operation.service(), operation.payload()));
        }
        return BoundedProtoParser.tryParse(CoreCommandProto.getDefaultInstance(), operation.payload())
                .filter(command -> command.hasMembershipStatus()
                        || isServed(
                                command.getRead().getService(),
                                command.getRead().getQuery()))
                .isPresent();
    }

    private boolean isServed(int tag, ByteString payload) {
        return tag == NamedRequest.TAG
                && NamedRequest.decode(payload)
                        .filter(request -> services.isEmpty() || isListed(request.name()))
                        .isPresent();
    }

    /** A request of the idempotency service holds any other, so it never passes by its own name. */
    private boolean isListed(String name) {
        return services.stream().map(ReadEvents::nameFor).anyMatch(name::equals)
                || schema.getUnchecked(true).entries().stream()
                        .filter(entry -> entry.kind() != ApiSchema.Kind.EVENT
                                && entry.name().equals(name))
                        .map(ApiSchema.Entry::service)
                        .anyMatch(service -> service.equals(ClientRequests.NAME)
                                || (services.contains(service) && !service.equals(IdempotencyService.NAME)));
    }

    private ByteString receipt(Envelope envelope, CallScope scope) throws HttpProblem, InterruptedException {
        try {
            return relay.send(envelope, scope).orElseThrow(RelayApi::unknown);
        } catch (Relay.DeclinedException e) {
            throw e.verdict() == LinkRelayReply.Verdict.NOT_PERMITTED
                    ? new HttpProblem(
                            HttpResponseStatus.FORBIDDEN,
                            CoreStatus.CLIENT_NOT_PERMITTED.name(),
                            "The group does not serve this key. Ask your party for a permit, or use the key"
                                    + " that has replaced it.")
                    : new HttpProblem(
                            HttpResponseStatus.CONFLICT,
                            e.verdict().name(),
                            "The group cannot accept this operation number. Generate a new instance, and" + " GET "
                                    + PATH + ".");
        }
    }

    private static HttpProblem unknown() {
        return new HttpProblem(
                HttpResponseStatus.GATEWAY_TIMEOUT,
                "OUTCOME_UNKNOWN",
                "No quorum has signed an answer in time. Repeat the request in a new envelope, under the same id.");
    }
}
