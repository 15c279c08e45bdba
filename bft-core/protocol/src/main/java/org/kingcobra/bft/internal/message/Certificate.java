package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableSortedMap;
import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;

/**
 * A quorum certificate: signatures of distinct replicas on the same statement, of which at least a quorum are valid.
 *
 * <p>Anyone who knows the replicas' public keys can verify it offline. Its meaning depends on the kind of vote:
 *
 * <ul>
 *   <li>WRITE votes prove that no other batch can be decided in their {@link Slot}. This is PBFT's prepared
 *       certificate, called a <i>lock</i> here.
 *   <li>ACCEPT votes prove that the batch is decided. This is PBFT's commit certificate.
 *   <li>CHECKPOINT votes prove the digest of the state after their sequence number.
 * </ul>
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
