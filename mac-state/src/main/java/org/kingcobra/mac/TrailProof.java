package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.SpaceRoots;

/**
 * A coin's trail for a verifier that trusts the root of the ledger's state and nothing else: what replicas name for the ledger and a
 * checkpoint certifies. Checked offline by arithmetic alone (M-MAC-05).
 *
 * @param opening the roots of the ledger's collections, to which the trail leads and from which the state's root is recomputed
 */
public record TrailProof(Trail trail, SpaceRoots opening) {
    /** What is wrong with the proof, or an empty string if this was the coin's trail in the state with this root. */
    public String reasonAgainst(CoinId coin, Digest stateRoot) {
        if (!opening.root().equals(stateRoot)) {
            return "expected collections of the state in question";
        }
        Optional<LedgerRoots> roots = LedgerRoots.in(opening);
        return roots.isPresent()
                ? trail.reasonAgainst(coin, roots.get())
                : "expected the state of a ledger, with its hops and participants";
    }

    private record EncodedProof(Trail trail, ByteString opening) {}

    /** To be verified elsewhere. */
    public ByteString encode() {
        return RecordCodec.of(EncodedProof.class).encode(new EncodedProof(trail, SpaceRoots.CODEC.encode(opening)));
    }

    /** Total: the proof that the bytes are, or why they are none. */
    public static Decoded<TrailProof> decode(ByteString bytes) {
        try {
            EncodedProof proof = RecordCodec.of(EncodedProof.class).decodeRequest(bytes, RecordCodec.NEWEST);
            return Decoded.valid(new TrailProof(proof.trail, SpaceRoots.CODEC.decode(proof.opening)));
        } catch (MalformedStateException e) {
            return Decoded.invalid("expected a trail with its opening: " + e.getMessage());
        }
    }
}
