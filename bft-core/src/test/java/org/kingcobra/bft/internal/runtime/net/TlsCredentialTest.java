package org.kingcobra.bft.internal.runtime.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;

class TlsCredentialTest {
    private static final String OF_VERSION_0_1 = """
            -----BEGIN CERTIFICATE-----
            MIICSzCCAfGgAwIBAgIQDo8c5sdKYODgr8t74xgDbjAKBggqhkjOPQQDAjATMREw
            DwYDVQQDDAhjYTU0NDU2MjAeFw0yNjAxMDEwMDAwMDBaFw0yNjAxMDIwMDAwMDBa
            MBMxETAPBgNVBAMMCGNhNTQ0NTYyMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
            cl8Gje7x4lFtS+q9xXRLPzO0Wjmt+GVXBwM/F1bDSX1aLz3mnX76TiVNtwDrGUXr
            +OjqUqlXGuoCiR2uTx+ChqOCASUwggEhMIIBHQYDVR0RBIIBFDCCARCGggEMa2lu
            Z2NvYnJhOjAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAw
            MDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAvY2E1NDQ1NjJlMmIwMGI5NzMxYWZhZjRi
            OWE1OWU4ODhlNzQ2ZDNmOTlmMzg0ODBjNzhjYTJjMzE0YWFjOTEwMy8wZThmMWNl
            NmM3NGE2MGUwZTBhZmNiN2JlMzE4MDM2ZTI1ZTEzMGE4NjM5OTliYWYzODMwOGY0
            MzVhZjNjYzZmNjI4N2FiNzczMTc3NmIwOGY2YmIwNjM2NDM3NGRjNDkzM2M2ODkz
            NTUwODQ4ZDllMWM3Nzg3MjFjMzlkYzUwOTAKBggqhkjOPQQDAgNIADBFAiEAoohz
            iNSHlDAQqHnIoPX0pcnbLOQ2luSUfTQpcW0cF4ICIFlTmCwBTg5B5tcsBAWGouAN
            TWw7dQ0BAkD4y/oHDw5p
            -----END CERTIFICATE-----
            """;

    /** In a rolling upgrade, replicas of two versions must accept each other. */
    @Test
    void aCertificateOfAnEarlierVersionNamesItsIdentity() throws CertificateException {
        X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(OF_VERSION_0_1.getBytes(StandardCharsets.US_ASCII)));

        assertEquals(
                Identities.wellKnown("stored replica").id(),
                TlsCredential.verify(certificate, Digest.ZERO, Instant.parse("2026-01-01T12:00:00Z")));
    }
}
