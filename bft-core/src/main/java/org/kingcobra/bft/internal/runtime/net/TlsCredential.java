package org.kingcobra.bft.internal.runtime.net;

import static org.kingcobra.bft.internal.bytes.ByteStrings.hex;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.bytes.JdkProvider;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * A TLS key with its certificate. An Ed25519 identity signs the key, the validity and the group id. The certificate
 * carries that signature as the alternative name {@code kingcobra:GROUP/IDENTITY/SIGNATURE}. The idea is that of
 * libp2p's TLS handshake. The TLS key is no Ed25519 key, because Netty with BoringSSL accepts none.
 */
public record TlsCredential(PrivateKey key, X509Certificate certificate) {
    private static final Pattern NAME = Pattern.compile("kingcobra:([0-9a-f]{64})/([0-9a-f]{64})/([0-9a-f]{128})");

    /** A new ECDSA P-256 key. */
    public static TlsCredential issue(Digest group, Identity identity, Instant from, Instant until) {
        try {
            KeyPairGenerator generator =
                    KeyPairGenerator.getInstance("EC", JdkProvider.of("SunEC", "KeyPairGenerator", "EC"));
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return certify(group, identity, generator.generateKeyPair(), from, until);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(
                    "this Java runtime cannot sign with ECDSA P-256, which TLS requires: use a complete JRE", e);
        }
    }

    private static TlsCredential certify(Digest group, Identity identity, KeyPair keys, Instant from, Instant until)
            throws GeneralSecurityException, IOException {
        ByteString signature = identity.sign(statement(group, keys.getPublic(), from, until));
        String name =
                "kingcobra:" + hex(group.bytes()) + "/" + hex(identity.id().key()) + "/" + hex(signature);
        X500Name subject = new X500Name("CN=" + identity.id().abbreviated());
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                        subject,
                        new BigInteger(1, signature.substring(0, 16).toByteArray()),
                        Date.from(from),
                        Date.from(until),
                        subject,
                        SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, name)));

        try {
            return new TlsCredential(
                    keys.getPrivate(),
                    parse(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                            .getEncoded()));
        } catch (OperatorCreationException e) {
            throw new CertificateException("cannot sign with an ECDSA key", e);
        }
    }

    /**
     * The identity that has signed a certificate for this group. The TLS handshake proves that the peer holds its key.
     *
     * @throws CertificateException if it is of another group, not signed, or not valid now
     */
    public static ClientId verify(X509Certificate certificate, Digest group, Instant now) throws CertificateException {
        Matcher name = Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
                .flatMap(Collection::stream)
                .map(entry -> NAME.matcher(String.valueOf(entry.get(1))))
                .filter(Matcher::matches)
                .findFirst()
                .orElseThrow(() -> new CertificateException("the TLS certificate contains no KingCobra identity"));
        Digest named = new Digest(ByteString.fromHex(name.group(1)));
        if (!named.equals(group)) {
            throw new CertificateException("the TLS certificate belongs to a different group: " + named.abbreviated()
                    + " instead of " + group.abbreviated());
        }
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(until)) {
            throw new CertificateException("the TLS certificate is expired or not yet valid (valid from " + from
                    + " to " + until + "): check both clocks");
        }
        ClientId identity = new ClientId(ByteString.fromHex(name.group(2)));
        if (!Ed25519.fastest()
                .verify(
                        identity,
                        statement(group, certificate.getPublicKey(), from, until),
                        ByteString.fromHex(name.group(3)))) {
            throw new CertificateException("the TLS certificate is not signed by key " + identity.abbreviated());
        }
        return identity;
    }

    private static Digest statement(Digest group, PublicKey key, Instant from, Instant until) {
        return Digest.hasher()
                .addSized(ByteString.copyFromUtf8("kingcobra tls key 1"))
                .add(group)
                .add(from.getEpochSecond())
                .add(until.getEpochSecond())
                .add(key.getEncoded())
                .digest();
    }

    private static X509Certificate parse(byte[] encoded) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509", JdkProvider.of("SUN", "CertificateFactory", "X.509"))
                        .generateCertificate(new ByteArrayInputStream(encoded));
    }

    @Override
    public String toString() {
        return "TLS key of " + certificate.getSubjectX500Principal();
    }
}
