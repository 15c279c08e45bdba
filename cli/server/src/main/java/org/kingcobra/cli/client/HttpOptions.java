package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Describe;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.internal.HttpApi;
import org.kingcobra.http.internal.HttpListener;
import picocli.CommandLine.Option;

/** Where the gateway serves HTTP, for whom, and which services. */
final class HttpOptions {
    private static final String TOKEN = "KINGCOBRA_HTTP_TOKEN";
    private static final int TOKEN_CHARACTERS_MIN = 16;
    private static final HttpListener.Limits LIMITS = new HttpListener.Limits(256, Duration.ofMinutes(1));

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            arity = "0..1",
            fallbackValue = "127.0.0.1:7680",
            description =
                    "serves typed services as HTTP and JSON; default address: 127.0.0.1:7680. Beyond loopback it needs TLS, and a token in "
                            + TOKEN)
    private @Nullable String listen;

    @Option(
            names = "--http-services",
            split = ",",
            paramLabel = "NAME",
            description = "the services that HTTP reaches; default: all")
    private List<String> services = new ArrayList<>();

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "the certificate chain for HTTPS, as PEM")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "its private key, as PEM (PKCS #8) without a password")
    private @Nullable Path key;

    /** Opens the port once the group has answered. */
    interface Opener {
        /** Binds the port. A temporary key may not command, and gets only queries and events. */
        HttpListener open(TextClient client, boolean mayCommand, Consumer<String> log, Consumer<String> announce)
                throws UsageException;
    }

    /** Whether HTTP reaches every typed service. */
    boolean servesAll() {
        return isWanted() && services.isEmpty();
    }

    boolean isWanted() {
        return listen != null;
    }

    /** Checks the options before anything starts. It is empty without {@code --http}. */
    Optional<Opener> check(Map<String, String> environment) throws UsageException {
        if (listen == null) {
            checkArgument(
                    services.isEmpty() && certificate == null && key == null,
                    "expected --http with --http-services, --tls-cert or --tls-key");
            return Optional.empty();
        }
        Address parsed = Address.parse(listen);
        InetSocketAddress address = new InetSocketAddress(parsed.host(), parsed.port());
        checkArgument(!address.isUnresolved(), "expected a known host, got %s", parsed.host());
        Optional<String> token = Optional.ofNullable(environment.get(TOKEN));
        checkArgument(
                token.isEmpty() || token.get().matches("[!-~]{" + TOKEN_CHARACTERS_MIN + ",}"),
                "%s is too weak or has spaces: set it to at least %s printable ASCII characters",
                TOKEN,
                TOKEN_CHARACTERS_MIN);
        Optional<SslContext> tls = tls();
        checkArgument(
                address.getAddress().isLoopbackAddress() || (tls.isPresent() && token.isPresent()),
                "anybody who reaches %s could use the gateway's key: listen on 127.0.0.1, or give --tls-cert, --tls-key and %s",
                listen,
                TOKEN);
        return Optional.of((client, mayCommand, log, announce) -> {
            Predicate<ApiSchema.Entry> isServed = entry -> (mayCommand || entry.kind() != ApiSchema.Kind.COMMAND)
                    && (services.isEmpty() || services.contains(entry.service()));
            warnOfUnknownServices(client.client(), log);
            HttpApi api =
                    new HttpApi(client.client(), client.names().keys(), isServed, token, client.ended()::complete);
            HttpListener listener;
            try {
                listener = new HttpListener(api, address, tls, LIMITS, log);
            } catch (IOException e) {
                throw new UsageException(e.getMessage() + ". Choose another --http");
            }
            announce.accept("gateway serves " + (tls.isPresent() ? "https" : "http") + "://"
                    + new Address(parsed.host(), listener.port()) + "/openapi.json");
            return listener;
        });
    }

    /** A later upgrade may add such a service. */
    private void warnOfUnknownServices(Client client, Consumer<String> log) {
        Set<String> known = new TreeSet<>(Lists.transform(Describe.ask(client).entries(), ApiSchema.Entry::service));
        services.stream()
                .filter(name -> !known.contains(name))
                .forEach(name -> log.accept("the group has no typed service " + name + ": name some of " + known));
    }

    private Optional<SslContext> tls() throws UsageException {
        if (certificate == null || key == null) {
            checkArgument(certificate == null && key == null, "expected --tls-cert and --tls-key together");
            return Optional.empty();
        }
        try {
            return Optional.of(SslContextBuilder.forServer(certificate.toFile(), key.toFile())
                    .sslProvider(SslProvider.JDK)
                    .build());
        } catch (SSLException | IllegalArgumentException e) {
            throw new UsageException(SafeText.line("the files for TLS cannot be read (" + e.getMessage()
                    + "): give a certificate chain and its private key as PEM"));
        }
    }
}
