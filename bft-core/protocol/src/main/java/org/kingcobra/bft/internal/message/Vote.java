package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.Digest;

/**
 * One replica's signed statement about a {@link Slot}, such as a WRITE or an ACCEPT for a batch's digest. A quorum of
 * matching votes forms a {@link Certificate}. See rule 4 in {@code docs/internals/protocol.md}.
 */
public record Vote(SignedKind kind, Slot slot, Digest digest, int replica, ByteString signature) {
    /**
     * Whether one replica has signed both votes, with different digests for one slot. That proves it Byzantine (rule
     * 18).
     */
    public boolean contradicts(Vote other) {
        return kind == other.kind
                && slot.equals(other.slot)
                && replica == other.replica
                && !digest.equals(other.digest);
    }
}
