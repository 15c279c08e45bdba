package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.SpaceRoots;

/**
 * A coin's {@link Trail} in a form that a third party can verify offline, given only the root hash of the ledger's
 * state. Replicas report that root hash, and a checkpoint certifies it.
 *
 * @param opening the Merkle roots of the ledger's collections. The trail is verified against them, and the state root
 *     is recomputed from them
 */
public record TrailProof(Trail trail, SpaceRoots opening) {
    /**
     * Returns why the proof is invalid, or an empty string if this was the coin's trail in the state with this root.
     */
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

    /** The bytes to send to a verifier. */
    public ByteString encode() {
        return RecordCodec.of(EncodedProof.class).encode(new EncodedProof(trail, SpaceRoots.CODEC.encode(opening)));
    }

    /** Decodes a proof without verifying it. Invalid bytes give a reason, not an exception. */
    public static Decoded<TrailProof> decode(ByteString bytes) {
        try {
            EncodedProof proof = RecordCodec.of(EncodedProof.class).decodeCanonical(bytes, RecordCodec.NEWEST);
            return Decoded.valid(new TrailProof(proof.trail, SpaceRoots.CODEC.decode(proof.opening)));
        } catch (MalformedStateException e) {
            return Decoded.invalid("expected a trail with its opening: " + e.getMessage());
        }
    }
}
