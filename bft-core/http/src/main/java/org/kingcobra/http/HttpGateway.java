package org.kingcobra.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.net.HostAndPort;
import io.micrometer.observation.ObservationRegistry;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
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
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Describe;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.internal.runtime.Relay;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.http.internal.GatewayApi;
import org.kingcobra.http.internal.HttpApi;
import org.kingcobra.http.internal.HttpListener;
import org.kingcobra.http.internal.RelayApi;
import org.kingcobra.http.internal.TrustFile;
import org.slf4j.LoggerFactory;

/**
 * A server that turns HTTP requests into calls of typed services (docs/how-to/call-over-http.md). One client signs the
 * requests of all callers. So an address beyond loopback needs TLS and a token. With {@link Builder#relay}, each caller
 * signs for itself instead.
 *
 * <pre>{@code
 * HttpGateway gateway = HttpGateway.builder("127.0.0.1", 7680).start(client);
 * }</pre>
 */
@API(status = API.Status.STABLE)
public final class HttpGateway implements AutoCloseable {
    private static final int TOKEN_CHARACTERS_MIN = 16;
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
     * A builder for a gateway at this address.
     *
     * @param port 0 for any free port
     * @throws IllegalArgumentException if the host is unknown, or the port is not from 0 to 65535
     */
    public static Builder builder(String host, int port) {
        return new Builder(host, port);
    }

    /**
     * The JSON by which the callers of a {@linkplain Builder#relay relay} encode requests and verify answers. It holds the
     * group's id, history, voters and schema, as this client has verified them. Callers must not get it from their gateway.
     *
     * @throws ClientException if the group does not answer
     * @throws IllegalArgumentException unless the client is one of the library's, on the engine {@code smart}
     */
    public static String trustFile(Client client) {
        Relay group = Relay.of(client);
        Digest historyId = group.historyId();
        try {
            ApiSchema schema = Describe.ask(client);
            return TrustFile.of(client.groupId(), historyId, group.configuration(), schema);
        } catch (CompletionException e) {
            throw e.getCause() instanceof ClientException cause ? cause : e;
        }
    }

    /** The port that the gateway has bound. */
    public int port() {
        return port;
    }

    /** The scheme, host and port, such as {@code http://127.0.0.1:7680}. */
    public String url() {
        return url;
    }

    /** Takes no more connections, and waits at most 20 seconds for the running calls. The client stays open. */
    @Override
    public void close() {
        listener.close();
    }

    /** Collects the options of a gateway. It is not thread-safe. */
    public static final class Builder {
        private final String host;
        private final InetSocketAddress address;
        private Optional<String> token = Optional.empty();
        private Optional<SslContext> tls = Optional.empty();
        private Optional<GroupConfig> group = Optional.empty();
        private List<String> services = List.of();
        private boolean servesCommands = true;
        private boolean isRelay;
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
         * Sets the token that each caller must send as {@code Authorization: Bearer TOKEN}.
         *
         * @throws IllegalArgumentException unless it has at least 16 printable ASCII characters, and no space
         */
        public Builder token(String secret) {
            checkArgument(
                    secret.matches("[!-~]{" + TOKEN_CHARACTERS_MIN + ",}"),
                    "the token is too weak or has spaces: choose at least %s printable ASCII characters",
                    TOKEN_CHARACTERS_MIN);
            token = Optional.of(secret);
            return this;
        }

        /**
         * Serves HTTPS with a certificate chain and its private key. Both are PEM files, and are read now.
         *
         * @param key in PKCS #8, without a password
         * @throws IllegalArgumentException if a file cannot be read
         */
        public Builder tls(Path chain, Path key) {
            return tls(() -> SslContextBuilder.forServer(chain.toFile(), key.toFile()));
        }

        /**
         * Serves HTTPS with these keys.
         *
         * @param parameters only its protocols and cipher suites count, if it has any
         * @throws IllegalArgumentException if the keys cannot be used
         */
        public Builder tls(KeyManagerFactory keys, SSLParameters parameters) {
            String[] ciphers = parameters.getCipherSuites();
            return tls(() -> SslContextBuilder.forServer(keys)
                    .protocols(parameters.getProtocols())
                    .ciphers(ciphers == null ? null : List.of(ciphers)));
        }

        private Builder tls(Supplier<SslContextBuilder> context) {
            try {
                tls = Optional.of(context.get().sslProvider(SslProvider.JDK).build());
                return this;
            } catch (SSLException | IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "the files for TLS cannot be read (" + e.getMessage()
                                + "): give a certificate chain and its private key",
                        e);
            }
        }

        /** Lets callers write the names of this group's clients in place of their keys, and names its authority. */
        public Builder group(GroupConfig config) {
            group = Optional.of(config);
            return this;
        }

        /** Serves only the services with these names. With none, it serves all typed services, which is the default. */
        public Builder services(Collection<String> names) {
            services = List.copyOf(names);
            return this;
        }

        /** Chooses whether commands are served beside queries and events. By default they are. */
        public Builder commands(boolean areServed) {
            servesCommands = areServed;
            return this;
        }

        /**
         * Chooses whether the gateway only relays requests that callers have signed (docs/how-to/call-with-your-own-key.md).
         * Nobody can then act under its key. By default it does not relay.
         */
        public Builder relay(boolean onlyRelays) {
            isRelay = onlyRelays;
            return this;
        }

        /**
         * Reports each HTTP request as an observation {@code kingcobra.gateway.requests} (docs/reference/metrics.md). A tracing handler
         * continues the caller's {@code traceparent}. The calls of a client from {@code ClientObservations} become its children.
         */
        public Builder observations(ObservationRegistry registry) {
            observations = registry;
            return this;
        }

        /** Sets the receiver of warnings, which must not block. The default is SLF4J. */
        public Builder log(Consumer<String> warnings) {
            log = warnings;
            return this;
        }

        /** Sets a listener that is called when a request finds that the client was closed, or that its group has stopped. */
        public Builder onClientEnded(Consumer<ClientException> listener) {
            onClientEnded = listener;
            return this;
        }

        /**
         * Checks that strangers cannot call the gateway. {@link #start} does so too, but this needs no client.
         *
         * @throws IllegalArgumentException if the address is beyond loopback, and TLS or the token is missing. A relay
         *     needs only TLS there, and takes neither a token nor a ban on commands
         */
        public Builder checkAccess() {
            if (isRelay) {
                checkArgument(
                        token.isEmpty(), "a relay checks each caller's signature, and no token: remove the token");
                checkArgument(servesCommands, "a relay cannot leave out commands: limit its services instead");
                checkArgument(
                        address.getAddress().isLoopbackAddress() || tls.isPresent(),
                        "anybody on the way to %s could read the calls: listen on 127.0.0.1, or give TLS",
                        HostAndPort.fromParts(host, address.getPort()));
                return this;
            }
            checkArgument(
                    address.getAddress().isLoopbackAddress() || (tls.isPresent() && token.isPresent()),
                    "anybody who reaches %s could use the gateway's key: listen on 127.0.0.1, or give TLS and a token",
                    HostAndPort.fromParts(host, address.getPort()));
            return this;
        }

        /**
         * Binds the port, without waiting for the group. Callers get the status 503 while the group is down.
         *
         * @throws IllegalArgumentException as {@link #checkAccess} does, or if the client's key is the authority of the {@link #group}
         * @throws IOException if the port cannot be bound
         */
        public HttpGateway start(Client client) throws IOException {
            checkAccess();
            checkArgument(
                    isRelay || group.isEmpty() || !group.get().chain().newest().isAuthorityKey(client.id()),
                    "every HTTP caller would act as the authority: give the gateway another key");
            List<String> named = services;
            boolean commands = servesCommands;
            Predicate<ApiSchema.Entry> isServed = entry -> (commands || entry.kind() != ApiSchema.Kind.COMMAND)
                    && (named.isEmpty() || named.contains(entry.service()));
            Map<String, ClientId> names = group.isPresent() ? group.get().keys().names() : Map.of();
            GatewayApi api = isRelay
                    ? new RelayApi(client, named, onClientEnded)
                    : new HttpApi(client, names, isServed, token, onClientEnded);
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
                                log.accept("the group has no typed service " + name + ": name some of " + known));
            } catch (ClientException | CompletionException | RefusedException e) {
                log.accept("the group did not list its services, so the names " + services
                        + " are not checked: compare them with /openapi.json");
            }
        }
    }
}
