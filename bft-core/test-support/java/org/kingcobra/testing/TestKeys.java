package org.kingcobra.testing;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * A signature scheme for the modules below {@code bft-core}, which has Ed25519. A signature has the size of a real
 * one, and is valid for only one key and one message. Anybody could forge it, but no test does.
 */
public final class TestKeys {
    private record Key(ClientId id) implements Identity {
        @Override
        public ByteString sign(ByteString message) {
            return signatureOf(id, message);
        }
    }

    private TestKeys() {}

    public static Identity named(String name) {
        return new Key(new ClientId(Digest.of(ByteString.copyFromUtf8(name)).bytes()));
    }

    public static boolean verify(ClientId signer, ByteString message, ByteString signature) {
        return signature.equals(signatureOf(signer, message));
    }

    private static ByteString signatureOf(ClientId signer, ByteString message) {
        return signer.key().concat(Digest.of(signer.key().concat(message)).bytes());
    }
}
