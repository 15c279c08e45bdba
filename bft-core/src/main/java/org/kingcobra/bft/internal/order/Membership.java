package org.kingcobra.bft.internal.order;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;

/** Who orders, by seat, and how their signatures are told from others'. */
public final class Membership {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra order 1");
    private static final int RECENT_MAX = 64;
    /** More than there are kinds: those of one sequence have places of their own. */
    private static final int RECENT_PER_SEQUENCE = 8;

    private final Digest group;
    private final long id;
    private final ImmutableList<ClientId> replicas;
    private final GroupSize size;
    private final SignatureCheck signatures;
    /** What replicas vote for at the moment: all of them sign the same, so it is digested once. A place may be lost, never wrong. */
    private final @Nullable Statement[] recent = new Statement[RECENT_MAX];

    /** What a signature is over. */
    private record Statement(SignedKind kind, Slot slot, Digest digest, Digest signed) {
        boolean says(SignedKind otherKind, Slot otherSlot, Digest otherDigest) {
            return kind == otherKind && slot.equals(otherSlot) && digest.equals(otherDigest);
        }
    }

    public Membership(Digest group, long id, List<ClientId> replicas, SignatureCheck signatures) {
        this.group = group;
        this.id = id;
        this.replicas = ImmutableList.copyOf(replicas);
        this.size = new GroupSize(replicas.size());
        this.signatures = signatures;
    }

    /** The same keys under another membership number. */
    public Membership numbered(long otherId) {
        return otherId == id ? this : new Membership(group, otherId, replicas, signatures);
    }

    /** Whose the membership is: part of all that its members sign. */
    public Digest group() {
        return group;
    }

    public long id() {
        return id;
    }

    public GroupSize size() {
        return size;
    }

    /** The seat that leads: seat (membership number + regency) mod n (rule 17). */
    public int leader(long regency) {
        return (int) Math.floorMod(id + regency, (long) size.n());
    }

    public Slot slot(long regency, long sequence) {
        return new Slot(id, regency, sequence);
    }

    /** Whether it is the key of one of the replicas. */
    boolean isOf(ClientId client) {
        return replicas.contains(client);
    }

    boolean isSeat(int replica) {
        return replica >= 0 && replica < size.n();
    }

    /** Whether the replica has signed this. */
    public boolean verifies(Vote vote) {
        return vote.slot().membership() == id
                && isSeat(vote.replica())
                && signatures.verify(
                        replicas.get(vote.replica()),
                        signed(vote.kind(), vote.slot(), vote.digest()),
                        vote.signature());
    }

    /** Whether every signer that it names has a seat. This bounds its size. */
    boolean mayHaveMade(Certificate certificate) {
        return certificate.signatures().isEmpty()
                || (isSeat(certificate.signatures().firstKey())
                        && isSeat(certificate.signatures().lastKey()));
    }

    /** Whether Q signatures of the certificate are valid. It may hold invalid ones besides ({@link VoteBox}). */
    boolean isSignedByQuorum(Certificate certificate) {
        Digest statement = signed(certificate.kind(), certificate.slot(), certificate.digest());
        int lacking = size.quorum();
        int spare = certificate.signatures().size() - lacking;
        for (Map.Entry<Integer, ByteString> signed : certificate.signatures().entrySet()) {
            if (lacking == 0 || spare < 0) {
                break;
            } else if (signatures.verify(replicas.get(signed.getKey()), statement, signed.getValue())) {
                lacking--;
            } else {
                spare--;
            }
        }
        return lacking == 0;
    }

    /** Signs a vote. The caller must keep the protocol's rules. */
    public Vote sign(int replica, Identity identity, SignedKind kind, Slot slot, Digest digest) {
        return new Vote(kind, slot, digest, replica, identity.sign(signed(kind, slot, digest)));
    }

    private Digest signed(SignedKind kind, Slot slot, Digest digest) {
        int place = (int) Math.floorMod(RECENT_PER_SEQUENCE * slot.sequence() + kind.code(), (long) RECENT_MAX);
        Statement known = recent[place];
        if (known == null || !known.says(kind, slot, digest)) {
            known = new Statement(kind, slot, digest, digested(kind, slot, digest));
            recent[place] = known;
        }
        return known.signed();
    }

    private Digest digested(SignedKind kind, Slot slot, Digest digest) {
        return Digest.hasher()
                .addSized(DOMAIN)
                .add(group)
                .add(kind.code())
                .add(slot.membership())
                .add(slot.regency())
                .add(slot.sequence())
                .add(digest)
                .digest();
    }
}
