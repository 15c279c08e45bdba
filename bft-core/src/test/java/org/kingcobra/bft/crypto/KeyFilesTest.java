package org.kingcobra.bft.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.KeyFiles.KeyFileException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

class KeyFilesTest {
    private static final char[] PASSWORD = "correct horse".toCharArray();
    private static final String OPENSSL_KEY = "1e4d852aa88802d674fd934449cb53953c4dacb8f4793f633b78d7d243f86e0d";
    private static final SigningKey ALICE = (SigningKey) Identities.wellKnown("alice");
    private static final SigningKey BOB = (SigningKey) Identities.wellKnown("bob");

    @TempDir
    private Path directory = Path.of("");

    @Test
    void anIdentityComesBackAsItWasWritten() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        Identity read = KeyFiles.read(file, PASSWORD);
        assertEquals(ALICE.id(), read.id());
        assertEquals(ALICE.sign(Digest.ZERO), read.sign(Digest.ZERO));
    }

    @Test
    void aPasswordNeedNotBeAscii() throws Exception {
        Path file = directory.resolve("alice.p12");
        char[] password = "Königskobra".toCharArray();
        KeyFiles.write(file, ALICE, password);
        assertEquals(ALICE.id(), KeyFiles.read(file, password).id());
    }

    @Test
    void onlyTheOwnerMayReadTheFile() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @Test
    void theCertificateIsSignedByItsOwnKeyAndOtherToolsCanReadIt() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
        Certificate certificate = store.getCertificate("identity");
        certificate.verify(certificate.getPublicKey());
        assertTrue(certificate.toString().contains("CN=" + ALICE.id().abbreviated()));
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/keys/openssl.csv", delimiter = '|')
    void filesOfOpensslAreReadWithoutACertificateOrAPassword(String options, @Nullable String password, String content)
            throws Exception {
        Path file = Files.write(
                directory.resolve("openssl.p12"), Base64.getDecoder().decode(content));
        char[] given = Strings.nullToEmpty(password).toCharArray();
        assertEquals(
                OPENSSL_KEY,
                HexFormat.of().formatHex(KeyFiles.read(file, given).id().key().toByteArray()),
                options);
        refused("wrong or missing password for", () -> KeyFiles.read(file, PASSWORD));

        Security.insertProviderAt(new BouncyCastleProvider(), 1);
        try {
            assertEquals(
                    OPENSSL_KEY,
                    HexFormat.of()
                            .formatHex(KeyFiles.read(file, given).id().key().toByteArray()),
                    options);
        } finally {
            Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
        }
    }

    @Test
    @Tag("full")
    void aChangedByteGivesARefusalOrTheSameKey() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < 32; at++) { // The structure is parsed before its MAC is checked.
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            Files.write(file, changed);
            try {
                assertEquals(ALICE.id(), KeyFiles.read(file, PASSWORD).id());
            } catch (KeyFileException e) {
                assertTrue(String.valueOf(e.getMessage()).contains(file.toString()), e::toString);
            }
        }
    }

    @Test
    void anExistingKeyIsNeverOverwritten() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        refused("never overwritten", () -> KeyFiles.write(file, BOB, PASSWORD));
        assertEquals(ALICE.id(), KeyFiles.read(file, PASSWORD).id());
    }

    @Test
    void theErrorNamesAFileOfAnotherFormat() throws Exception {
        Path file = directory.resolve("notes.txt");
        refused("there is no key file " + file, () -> KeyFiles.read(file, PASSWORD));
        Files.writeString(file, "these are no keys");
        refused("cannot read the PKCS#12 key file", () -> KeyFiles.read(file, PASSWORD));
        Files.writeString(file, "");
        refused("cannot read the PKCS#12 key file", () -> KeyFiles.read(file, PASSWORD));
        Files.write(file, new byte[KeyFiles.FILE_BYTES_MAX + 1]);
        refused("is too large for a key file", () -> KeyFiles.read(file, PASSWORD));
    }

    @Test
    void aTruncatedOrAlteredFileIsRefused() throws Exception {
        Path file = directory.resolve("alice.p12");
        KeyFiles.write(file, ALICE, PASSWORD);
        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at += 97) {
            Files.write(file, java.util.Arrays.copyOf(whole, at));
            refused("cannot read the PKCS#12 key file " + file, () -> KeyFiles.read(file, PASSWORD));
        }
    }

    @Test
    void aKeyOfAnotherKindIsRefused() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        Path file = store(generator.generateKeyPair().getPrivate(), certificate(ALICE));
        refused("use an Ed25519 key", () -> KeyFiles.read(file, PASSWORD));
    }

    @Test
    void aSeedThatDoesNotMatchItsCertificateIsRefused() throws Exception {
        Path file = store(privateKey(BOB), certificate(ALICE));
        refused("does not match the private key of " + BOB.id(), () -> KeyFiles.read(file, PASSWORD));
    }

    @Test
    void aFileWithoutAKeyIsRefused() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, PASSWORD);
        store.setCertificateEntry("somebody", certificate(ALICE));
        refused("contains no private key", () -> KeyFiles.read(save(store), PASSWORD));
    }

    @Test
    void anIdentityWhosePrivateKeyIsElsewhereCannotBeWritten() {
        Identity elsewhere = new Identity() {
            @Override
            public ClientId id() {
                return ALICE.id();
            }

            @Override
            public ByteString sign(ByteString message) {
                return ALICE.sign(message);
            }
        };
        Path file = directory.resolve("elsewhere.p12");
        assertThrows(IllegalArgumentException.class, () -> KeyFiles.write(file, elsewhere, PASSWORD));
        assertThrows(IllegalArgumentException.class, () -> KeyFiles.write(file, ALICE, new char[0]));
    }

    private static PrivateKey privateKey(SigningKey identity) throws Exception {
        return KeyFactory.getInstance("Ed25519")
                .generatePrivate(new PKCS8EncodedKeySpec(JcaProvider.encodedPrivateKey(identity.seed())));
    }

    private static Certificate certificate(SigningKey identity) throws Exception {
        byte[] encoded = KeyFiles.selfSigned(identity).getEncoded();
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    private Path store(PrivateKey key, Certificate certificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, PASSWORD);
        store.setKeyEntry("key", key, PASSWORD, new Certificate[] {certificate});
        return save(store);
    }

    private Path save(KeyStore store) throws Exception {
        Path file = directory.resolve("made elsewhere.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD);
        }
        return file;
    }

    private static void refused(String expected, org.junit.jupiter.api.function.Executable attempt) {
        String message =
                String.valueOf(assertThrows(KeyFileException.class, attempt).getMessage());
        assertTrue(message.contains(expected), message);
    }
}
