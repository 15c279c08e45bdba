package org.kingcobra.http.internal;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * The gateway's certificate and key, which can be renewed while it runs. Each new connection checks their source, which
 * costs far less than its handshake. A renewal that is incomplete or damaged leaves the last working pair in use.
 *
 * @param <K> the key material, which is equal for as long as nothing is renewed
 */
public final class ReloadingTls<K> {
    private static final int HANDSHAKE_BYTES_MAX = 1 << 17;
    private static final int HANDSHAKE_STEPS_MAX = 100;

    private interface Source<K> {
        K read() throws IOException;
    }

    private interface Parser<K> {
        SslContext parse(K keys) throws IOException;
    }

    private record Pem(ByteString chain, ByteString key) {}

    private final Source<K> source;
    private final Parser<K> parser;
    private K lastRead;
    private SslContext context;
    private String lastFailure = "";

    private ReloadingTls(Source<K> source, Parser<K> parser) {
        this.source = source;
        this.parser = parser;
        try {
            lastRead = source.read();
            context = parser.parse(lastRead);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the files for TLS cannot be read (" + e.getMessage()
                            + "): provide a certificate chain and its private key",
                    e);
        }
    }

    /** Follows the contents of two PEM files. Throws {@link IllegalArgumentException} unless they work now. */
    public static ReloadingTls<?> ofFiles(Path chain, Path key) {
        return new ReloadingTls<>(
                () -> new Pem(read(chain), read(key)),
                pem -> checked(build(SslContextBuilder.forServer(
                        pem.chain().newInput(), pem.key().newInput()))));
    }

    /** Follows a supplier, which returns another factory after each renewal. */
    public static ReloadingTls<?> ofKeys(Supplier<KeyManagerFactory> keys, SSLParameters parameters) {
        String[] protocols = parameters.getProtocols();
        String[] ciphers = parameters.getCipherSuites();
        return new ReloadingTls<KeyManagerFactory>(
                keys::get,
                factory -> build(SslContextBuilder.forServer(factory)
                        .protocols(protocols)
                        .ciphers(ciphers == null ? null : List.of(ciphers))));
    }

    /** The context for a new connection. Each failed renewal causes one warning. */
    @SuppressWarnings("IllegalCatch") // An application's supplier may throw anything.
    synchronized SslContext current(Consumer<String> warnings) {
        try {
            K keys = source.read();
            lastFailure = "";
            if (!keys.equals(lastRead)) {
                lastRead = keys;
                context = parser.parse(keys);
            }
        } catch (IOException | RuntimeException e) {
            if (!lastFailure.equals(e.toString())) {
                lastFailure = e.toString();
                warnings.accept("the renewed TLS certificate cannot be used (" + e
                        + "), so the previous one stays: provide a certificate chain and its private key");
            }
        }
        return context;
    }

    /** A second read of a pipe would block all connections. */
    private static ByteString read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is missing, or is not a regular file");
        }
        return ByteString.copyFrom(Files.readAllBytes(file));
    }

    private static SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(SslProvider.JDK).build();
    }

    /** Only a client notices a key of another certificate, so this runs a handshake in memory. */
    private static SslContext checked(SslContext context) throws SSLException {
        SSLEngine server = context.newEngine(ByteBufAllocator.DEFAULT);
        SSLEngine client = build(SslContextBuilder.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE))
                .newEngine(ByteBufAllocator.DEFAULT);
        SSLParameters anyHost = client.getSSLParameters();
        anyHost.setEndpointIdentificationAlgorithm("");
        client.setSSLParameters(anyHost);
        ByteBuffer toServer = ByteBuffer.allocate(HANDSHAKE_BYTES_MAX);
        ByteBuffer toClient = ByteBuffer.allocate(HANDSHAKE_BYTES_MAX);
        try {
            client.beginHandshake();
            server.beginHandshake();
            for (int i = 0;
                    i < HANDSHAKE_STEPS_MAX && client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
                    i++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
            }
        } catch (SSLException e) {
            throw new SSLException("the key does not work with the certificate: " + e.getMessage(), e);
        }
        return context;
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
        }
    }
}
