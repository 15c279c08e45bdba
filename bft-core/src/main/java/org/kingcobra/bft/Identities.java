package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import org.apiguardian.api.API;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.util.JdkProvider;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** Creates identities, which are Ed25519 key pairs. */
@API(status = API.Status.STABLE)
public final class Identities {
    /** The length of a private seed. */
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

    /** A new random identity. */
    public static Identity generate() {
        byte[] seed = new byte[SEED_BYTES];
        RANDOM.nextBytes(seed);
        return Ed25519.identity(seed);
    }

    /**
     * The identity with this private seed. Equal seeds give equal identities.
     *
     * @throws IllegalArgumentException unless the seed has {@link #SEED_BYTES} bytes
     */
    public static Identity fromSeed(ByteString seed) {
        checkArgument(seed.size() == SEED_BYTES, "expected a seed of %s bytes, got %s", SEED_BYTES, seed.size());
        return Ed25519.identity(seed.toByteArray());
    }

    /** An identity that everybody can derive from its name: for tests and demonstrations only. */
    public static Identity wellKnown(String name) {
        return fromSeed(Digest.of(ByteString.copyFromUtf8("kingcobra well-known identity " + name))
                .bytes());
    }

    /** 32 random bytes. */
    public static ByteString nonce() {
        byte[] nonce = new byte[SEED_BYTES];
        RANDOM.nextBytes(nonce);
        return ByteString.copyFrom(nonce);
    }
}
