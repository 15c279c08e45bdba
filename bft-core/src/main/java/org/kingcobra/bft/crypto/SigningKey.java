package org.kingcobra.bft.crypto;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/** An identity whose private Ed25519 seed is in this process. */
final class SigningKey implements Identity {
    private final byte[] seed;
    private final ClientId id;

    SigningKey(byte[] seed) {
        checkArgument(seed.length == SignatureRule.KEY_BYTES, "expected a seed of 32 bytes, got %s", seed.length);
        this.seed = seed.clone();
        this.id = new ClientId(ByteString.copyFrom(Ed25519.publicKeyOf(seed)));
    }

    @Override
    public ClientId id() {
        return id;
    }

    @Override
    public ByteString sign(ByteString message) {
        return Ed25519.fastest().sign(seed, message);
    }

    byte[] seed() {
        return seed.clone();
    }

    @Override
    public String toString() {
        return id.toString();
    }
}
