package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.BootstrapProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * Proves how a group was bootstrapped: a quorum of its initial replicas has decided on a quorum's {@link BootToken}s.
 *
 * <p>Each new data folder gets a random token. Bootstrapping the same group twice therefore yields different proofs,
 * and hence distinguishable histories. Anyone can verify the proof.
 *
 * @param tokens Q times a replica id (1 byte) and its {@link BootToken}, by ascending id. The number of the release follows
 *     (1 byte), except in release 1
 */
public record BootstrapProof(Certificate decision, ByteString tokens) {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra history 1");
    private static final int ENTRY_BYTES = 1 + BootToken.BYTES;

    /** The id of the history that begins here. It names the release of the first batch, for every reader of that history. */
    public Digest historyId() {
        Digest id = Digest.hasher().addSized(DOMAIN).add(tokens).digest();
        return release(tokens) == Release.FIRST ? id : new Digest(Release.stamp(id.bytes(), release(tokens)));
    }

    /** The release that has bootstrapped the history. */
    static int release(ByteString joined) {
        return joined.size() % ENTRY_BYTES == 1 ? Byte.toUnsignedInt(joined.byteAt(joined.size() - 1)) : Release.FIRST;
    }

    public boolean isValid(Genesis genesis, SignatureCheck signatures) {
        return decision.sequence() == 1
                && decision.digest().equals(Batch.of(List.of(tokens)).digest())
                && areTokens(tokens, genesis, signatures)
                && decision.isValid(founders(genesis, signatures), SignedKind.ACCEPT);
    }

    /** The most signatures that {@link #isValid} verifies: Q tokens, and a vote of each founder. */
    public static int signaturesMax(Genesis genesis) {
        return genesis.size().quorum() + genesis.size().n();
    }

    /** The token with which a replica took part; empty if it was not among the first Q. */
    public Optional<ByteString> token(int replica) {
        return Optional.ofNullable(split(tokens).get(replica));
    }

    static Membership founders(Genesis genesis, SignatureCheck signatures) {
        return Membership.first(ConfigurationChain.of(genesis), signatures).inHistory(Membership.BOOTSTRAP);
    }

    static ByteString join(SortedMap<Integer, ByteString> tokens) {
        return join(tokens, Release.NUMBER);
    }

    private static ByteString join(SortedMap<Integer, ByteString> tokens, int release) {
        ByteString joined = ByteString.copyFrom(tokens.entrySet().stream()
                .map(token -> oneByte(token.getKey()).concat(token.getValue()))
                .toList());
        return release > Release.FIRST ? joined.concat(oneByte(release)) : joined;
    }

    private static ByteString oneByte(int number) {
        return ByteString.copyFrom(new byte[] {(byte) number});
    }

    private static SortedMap<Integer, ByteString> split(ByteString joined) {
        SortedMap<Integer, ByteString> tokens = new TreeMap<>();
        for (int at = 0; at + ENTRY_BYTES <= joined.size(); at += ENTRY_BYTES) {
            tokens.put(Byte.toUnsignedInt(joined.byteAt(at)), joined.substring(at + 1, at + ENTRY_BYTES));
        }
        return tokens;
    }

    /** Whether the bytes are the signed tokens of exactly Q replicas, in their only encoding. */
    static boolean areTokens(ByteString joined, Genesis genesis, SignatureCheck signatures) {
        if (joined.size() / ENTRY_BYTES != genesis.size().quorum()) {
            return false;
        }
        SortedMap<Integer, ByteString> tokens = split(joined);
        return join(tokens, release(joined)).equals(joined)
                && tokens.lastKey() < genesis.size().n()
                && tokens.entrySet().stream()
                        .allMatch(token -> BootToken.isSigned(
                                token.getValue(), genesis, genesis.replicas().get(token.getKey()), signatures));
    }

    public BootstrapProto encode() {
        return BootstrapProto.newBuilder()
                .setDecision(MessageCodec.encode(decision))
                .setTokens(tokens)
                .build();
    }

    /** Decodes a proof without verifying it. The result is empty if the message is malformed. */
    public static Optional<BootstrapProof> decode(BootstrapProto encoded) {
        return MessageCodec.decodeCertificate(encoded.getDecision())
                .map(decision -> new BootstrapProof(decision, encoded.getTokens()));
    }
}
