package org.kingcobra.bft.internal.message;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * The set of voting replicas, with their ids and public keys. This class signs and verifies their votes, and determines
 * the leader of each regency (view).
 */
public final class Membership {
    /** The id that votes cover while the replicas agree on a history. Each first start uses it, so such votes are no evidence. */
    public static final Digest BOOTSTRAP = Digest.ZERO;

    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra order 1");

    /** The low bits of an id count memberships. The high bits name the configuration, so each vote names its keys. */
    private static final int COUNT_BITS = 40;

    private static final int RECENT_MAX = 64;
    /** This exceeds the number of kinds, so the statements of one sequence never collide in the cache. */
    private static final int RECENT_PER_SEQUENCE = 8;

    private final Digest group;
    private final Digest historyId;
    private final long id;
    private final ConfigurationChain chain;
    private final Configuration configuration;

    private final Term term;
    private final List<Integer> leaders;
    private final GroupSize size;
    private final SignatureCheck signatures;
    /**
     * A cache of recent statements. All replicas sign the same statement, so it is hashed once. A race may lose an
     * entry, but cannot corrupt one.
     */
    private final @Nullable Statement[] recent = new Statement[RECENT_MAX];

    /** A statement, with the digest that its signatures cover. */
    private record Statement(SignedKind kind, Slot slot, Digest digest, Digest signed) {
        boolean says(SignedKind otherKind, Slot otherSlot, Digest otherDigest) {
            return kind == otherKind && slot.equals(otherSlot) && digest.equals(otherDigest);
        }
    }

    public Membership(Digest group, long id, List<ClientId> replicas, SignatureCheck signatures) {
        this(ConfigurationChain.of(group, replicas), group, Term.of(id), signatures);
    }

    /** The part of a {@link Roster} that votes and leaders depend on. */
    private record Term(long id, long configuredAt, List<Integer> skipped) {
        static Term of(long id) {
            return new Term(id, 0, List.of());
        }
    }

    private Membership(ConfigurationChain chain, Digest historyId, Term term, SignatureCheck signatures) {
        this.historyId = historyId;
        this.group = chain.groupId();
        this.term = term;
        this.id = term.id();
        this.chain = chain;
        this.configuration = chain.numbered(configurationOf(id)).orElse(chain.newest());
        this.leaders = term.skipped().isEmpty()
                ? voters()
                : voters().stream()
                        .filter(replicaId -> !term.skipped().contains(replicaId))
                        .toList();
        this.size = configuration.size();
        this.signatures = signatures;
    }

    public static Membership first(ConfigurationChain chain, SignatureCheck signatures) {
        return new Membership(chain, chain.groupId(), Term.of(0), signatures);
    }

    /**
     * The same membership in another history of the group. No signature counts in both. A group whose genesis is
     * generated at its first start has only one history, which has the id of the group.
     */
    public Membership inHistory(Digest other) {
        return new Membership(chain, other, term, signatures);
    }

    public Digest historyId() {
        return historyId;
    }

    /** The number of the configuration that a membership id names. */
    public static long configurationOf(long id) {
        return id >>> COUNT_BITS;
    }

    /** The number of memberships before this one. */
    public static long countOf(long id) {
        return id & ((1L << COUNT_BITS) - 1);
    }

    /** The id after this one, under the given configuration. */
    public static long idAfter(long id, long configuration) {
        return Math.multiplyExact(configuration, 1L << COUNT_BITS) + countOf(id) + 1;
    }

    /**
     * Another membership of the group. It verifies nothing if the chain does not reach its configuration. It does not know
     * which voters are skipped, so its {@link #leader} may be wrong.
     */
    public Membership numbered(long otherId) {
        return otherId == id ? this : new Membership(chain, historyId, Term.of(otherId), signatures);
    }

    public Membership of(Roster roster) {
        return new Membership(
                chain, historyId, new Term(roster.membership(), roster.configuredAt(), roster.skipped()), signatures);
    }

    /** The same membership, with the longer of two chains. */
    public Membership knowing(ConfigurationChain other) {
        return other.newest().number() > chain.newest().number()
                ? new Membership(other, historyId, term, signatures)
                : this;
    }

    /** The known configurations. They may go beyond this membership's. */
    public ConfigurationChain chain() {
        return chain;
    }

    public SignatureCheck signatures() {
        return signatures;
    }

    /** The ids of the voters, ascending. */
    public List<Integer> voters() {
        return configuration.voters();
    }

    /** Whether the chain reaches the configuration of a membership. */
    public boolean knows(long otherId) {
        return configurationOf(otherId) <= chain.newest().number();
    }

    /**
     * Whether a certificate of any membership is valid. An earlier configuration proves nothing about sequences of this
     * one, because its keys may have leaked since (rule 17).
     */
    public boolean accepts(Certificate certificate, SignedKind kind) {
        long other = certificate.slot().membership();
        return (configurationOf(other) >= configurationOf(id) || certificate.sequence() < term.configuredAt())
                && certificate.isValid(numbered(other), kind);
    }

    public Configuration configuration() {
        return configuration;
    }

    /** The id of the group. Every signature of a member covers it. */
    public Digest group() {
        return group;
    }

    public long id() {
        return id;
    }

    public GroupSize size() {
        return size;
    }

    /**
     * The id of the leader. The voters that are not skipped take turns, in the order of their ids (rules 21 and 22).
     */
    public int leader(long regency) {
        return leaders.get(Math.floorMod(regency, leaders.size()));
    }

    /**
     * The regency here that continues one of an earlier membership. It has the same leader, or else the next eligible voter.
     * The number of completed rounds is kept, so a later regency never maps to an earlier one.
     */
    public long continuing(Membership earlier, long regency) {
        int leader = earlier.leader(regency);
        long before = leaders.stream().filter(replicaId -> replicaId < leader).count();
        return regency / earlier.leaders.size() * leaders.size() + before;
    }

    public Slot slot(long regency, long sequence) {
        return new Slot(id, regency, sequence);
    }

    /** Whether the key belongs to one of the replicas. */
    public boolean isOf(ClientId client) {
        return configuration.replicaIdOf(client) >= 0;
    }

    public boolean isVoter(int replica) {
        return knows(id) && configuration.votes(replica);
    }

    /**
     * Whether the replica votes, and its link has the same key. Links follow the newest known configuration. A replica
     * that this configuration has removed keeps its link from the previous one.
     */
    public boolean isLinkedVoter(int replica) {
        Configuration newest = chain.newest();
        if (newest.number() == configuration.number()) {
            return isVoter(replica);
        }
        Configuration linked = newest.holder(replica).isPresent()
                ? newest
                : chain.numbered(newest.number() - 1).orElseThrow();
        return configuration.sharesVoter(linked, replica);
    }

    /** Whether the vote is of this membership, and carries a valid signature of a voter. */
    public boolean verifies(Vote vote) {
        return vote.slot().membership() == id
                && isVoter(vote.replica())
                && signatures.verify(
                        configuration.key(vote.replica()).orElseThrow(),
                        signed(vote.kind(), vote.slot(), vote.digest()),
                        vote.signature());
    }

    /** Whether the certificate holds a valid signature of this replica under this key. */
    public boolean isSignedBy(Certificate certificate, int replica, ClientId key) {
        ByteString signature = certificate.signatures().get(replica);
        return signature != null
                && signatures.verify(
                        key, signed(certificate.kind(), certificate.slot(), certificate.digest()), signature);
    }

    /** Whether every signer of the certificate is a voter. This bounds the certificate's size. */
    public boolean mayHaveMade(Certificate certificate) {
        return certificate.signatures().keySet().stream().allMatch(this::isVoter);
    }

    /** Whether Q signatures of the certificate are valid. It may hold invalid ones besides . */
    public boolean isSignedByQuorum(Certificate certificate) {
        Digest statement = signed(certificate.kind(), certificate.slot(), certificate.digest());
        int lacking = size.quorum();
        int spare = certificate.signatures().size() - lacking;
        for (Map.Entry<Integer, ByteString> signed : certificate.signatures().entrySet()) {
            if (lacking == 0 || spare < 0) {
                break;
            } else if (signatures.verify(
                    configuration.key(signed.getKey()).orElseThrow(), statement, signed.getValue())) {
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
        int index = (int) Math.floorMod(RECENT_PER_SEQUENCE * slot.sequence() + kind.code(), (long) RECENT_MAX);
        Statement known = recent[index];
        if (known == null || !known.says(kind, slot, digest)) {
            known = new Statement(kind, slot, digest, digested(kind, slot, digest));
            recent[index] = known;
        }
        return known.signed();
    }

    private Digest digested(SignedKind kind, Slot slot, Digest digest) {
        Digest.Hasher hasher = Digest.hasher().addSized(DOMAIN).add(group);
        if (!historyId.equals(group)) {
            hasher.add(historyId);
        }
        return hasher.add(kind.code())
                .add(slot.membership())
                .add(slot.regency())
                .add(slot.sequence())
                .add(digest)
                .digest();
    }
}
