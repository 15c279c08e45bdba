package org.kingcobra.bft.model;

import com.google.protobuf.ByteString;

/**
 * A check of signatures, as a pure function. {@code Ed25519} is the real one (docs/internals/protocol.md, rule 3). A simulation
 * may use a faster scheme that none of its actors can forge.
 */
@FunctionalInterface
public interface SignatureCheck {
    /** Whether the key has signed the message. It accepts any bytes, and never throws. */
    boolean verify(ClientId signer, ByteString message, ByteString signature);

    /** As {@link #verify(ClientId, ByteString, ByteString)}, for a signature over the digest's 32 bytes. */
    default boolean verify(ClientId signer, Digest digest, ByteString signature) {
        return verify(signer, digest.bytes(), signature);
    }

    /** The same check for a key that has made a valid signature before. It may skip the test of the key, which costs more than the rest. */
    default boolean verifyWithProvenKey(ClientId signer, ByteString message, ByteString signature) {
        return verify(signer, message, signature);
    }
}
