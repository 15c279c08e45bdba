package org.kingcobra.bft.internal.runtime.net;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.schema.Lazy;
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

    /** The contexts of one certificate. */
    record Issued(SslContext dialing, Supplier<SslContext> accepting, Instant at, Instant expiry) {}

    private final Digest group;
    private final Identity identity;
    private final InstantSource clock;
    private final SslProvider provider;
    private volatile Issued issued;

    /** Uses BoringSSL where it loads, and the JDK otherwise. */
    public TlsContexts(Digest group, Identity identity) {
        this(
                group,
                identity,
                InstantSource.system(),
                OpenSsl.isAvailable() && SslProvider.isTlsv13Supported(SslProvider.OPENSSL)
                        ? SslProvider.OPENSSL
                        : SslProvider.JDK);
    }

    TlsContexts(Digest group, Identity identity, InstantSource clock, SslProvider provider) {
        this.group = group;
        this.identity = identity;
        this.clock = clock;
        this.provider = provider;
        issued = issue();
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

    /** Renews after half of the lifetime. Returns whether it did. It may block. */
    synchronized boolean renew(boolean isForced) {
        boolean isDue = isForced
                || now().isAfter(issued.at.plus(LIFETIME.dividedBy(2)))
                || now().isBefore(issued.at.minus(CLOCK_SKEW_MAX.dividedBy(2)));
        if (isDue) {
            issued = issue();
            LOG.info(
                    "key {} has a new TLS certificate, valid until {}",
                    identity.id().abbreviated(),
                    issued.expiry);
        }
        return isDue;
    }

    private Issued issue() {
        Instant now = now();
        TlsCredential own = TlsCredential.issue(group, identity, now.minus(CLOCK_SKEW_MAX), now.plus(LIFETIME));
        return new Issued(
                build(SslContextBuilder.forClient().keyManager(own.key(), own.certificate())),
                Lazy.of(() -> build(SslContextBuilder.forServer(own.key(), own.certificate())
                        .clientAuth(ClientAuth.REQUIRE))),
                now,
                own.certificate().getNotAfter().toInstant());
    }

    private SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(provider)
                    .keyStoreType("JKS") // Netty's store stays in memory, and the default type derives keys at length.
                    .protocols("TLSv1.3")
                    .sessionCacheSize(SESSIONS_CACHED_MAX)
                    .trustManager(new GroupTrust())
                    .build();
        } catch (SSLException e) {
            throw new GroupStartException("TLS 1.3 is not available: " + e, e);
        }
    }

    /** Ends a handshake early. A resumed session skips it, so each {@link Connection} checks the certificate again. */
    private final class GroupTrust extends X509ExtendedTrustManager {
        private void check(X509Certificate[] chain) throws CertificateException {
            if (chain.length != 1) {
                throw new CertificateException("expected one certificate, got " + chain.length);
            }
            var _ = verify(chain[0]);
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
