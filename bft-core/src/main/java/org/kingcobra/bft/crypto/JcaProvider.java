package org.kingcobra.bft.crypto;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.kingcobra.bft.internal.bytes.JdkProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JCA provider with a cofactorless verifier: Amazon Corretto's or the JDK's. It caches initialized signature objects
 * for each key, because parsing and setting a key costs more than a signature.
 */
final class JcaProvider implements SignatureProvider {
    private static final Logger LOG = LoggerFactory.getLogger(JcaProvider.class);
    private static final long KEYS_KEPT_MAX = 10_000;

    /** The memory of the objects for one key, measured with Corretto's provider. */
    private static final int KEY_BYTES = 1_400;

    /** DER of an Ed25519 public key up to its 32 bytes (RFC 8410). */
    private static final ByteString PUBLIC_PREFIX = ByteString.fromHex("302a300506032b6570032100");

    /** DER of an Ed25519 private key up to its 32 bytes (RFC 8410). */
    private static final ByteString PRIVATE_PREFIX = ByteString.fromHex("302e020100300506032b657004220420");

    private final String name;
    private final LoadingCache<ByteString, Keyed> verifiers;
    private final LoadingCache<ByteString, Keyed> signers;

    private JcaProvider(String name, Provider provider) throws GeneralSecurityException {
        this.name = name;
        KeyFactory keys = keyFactory(provider);
        verifiers = cache(raw -> {
            PublicKey key = keys.generatePublic(
                    new X509EncodedKeySpec(PUBLIC_PREFIX.concat(raw).toByteArray()));
            return new Keyed(provider, signature -> signature.initVerify(key));
        });
        signers = cache(seed -> {
            PrivateKey key = keys.generatePrivate(new PKCS8EncodedKeySpec(encodedPrivateKey(seed.toByteArray())));
            return new Keyed(provider, signature -> signature.initSign(key));
        });
    }

    /** Corretto's has no key factory unless a system property asks for one; its signatures take the JDK's keys as well. */
    private static KeyFactory keyFactory(Provider provider) throws GeneralSecurityException {
        return provider.getService("KeyFactory", "EdDSA") == null
                ? KeyFactory.getInstance("EdDSA", JdkProvider.of("SunEC", "KeyFactory", "EdDSA"))
                : KeyFactory.getInstance("EdDSA", provider);
    }

    /** The provider, if it has Ed25519 and accepts its own signatures. */
    static Optional<SignatureProvider> of(String name, Provider provider) {
        try {
            JcaProvider candidate = new JcaProvider(name, provider);
            byte[] seed = new byte[SignatureRule.KEY_BYTES];
            byte[] key = Ed25519.publicKeyOf(seed);
            byte[] message = new byte[SignatureRule.KEY_BYTES];
            if (candidate.verify(key, message, candidate.sign(seed, message))) {
                return Optional.of(candidate);
            }
            LOG.warn(
                    "{} cannot verify its own Ed25519 signatures on this host: falling back to a slower provider",
                    name);
        } catch (GeneralSecurityException | IllegalStateException e) {
            LOG.warn("{} cannot create Ed25519 signatures on this host: falling back to a slower provider", name, e);
        }
        return Optional.empty();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
        try {
            return verifiers.get(ByteString.copyFrom(publicKey)).use(verifier -> {
                verifier.update(message);
                return verifier.verify(signature);
            });
        } catch (SignatureException e) {
            return false; // That is how a provider refuses a malformed signature.
        } catch (GeneralSecurityException | ExecutionException | UncheckedExecutionException e) {
            throw new IllegalStateException(name + " cannot verify with a key of prime order", e);
        }
    }

    @Override
    public byte[] sign(byte[] seed, byte[] message) {
        try {
            return signers.get(ByteString.copyFrom(seed)).use(signer -> {
                signer.update(message);
                return signer.sign();
            });
        } catch (GeneralSecurityException | ExecutionException | UncheckedExecutionException e) {
            throw new IllegalStateException(name + " cannot sign", e);
        }
    }

    /** A private key as PKCS#8 has it. */
    static byte[] encodedPrivateKey(byte[] seed) {
        return PRIVATE_PREFIX.concat(ByteString.copyFrom(seed)).toByteArray();
    }

    private interface Setting {
        void set(Signature signature) throws GeneralSecurityException;
    }

    private interface Use<T> {
        T on(Signature signature) throws GeneralSecurityException;
    }

    /** Signature objects with one key set: one for each thread that has used the key at the same time. */
    private static final class Keyed {
        private final Provider provider;
        private final Setting key;
        private final Queue<Signature> idle = new ConcurrentLinkedQueue<>();

        Keyed(Provider provider, Setting key) {
            this.provider = provider;
            this.key = key;
        }

        /** An object that has thrown is not reused, because its state is then undefined. */
        <T> T use(Use<T> use) throws GeneralSecurityException {
            Signature signature = idle.poll();
            if (signature == null) {
                signature = Signature.getInstance("EdDSA", provider);
                key.set(signature);
            }
            T result = use.on(signature);
            idle.add(signature);
            return result;
        }
    }

    private interface Parser {
        Keyed parse(ByteString raw) throws GeneralSecurityException;
    }

    private static LoadingCache<ByteString, Keyed> cache(Parser parser) {
        return CacheBuilder.newBuilder()
                .maximumSize(Ed25519.keptWithinHeap(KEYS_KEPT_MAX, KEY_BYTES))
                .build(new CacheLoader<>() {
                    @Override
                    public Keyed load(ByteString raw) throws GeneralSecurityException {
                        return parser.parse(raw);
                    }
                });
    }
}
