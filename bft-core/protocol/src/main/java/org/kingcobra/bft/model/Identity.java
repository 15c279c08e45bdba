package org.kingcobra.bft.model;

import com.google.protobuf.ByteString;
import org.apiguardian.api.API;

/**
 * An Ed25519 key pair with which a client or replica authenticates its messages. {@code Identities}
 * creates identities. Implement this interface to keep the private key elsewhere, such as in a hardware security
 * module.
 *
 * <p>Implementations must be thread-safe.
 */
@API(status = API.Status.STABLE)
public interface Identity {
    /**
     * Returns this signer's public key, which is its client's id unless it has replaced another key. The group accepts it
     * for that id in the fields of a request, but answers hold the id itself, which {@code Client.id()} returns.
     *
     * @return the public key that verifies this identity's signatures
     */
    ClientId id();

    /**
     * Signs a message with Ed25519 (RFC 8032, without prehashing). Equal messages must produce equal signatures.
     *
     * @param message the bytes to sign. The library passes a 32-byte digest or, for a replica's batch of replies, a
     *     COSE {@code Sig_structure} of about 300 bytes
     * @return the 64-byte signature
     */
    ByteString sign(ByteString message);

    /**
     * Signs the 32 bytes of a digest. For domain separation, the hashed content begins with the name of its message
     * type. A signature for one type is therefore never valid for another.
     *
     * @param digest the hash of the content to sign
     * @return the 64-byte signature
     */
    default ByteString sign(Digest digest) {
        return sign(digest.bytes());
    }
}
