package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.KeyFiles;

class PemFilesTest {
    @Test
    void filesMayHaveAByteOrderMarkAndWindowsLineBreaks(@TempDir Path folder)
            throws IOException, GeneralSecurityException, KeyFiles.KeyFileException {
        char[] password = "password".toCharArray();
        Path source = folder.resolve("device.p12");
        KeyFiles.write(source, Identities.generate(), password);
        KeyStore store = KeyStore.getInstance(source.toFile(), password);
        String alias = store.aliases().nextElement();
        Certificate certificate = store.getCertificate(alias);
        Path chain = write(folder.resolve("device.pem"), "CERTIFICATE", certificate.getEncoded());
        Path key = write(
                folder.resolve("device.key"),
                "PRIVATE KEY",
                store.getKey(alias, password).getEncoded());

        X509TrustManager trust = (X509TrustManager) PemFiles.trust(chain).getTrustManagers()[0];
        X509KeyManager keys = (X509KeyManager) PemFiles.identity(chain, key).getKeyManagers()[0];

        assertEquals(List.of(certificate), List.of(trust.getAcceptedIssuers()));
        assertEquals(List.of(certificate), List.of(keys.getCertificateChain("client")));
    }

    private static Path write(Path file, String label, byte[] content) throws IOException {
        return Files.writeString(
                file,
                "\uFEFF-----BEGIN %1$s-----\r\n%2$s\r\n-----END %1$s-----\r\n"
                        .formatted(label, Base64.getMimeEncoder().encodeToString(content)));
    }
}
