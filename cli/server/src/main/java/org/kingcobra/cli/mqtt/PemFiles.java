package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.kingcobra.bft.internal.text.ByteOrderMark;

/** Reads the files for TLS. Each method throws an {@link IllegalArgumentException} that names the option to check. */
final class PemFiles {
    private PemFiles() {}

    static TrustManagerFactory trust(Path file) {
        try {
            KeyStore store = emptyStore();
            for (Certificate certificate : certificates(file, "--mqtt-ca")) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return trust;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("cannot read certificates (" + e + "): check --mqtt-ca", e);
        }
    }

    static KeyManagerFactory identity(Path chain, Path key) {
        try {
            char[] noPassword = {};
            KeyStore store = emptyStore();
            store.setKeyEntry("client", privateKey(key), noPassword, certificates(chain, "--mqtt-cert"));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, noPassword);
            return keys;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "cannot read the client's certificate (" + e + "): check --mqtt-cert and --mqtt-key", e);
        }
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Certificate[] certificates(Path file, String option) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            Certificate[] found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(in)
                    .toArray(Certificate[]::new);
            checkArgument(found.length > 0, "%s holds no certificate: check %s", file, option);
            return found;
        }
    }

    private static PrivateKey privateKey(Path file) throws IOException {
        try (PEMParser pem = new PEMParser(new StringReader(ByteOrderMark.strip(Files.readString(file))))) {
            for (Object block = pem.readObject(); block != null; block = pem.readObject()) {
                Object content = block instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : block;
                if (content instanceof PrivateKeyInfo key) {
                    return new JcaPEMKeyConverter().getPrivateKey(key);
                }
            }
        }
        throw new IllegalArgumentException(file + " holds no private key without a password: check --mqtt-key");
    }
}
