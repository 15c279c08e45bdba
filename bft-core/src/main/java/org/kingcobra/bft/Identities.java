package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import org.apiguardian.api.API;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.bytes.JdkProvider;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * Static methods that create identities. An {@link Identity} is an Ed25519 key pair with which a client or replica
 * authenticates. To keep one across restarts, use {@link GroupConfig#saveIdentity}. This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class Identities {
    /** The length of a private seed, in bytes. */
    public static final int SEED_BYTES = 32;

    private static final SecureRandom RANDOM = ownRandom();

    private Identities() {}

    private static SecureRandom ownRandom() {
        try {
            return SecureRandom.getInstance("NativePRNG", JdkProvider.of("SUN", "SecureRandom", "NativePRNG"));
        } catch (NoSuchAlgorithmException e) {
            return new SecureRandom(); // Windows has no NativePRNG.
        }
    }

    /**
     * Generates an identity from a cryptographically secure random seed.
     *
     * @return a new identity
     */
    public static Identity generate() {
        byte[] seed = new byte[SEED_BYTES];
        RANDOM.nextBytes(seed);
        return Ed25519.identity(seed);
    }

    /**
     * Derives an identity from a private seed. The same seed always yields the same identity.
     *
     * @param seed the private key material, which must be kept secret
     * @return the derived identity
     * @throws IllegalArgumentException unless the seed has exactly {@link #SEED_BYTES} bytes
     */
    public static Identity fromSeed(ByteString seed) {
        checkArgument(seed.size() == SEED_BYTES, "expected a seed of %s bytes, got %s", SEED_BYTES, seed.size());
        return Ed25519.identity(seed.toByteArray());
    }

    /**
     * Derives an identity from a name, for tests and demonstrations. Never use it in production, because anyone who
     * knows the name can compute the private key.
     *
     * @param name any name; the same name always yields the same identity
     * @return the derived identity
     */
    public static Identity wellKnown(String name) {
        return fromSeed(Digest.of(ByteString.copyFromUtf8("kingcobra well-known identity " + name))
                .bytes());
    }

    /**
     * Generates a nonce, for example for {@link GroupOptions#withGenesis}.
     *
     * @return 32 cryptographically secure random bytes
     */
    public static ByteString nonce() {
        byte[] nonce = new byte[SEED_BYTES];
        RANDOM.nextBytes(nonce);
        return ByteString.copyFrom(nonce);
    }
}
