package org.kingcobra.bft.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Security;
import java.util.Optional;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;

/** Providers that an application registers before the JDK's own change neither speed nor formats. */
class ProviderOrderTest {
    private static final char[] PASSWORD = "correct horse".toCharArray();
    private static final SigningKey ALICE = (SigningKey) Identities.wellKnown("alice");

    @TempDir
    private Path directory = Path.of("");

    private static void putBouncyCastleFirst() {
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
    }

    @AfterEach
    void removeBouncyCastle() {
        Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
    }

    @Test
    void theFastSignatureProviderIsStillFound() {
        Optional<String> preferred = Ed25519.correttoProvider().map(SignatureProvider::name);
        putBouncyCastleFirst();
        assertEquals(preferred, Ed25519.correttoProvider().map(SignatureProvider::name));
    }

    @Test
    void digestsAreStillComputedByTheJdk() {
        putBouncyCastleFirst();
        assertEquals("SUN", Digest.newSha256().getProvider().getName());
    }

    @Test
    void aKeyFileWrittenUnderAnotherProviderOrderIsPortable() throws Exception {
        Path file = directory.resolve("alice.p12");
        putBouncyCastleFirst();
        KeyFiles.write(file, ALICE, PASSWORD);
        removeBouncyCastle();
        String aes = new String(NISTObjectIdentifiers.id_aes256_CBC.getEncoded(), StandardCharsets.ISO_8859_1);
        assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).contains(aes), "encrypted with AES");
        assertNotNull(KeyStore.getInstance(file.toFile(), PASSWORD).getKey("identity", PASSWORD));
        assertEquals(ALICE.id(), KeyFiles.read(file, PASSWORD).id());
    }

    @Test
    void anOlderKeyFileIsReadUnderAnotherProviderOrder() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        putBouncyCastleFirst();
        assertEquals(ALICE.id(), KeyFiles.read(file, PASSWORD).id());
    }
}
