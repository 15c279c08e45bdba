package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.runtime.net.TlsCredential;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.http.HttpGateway;

class CertificateRenewalIT {
    @Test
    void theGatewayServesTheNewestPairThatWorks(@TempDir Path folder) throws IOException, GeneralSecurityException {
        TlsCredential first = issue();
        TlsCredential second = issue();
        Path chain = write(
                folder.resolve("chain.pem"), "CERTIFICATE", first.certificate().getEncoded());
        Path key = write(folder.resolve("key.pem"), "PRIVATE KEY", first.key().getEncoded());
        List<String> warnings = new CopyOnWriteArrayList<>();
        try (HttpGateway gateway = HttpGateway.builder("127.0.0.1", 0)
                .tls(chain, key)
                .token(FourParties.TOKEN)
                .log(warnings::add)
                .start(ServiceHarness.with(Services.mount("empty", service -> service))
                        .client("gateway"))) {
            assertServes(first, gateway);

            write(chain, "CERTIFICATE", second.certificate().getEncoded());
            assertServes(first, gateway);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> HttpGateway.builder("127.0.0.1", 0).tls(chain, key));
            Files.delete(key);
            assertServes(first, gateway);
            assertServes(first, gateway);
            Files.writeString(key, "-----BEGIN PRIV");
            assertServes(first, gateway);
            assertServes(first, gateway);

            write(key, "PRIVATE KEY", second.key().getEncoded());
            assertServes(second, gateway);
        }
        assertEquals(
                3,
                warnings.stream()
                        .filter(line -> line.contains("the previous one stays"))
                        .count(),
                warnings::toString);
    }

    private static TlsCredential issue() {
        return TlsCredential.issue(Digest.ZERO, Identities.generate(), Instant.EPOCH, Instant.now());
    }

    private static Path write(Path file, String label, byte[] der) throws IOException {
        return Files.writeString(
                file,
                "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                        + "-----\n");
    }

    private static void assertServes(TlsCredential expected, HttpGateway gateway)
            throws IOException, GeneralSecurityException {
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", gateway.port())) {
            assertEquals(expected.certificate(), socket.getSession().getPeerCertificates()[0]);
        }
    }
}
