package org.kingcobra.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLParameters;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.ClientRequests;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.http.internal.AccessToken;
import org.kingcobra.http.internal.GatewayApi;
import org.kingcobra.http.internal.HttpApi;
import org.kingcobra.http.internal.HttpListener;
import org.kingcobra.http.internal.RelayApi;
import org.kingcobra.http.internal.ReloadingTls;
import org.kingcobra.http.internal.TrustFile;
import org.slf4j.LoggerFactory;

/**
 * An HTTP server that exposes a group's typed services as a JSON API, for callers that cannot use the Java client. See
 * docs/how-to/call-over-http.md.
 *
 * <pre>{@code
 * HttpGateway gateway = HttpGateway.builder("0.0.0.0", 7680)
 *         .tls(Path.of("chain.pem"), Path.of("key.pem"))
 *         .token(System.getenv("GATEWAY_TOKEN"))
 *         .services(List.of("tickets"))
 *         .start(client);
 * Runtime.getRuntime().addShutdownHook(new Thread(gateway::close));
 * }</pre>
 *
 * <p>By default, the gateway signs all requests with the key of one {@link Client}, so every HTTP caller acts as that
 * client. It therefore requires a bearer token, and also TLS unless it listens on a loopback address. In
 * {@linkplain Builder#relay relay mode}, callers sign their own requests instead.
 *
 * <p>Each command needs the header {@code Idempotency-Key}, so the group must mount the
 * {@link org.kingcobra.bft.idempotency.IdempotencyService}.
 *
 * <p>A running gateway is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class HttpGateway implements AutoCloseable {
    private static final HttpListener.Limits LIMITS = new HttpListener.Limits(
            /* connections= */ 768, /* calls= */ 256, /* streams= */ 256, Duration.ofMinutes(1));

    private final HttpListener listener;
    private final int port;
    private final String url;

    private HttpGateway(HttpListener listener, String scheme, String host) {
        this.listener = listener;
        this.port = listener.port();
        this.url = scheme + "://" + HostAndPort.fromParts(host, port);
    }

    /**
     * Creates a builder for a gateway that listens on the given address.
     *
     * @param host the host name or IP address to bind, such as {@code 127.0.0.1}
     * @param port the TCP port, or 0 for any free port
     * @return a new builder with the default options
     * @throws IllegalArgumentException if the host cannot be resolved, or the port is not between 0 and 65535
     */
    public static Builder builder(String host, int port) {
        return new Builder(host, port);
    }

    /**
     * Generates the trust file, a description of the group, with which callers of a {@linkplain Builder#relay relay}
     * encode requests and verify answers. Distribute it over a trusted channel. Callers must not download it from their
     * gateway, because a compromised gateway could then forge answers.
     *
     * @param client the client that fetches and verifies the contents
     * @return JSON with the group's id, history id, voting replicas and schema
     * @throws ClientException if the group does not answer
     * @throws IllegalArgumentException if the client was not created by this library, or does not use the {@code smart}
     *     consensus engine
     */
    public static String trustFile(Client client) {
        Relay group = Relay.of(client);
        Digest historyId = group.historyId();
        try {
            ApiSchema schema = Describe.ask(client);
            return TrustFile.of(client.groupId(), historyId, group.configurations(), schema);
        } catch (CompletionException e) {
            throw e.getCause() instanceof ClientException cause ? cause : e;
        }
    }

    /**
     * Returns the TCP port on which the gateway listens.
     *
     * @return the bound port, even if the builder specified 0
     */
    public int port() {
        return port;
    }

    /**
     * Returns the gateway's base URL.
     *
     * @return the scheme, host and port, such as {@code http://127.0.0.1:7680}
     */
    public String url() {
        return url;
    }

    /**
     * Stops accepting connections, and waits up to 20 seconds for running calls to finish. This does not close the
     * client.
     */
    @Override
    public void close() {
        listener.close();
    }

    /** Configures and starts an {@link HttpGateway}. A builder is not thread-safe. */
    public static final class Builder {
        private final String host;
        private final InetSocketAddress address;
        private Optional<AccessToken> token = Optional.empty();
        private Optional<ReloadingTls<?>> tls = Optional.empty();
        private Optional<GroupConfig> group = Optional.empty();
        private List<String> services = List.of();
        private boolean servesCommands = true;
        private boolean isRelay;
        private boolean relaysOpenGroup;
        private ObservationRegistry observations = ObservationRegistry.NOOP;
        private Consumer<String> log = LoggerFactory.getLogger(HttpGateway.class)::warn;
        private Consumer<ClientException> onClientEnded = reason -> {};

        private Builder(String host, int port) {
            checkArgument(port >= 0 && port <= 65_535, "expected a port from 0 to 65535, got %s", port);
            this.host = host;
            this.address = new InetSocketAddress(host, port);
            checkArgument(!address.isUnresolved(), "expected a known host, got %s", host);
        }

        /**
         * Sets the token that callers must send in the header {@code Authorization: Bearer TOKEN}. Every gateway except
         * a {@linkplain #relay relay} requires one.
         *
         * @param secret the token: at least 16 printable ASCII characters, without spaces
         * @return this builder
         * @throws IllegalArgumentException if the token is too short, or contains other characters
         */
        public Builder token(String secret) {
            token = Optional.of(new AccessToken(secret));
            return this;
        }

        /**
         * Enables HTTPS with a certificate from PEM files, which are read immediately. The default is plain HTTP.
         *
         * <p>When the files change, new connections get the renewed certificate. While the files are unreadable or do
         * not match, the gateway logs a warning and keeps the previous certificate.
         *
         * @param chain the file with the server's certificate chain
         * @param key the file with the private key, in unencrypted PKCS #8 format
         * @return this builder
         * @throws IllegalArgumentException if a file cannot be read or parsed, or the key does not match the certificate
         */
        public Builder tls(Path chain, Path key) {
            tls = Optional.of(ReloadingTls.ofFiles(chain, key));
            return this;
        }

        /**
         * Enables HTTPS with a certificate from a key manager. The default is plain HTTP.
         *
         * @param keys returns an initialized factory with the certificate chain and the private key. It is called for each
         *     new connection, must not block, and should return the same object until the certificate is renewed
         * @param parameters the protocols and cipher suites to enable, if set; all other parameters are ignored
         * @return this builder
         * @throws IllegalArgumentException if the keys cannot be used
         */
        public Builder tls(Supplier<KeyManagerFactory> keys, SSLParameters parameters) {
            tls = Optional.of(ReloadingTls.ofKeys(keys, parameters));
            return this;
        }

        /**
         * Provides the group's configuration, so that callers can refer to clients by name instead of by public key.
         *
         * @param config the contents of {@code group.yaml}
         * @return this builder
         */
        public Builder group(GroupConfig config) {
            group = Optional.of(config);
            return this;
        }

        /**
         * Restricts which services the gateway exposes. An unknown name only causes a warning, because an upgrade may
         * add that service later. A relay always carries the {@link ClientRequests}, and any other gateway never does.
         *
         * @param names the names of the services, or an empty collection for all typed services, which is the default
         * @return this builder
         */
        public Builder services(Collection<String> names) {
            services = List.copyOf(names);
            return this;
        }

        /**
         * Sets whether the gateway accepts commands in addition to serving queries and events.
         *
         * @param areServed {@code false} for a read-only gateway; the default is {@code true}
         * @return this builder
         */
        public Builder commands(boolean areServed) {
            servesCommands = areServed;
            return this;
        }

        /**
         * Sets whether the gateway runs in relay mode, in which it only forwards requests that callers have signed. No
         * caller can then act with the gateway's key. See docs/how-to/call-from-typescript.md.
         *
         * @param onlyRelays {@code true} for relay mode; the default is {@code false}
         * @return this builder
         */
        public Builder relay(boolean onlyRelays) {
            isRelay = onlyRelays;
            return this;
        }

        /**
         * Sets whether a {@linkplain #relay relay} also serves a group that accepts every key. Any web page could then call the group's
         * services with a new key, even through a relay on loopback. So by default each call gets HTTP status 403 while the group is open.
         *
         * @param isServed {@code true} if the services are safe for anybody to call; the default is {@code false}
         * @return this builder
         */
        public Builder relayOpenGroup(boolean isServed) {
            relaysOpenGroup = isServed;
            return this;
        }

        /**
         * Enables metrics and tracing. Each HTTP request becomes a Micrometer observation named
         * {@code kingcobra.gateway.requests}; see docs/reference/metrics.md. A tracing handler continues the trace in
         * the caller's {@code traceparent} header. If the client comes from {@code ClientObservations}, its calls
         * become child observations.
         *
         * @param registry receives the observations; by default, none are recorded
         * @return this builder
         */
        public Builder observations(ObservationRegistry registry) {
            observations = registry;
            return this;
        }

        /**
         * Redirects the gateway's warnings, which go to SLF4J by default.
         *
         * @param warnings receives each message on one of the gateway's threads, and must not block
         * @return this builder
         */
        public Builder log(Consumer<String> warnings) {
            log = warnings;
            return this;
        }

        /**
         * Sets a listener for the permanent failure of the gateway's client. It is called when a request finds that the
         * client is closed, or that its group has stopped.
         *
         * @param listener receives the client's exception; the default does nothing
         * @return this builder
         */
        public Builder onClientEnded(Consumer<ClientException> listener) {
            onClientEnded = listener;
            return this;
        }

        /**
         * Checks that the options do not expose the gateway to untrusted callers. {@link #start} runs the same check,
         * but this method can fail early, before a client exists.
         *
         * <p>A gateway requires a bearer token, and on a non-loopback address also TLS. A relay, which only forwards
         * requests that callers have signed, must have no token, and must not disable commands.
         *
         * @return this builder
         * @throws IllegalArgumentException if the options violate these rules
         */
        public Builder checkAccess() {
            if (isRelay) {
                checkArgument(
                        token.isEmpty(), "a relay checks each caller's signature, and no token: remove the token");
                checkArgument(servesCommands, "a relay cannot leave out commands: limit its services instead");
                checkArgument(
                        address.getAddress().isLoopbackAddress() || tls.isPresent(),
                        "anybody on the network path to %s could read the calls: listen on 127.0.0.1, or"
                                + " configure TLS",
                        HostAndPort.fromParts(host, address.getPort()));
                return this;
            }
            checkArgument(
                    address.getAddress().isLoopbackAddress() || tls.isPresent(),
                    "anybody who reaches %s could use the gateway's key: listen on 127.0.0.1, or"
                            + " configure TLS and a token",
                    HostAndPort.fromParts(host, address.getPort()));
            checkArgument(
                    token.isPresent(),
                    "the gateway has no token, so every user of this machine could use its key: add token(secret) to"
                            + " the builder, and let callers send 'Authorization: Bearer SECRET'");
            return this;
        }

        /**
         * Binds the port and starts serving, without waiting for the group. Callers receive HTTP status 503 while the
         * group is unavailable.
         *
         * @param client connects the gateway to the group; keep it open until the gateway is closed
         * @return the running gateway, which the caller must close
         * @throws IllegalArgumentException if {@link #checkAccess} fails, or if the gateway would sign requests with a
         *     key of the authority or of a party, or would sign {@link ClientRequests}
         * @throws IOException if the port cannot be bound
         */
        public HttpGateway start(Client client) throws IOException {
            checkAccess();
            boolean isAuthority = HttpApi.signsAsAuthority(client)
                    || (group.isPresent() && group.get().chain().newest().isAuthorityKey(client.key()));
            checkArgument(
                    isRelay || !isAuthority,
                    "every HTTP caller would act as the authority: give the gateway another key");
            checkArgument(
                    isRelay || !services.contains(ClientRequests.NAME),
                    "with the service clients, any HTTP caller could replace the gateway's key: start a relay");
            List<String> named = services;
            boolean commands = servesCommands;
            Predicate<ApiSchema.Entry> isServed = entry -> (commands || entry.kind() != ApiSchema.Kind.COMMAND)
                    && (named.isEmpty() || named.contains(entry.service()));
            Map<String, ClientId> names = group.isPresent() ? group.get().keys().names() : Map.of();
            GatewayApi api = isRelay
                    ? new RelayApi(client, named, relaysOpenGroup, log, onClientEnded)
                    : new HttpApi(client, names, isServed, token.orElseThrow(), onClientEnded);
            api.observeWith(observations);
            HttpListener listener = new HttpListener(api, address, tls, LIMITS, log);
            if (!named.isEmpty()) {
                Consumer<String> warnings = log;
                Thread check = new Thread(() -> warnOfUnknown(named, client, warnings), "kingcobra-http-services");
                check.setDaemon(true);
                check.start();
            }
            return new HttpGateway(listener, tls.isPresent() ? "https" : "http", host);
        }

        /** It is no error, because a later upgrade may add such a service. */
        private static void warnOfUnknown(List<String> services, Client client, Consumer<String> log) {
            try {
                Set<String> known =
                        new TreeSet<>(Lists.transform(Describe.ask(client).entries(), ApiSchema.Entry::service));
                services.stream()
                        .filter(name -> !known.contains(name))
                        .forEach(name ->
                                log.accept("the group has no typed service " + name + ": choose from " + known));
            } catch (ClientException | CompletionException | RefusedException e) {
                log.accept("the group did not list its services, so the names " + services
                        + " are not checked: compare them with /openapi.json");
            }
        }
    }
}
