package org.kingcobra.bft.model;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/** A signer: a key pair whose public key is its {@link ClientId}. Safe for use from many threads. */
@API(status = API.Status.STABLE)
public interface Identity {
    /** The public key. */
    ClientId id();

    /**
     * An Ed25519 signature of 64 bytes (RFC 8032, without prehashing). Equal input gives equal bytes. The library passes
     * either a digest of 32 bytes or, for a replica's batch of replies, a COSE Sig_structure of about 300 bytes.
     */
    ByteString sign(ByteString message);

    /** Signs the digest's 32 bytes. The hashed text begins with the name of its kind, which keeps the kinds apart. */
    default ByteString sign(Digest digest) {
        return sign(digest.bytes());
    }
}
