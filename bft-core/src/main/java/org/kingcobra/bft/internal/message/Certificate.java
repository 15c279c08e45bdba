package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;

/**
 * Signatures under one statement, at least Q of them valid. Anybody can check it offline. WRITEs prove that no other
 * batch is decided in their slot. ACCEPTs prove a decision. CHECKPOINTs prove the state after their sequence.
 */
public record Certificate(SignedKind kind, Slot slot, Digest digest, SortedMap<Integer, ByteString> signatures) {
    public Certificate {
        signatures = ImmutableSortedMap.copyOfSorted(signatures);
    }

    public static Certificate of(Iterable<Vote> votes) {
        TreeMap<Integer, ByteString> signatures = new TreeMap<>();
        Vote any = votes.iterator().next();
        votes.forEach(vote -> signatures.put(vote.replica(), vote.signature()));
        return new Certificate(any.kind(), any.slot(), any.digest(), signatures);
    }

    public long sequence() {
        return slot.sequence();
    }

    /** Whether the certificate is of the expected kind, and a quorum of the membership has signed it. */
    public boolean isValid(Membership membership, SignedKind expected) {
        return kind == expected
                && slot.membership() == membership.id()
                && signatures.size() >= membership.size().quorum()
                && membership.mayHaveMade(this)
                && membership.isSignedByQuorum(this);
    }
}
