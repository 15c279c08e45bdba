package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * A signed random nonce that identifies one data folder of a replica. Two different tokens from the same replica reveal
 * that it has started from an empty folder twice. See {@link FirstBootPoll}.
 */
public final class BootToken {
    public static final int BYTES = Digest.BYTES + 64;

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra boot 1");

    private BootToken() {}

    /** Signs a nonce of 32 bytes. */
    public static ByteString sign(ByteString nonce, Genesis genesis, Identity replica) {
        return nonce.concat(replica.sign(statement(genesis, nonce)));
    }

    /** Whether the bytes are a token that this key has signed for this group. */
    public static boolean isSigned(ByteString token, Genesis genesis, ClientId key, SignatureCheck signatures) {
        return token.size() == BYTES
                && signatures.verify(
                        key, statement(genesis, token.substring(0, Digest.BYTES)), token.substring(Digest.BYTES));
    }

    private static Digest statement(Genesis genesis, ByteString nonce) {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(genesis.groupId())
                .add(nonce)
                .digest();
    }
}
