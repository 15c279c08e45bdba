package org.kingcobra.bft.internal.net;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.util.Lazy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Mutual TLS 1.3 for one identity in one group, with a certificate that is renewed. Safe to use from any thread. */
public final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);
    static final Duration LIFETIME = Duration.ofDays(1);

    /** Certificates are backdated, for peers whose clocks are slow. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);

    private static final int SESSIONS_CACHED_MAX = 64;

    /**
     * The contexts of one certificate.
     *
     * @param source the PEM texts that it was made from; empty for a key of our own
     */
    record Issued(
            SslContext dialing, Supplier<SslContext> accepting, Instant at, Instant expiry, List<String> source) {}

    private final Digest group;
    private final Identity identity;
    private final Optional<Path> files;
    private final InstantSource clock;
    private final SslProvider provider;
    private volatile Issued issued;
    private String lastProblem = "";

    /** Uses BoringSSL where it loads, and the JDK otherwise. {@code files} holds {@code tls.crt} and {@code tls.key}. */
    public TlsContexts(Digest group, Identity identity, Optional<Path> files) {
        this(
                group,
                identity,
                files,
                InstantSource.system(),
                OpenSsl.isAvailable() && SslProvider.isTlsv13Supported(SslProvider.OPENSSL)
                        ? SslProvider.OPENSSL
                        : SslProvider.JDK);
    }

    TlsContexts(Digest group, Identity identity, Optional<Path> files, InstantSource clock, SslProvider provider) {
        this.group = group;
        this.identity = identity;
        this.files = files;
        this.clock = clock;
        this.provider = provider;
        try {
            issued = issue(readFiles());
        } catch (GeneralSecurityException | IOException e) {
            throw new GroupStartException(problem(e), e);
        }
    }

    Issued issued() {
        return issued;
    }

    Instant now() {
        return clock.instant();
    }

    ClientId verify(X509Certificate certificate) throws CertificateException {
        return TlsCredential.verify(certificate, group, now());
    }

    /** Renews after half of the lifetime, or when the files have changed. Returns whether it did. It may block. */
    synchronized boolean renew(boolean isForced) {
        try {
            List<String> source = readFiles();
            boolean isOld = now().isAfter(issued.at.plus(LIFETIME.dividedBy(2)))
                    || now().isBefore(issued.at.minus(CLOCK_SKEW_MAX.dividedBy(2)));
            boolean isDue = files.isEmpty() ? isOld : (!source.equals(issued.source) || now().isAfter(issued.expiry));
            if (isForced || isDue) {
                issued = issue(source);
                lastProblem = "";
                LOG.info(
                        "key {} has a new TLS certificate, valid until {}",
                        identity.id().abbreviated(),
                        issued.expiry);
            }
            return isForced || isDue;
        } catch (GeneralSecurityException | IOException e) {
            if (!problem(e).equals(lastProblem)) {
                lastProblem = problem(e);
                LOG.warn("{}; the previous certificate stays in use and is valid until {}", lastProblem, issued.expiry);
            }
            return false;
        }
    }

    private String problem(Exception e) {
        return files.map(folder -> "expected a valid tls.crt and its tls.key in " + folder)
                        .orElse("expected TLS 1.3") + ": " + e;
    }

    private List<String> readFiles() throws IOException {
        return files.isEmpty()
                ? List.of()
                : List.of(
                        Files.readString(files.get().resolve("tls.crt")),
                        Files.readString(files.get().resolve("tls.key")));
    }

    private Issued issue(List<String> source) throws GeneralSecurityException, IOException {
        Instant now = now();
        TlsCredential own = source.isEmpty()
                ? TlsCredential.issue(group, identity, now.minus(CLOCK_SKEW_MAX), now.plus(LIFETIME))
                : TlsCredential.adopt(group, identity, source.get(0), source.get(1));
        own.certificate().checkValidity(Date.from(now));
        return new Issued(
                build(SslContextBuilder.forClient().keyManager(own.key(), own.certificate())),
                Lazy.of(() -> accepting(own)),
                now,
                own.certificate().getNotAfter().toInstant(),
                source);
    }

    private SslContext accepting(TlsCredential own) {
        try {
            return build(
                    SslContextBuilder.forServer(own.key(), own.certificate()).clientAuth(ClientAuth.REQUIRE));
        } catch (SSLException e) {
            throw new GroupStartException(problem(e), e);
        }
    }

    private SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(provider)
                .keyStoreType("JKS") // Netty's store stays in memory, and the default type derives keys at length.
                .protocols("TLSv1.3")
                .sessionCacheSize(SESSIONS_CACHED_MAX)
                .trustManager(new GroupTrust())
                .build();
    }

    /** Ends a handshake early. A resumed session skips it, so each {@link Connection} checks the certificate again. */
    private final class GroupTrust extends X509ExtendedTrustManager {
        private void check(X509Certificate[] chain) throws CertificateException {
            if (chain.length != 1) {
                throw new CertificateException("expected one certificate, got " + chain.length);
            }
            var unused = verify(chain[0]);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
