package org.kingcobra.sim.kernel;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** Those of production, from a seed: what is signed is the same in every run, and takes its time. */
public final class RealKeys implements Keys {
    private record Claim(ClientId signer, Digest digest, ByteString signature) {}

    /** Verification is a pure function, so one result serves all simulated nodes. Never iterated. */
    private final Map<Claim, Boolean> verified = new HashMap<>();

    private final RandomStream random;
    private final Ed25519 signatures = Ed25519.fastest();

    public RealKeys(RandomStream random) {
        this.random = random;
    }

    @Override
    public Identity identity(String name) {
        return Identities.fromSeed(Digest.hasher()
                .addSized(ByteString.copyFromUtf8(name))
                .add(random.nextLong())
                .digest()
                .bytes());
    }

    @Override
    public Identity known(Identity real) {
        return real;
    }

    @Override
    public boolean verify(ClientId signer, Digest digest, ByteString signature) {
        return verified.computeIfAbsent(
                new Claim(signer, digest, signature), unused -> signatures.verify(signer, digest, signature));
    }
}
