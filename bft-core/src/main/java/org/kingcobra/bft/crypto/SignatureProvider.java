package org.kingcobra.bft.crypto;

import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** One implementation of Ed25519 under the rule of {@link SignatureRule}. Safe for use from many threads. */
interface SignatureProvider {
    /** The provider's name, for the log. */
    String name();

    /**
     * Whether the signature is valid under RFC 8032's cofactorless equation. Key and signature have already passed
     * {@link SignatureRule}'s checks of form; the key is of prime order.
     */
    boolean verify(byte[] publicKey, byte[] message, byte[] signature);

    /** A signature of 64 bytes by the private key that the seed of 32 bytes stands for. */
    byte[] sign(byte[] seed, byte[] message);

    /**
     * BouncyCastle's own arithmetic. Its verifier multiplies by the cofactor, which RFC 8032 allows; the others do not.
     * With R and A of prime order both equations agree, so R is checked as well.
     */
    final class BouncyCastleProvider implements SignatureProvider {
        @Override
        public String name() {
            return "BouncyCastle";
        }

        @Override
        public boolean verify(byte[] publicKey, byte[] message, byte[] signature) {
            return Ed25519.verify(signature, 0, publicKey, 0, message, 0, message.length)
                    && SignatureRule.isPrimeOrderPoint(signature, 0);
        }

        @Override
        public byte[] sign(byte[] seed, byte[] message) {
            byte[] signature = new byte[SignatureRule.SIGNATURE_BYTES];
            Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
            return signature;
        }
    }
}
