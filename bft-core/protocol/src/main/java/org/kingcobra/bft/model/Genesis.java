package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * The origin of a group: a unique nonce, and the first replicas' keys by id. Its digest is the group's id, which every
 * signature in the group covers. Immutable.
 *
 * <p>The constructors throw {@link IllegalArgumentException} if the nonce has the wrong length, a key has two roles, or
 * the threshold does not fit the authority's keys.
 */
public final class Genesis {
    /** The length of the nonce. */
    public static final int NONCE_BYTES = 32;

    private final ByteString nonce;
    private final List<ClientId> replicas;
    private final List<ClientId> authorityKeys;
    private final int authorityThreshold;
    private final List<ClientId> standbys;
    private final Charter charter;
    private final boolean listsClients;
    private final Digest groupId;

    /** A group without an authority. Its replicas never change. */
    public Genesis(ByteString nonce, List<ClientId> replicas) {
        this(nonce, replicas, Optional.empty());
    }

    /** A group whose authority may add, remove, replace and move replicas. */
    public Genesis(ByteString nonce, List<ClientId> replicas, Optional<ClientId> authority) {
        this(nonce, replicas, authority.stream().toList(), authority.isPresent() ? 1 : 0);
    }

    /**
     * A group whose authority has several keys from the start, as a recovered one may.
     *
     * @param authorityKeys empty for a group without an authority
     * @param authorityThreshold how many of them approve a change: from 1 to their number, or 0 if there are none
     */
    public Genesis(ByteString nonce, List<ClientId> replicas, List<ClientId> authorityKeys, int authorityThreshold) {
        this(nonce, replicas, authorityKeys, authorityThreshold, List.of(), Charter.NONE, /* listsClients= */ false);
    }

    private Genesis(
            ByteString nonce,
            List<ClientId> replicas,
            List<ClientId> authorityKeys,
            int authorityThreshold,
            List<ClientId> standbys,
            Charter charter,
            boolean listsClients) {
        checkArgument(
                !listsClients || (!authorityKeys.isEmpty() && charter.parties().isEmpty()),
                "expected the authority of one owner to list the clients");
        this.listsClients = listsClients;
        checkArgument(
                charter.parties().isEmpty() || charter.parties().keySet().equals(ImmutableSet.copyOf(authorityKeys)),
                "expected a party for each key of the authority");
        this.charter = charter;
        checkArgument(
                standbys.isEmpty() || !authorityKeys.isEmpty(), "expected an authority for a group with standbys");
        checkArgument(
                standbys.stream()
                                .distinct()
                                .filter(key -> !replicas.contains(key) && !authorityKeys.contains(key))
                                .count()
                        == standbys.size(),
                "expected every standby to have its own key");
        checkArgument(
                replicas.size() + standbys.size() <= GroupSize.MAX_REPLICAS || standbys.isEmpty(),
                "expected at most %s replicas and standbys",
                GroupSize.MAX_REPLICAS);
        this.standbys = List.copyOf(standbys);
        checkArgument(authorityKeys.stream().noneMatch(replicas::contains), "expected an authority that is no replica");
        checkArgument(
                authorityThreshold <= authorityKeys.size() && authorityThreshold >= Math.min(1, authorityKeys.size()),
                "expected a threshold that fits %s keys of the authority, got %s",
                authorityKeys.size(),
                authorityThreshold);
        this.authorityKeys = ImmutableList.sortedCopyOf(authorityKeys);
        this.authorityThreshold = authorityThreshold;
        checkArgument(nonce.size() == NONCE_BYTES, "expected a nonce of %s bytes, got %s", NONCE_BYTES, nonce.size());
        checkArgument(
                ImmutableSet.copyOf(replicas).size() == replicas.size(), "expected every replica to have its own key");
        this.nonce = nonce;
        this.replicas = List.copyOf(replicas);
        this.groupId = digest();
    }

    private Digest digest() {
        Digest.Hasher hasher = Digest.hasher()
                .addSized(ByteString.copyFromUtf8("kingcobra genesis 1"))
                .add(nonce)
                .add(replicas.size());
        replicas.forEach(replica -> hasher.add(replica.key()));
        authorityKeys.forEach(key -> hasher.add(key.key()));
        if (authorityKeys.size() > 1) {
            hasher.add(authorityThreshold);
        }
        if (!standbys.isEmpty()) {
            hasher.addSized(ByteString.copyFromUtf8("standbys"));
            standbys.forEach(key -> hasher.add(key.key()));
        }
        if (listsClients) {
            hasher.addSized(ByteString.copyFromUtf8("listed clients"));
        }
        // A hash of its own, so that no list of keys can be read as a charter.
        Digest keys = hasher.digest();
        return charter.equals(Charter.NONE)
                ? keys
                : Digest.hasher()
                        .addSized(ByteString.copyFromUtf8("kingcobra charter 1"))
                        .add(keys)
                        .add(charter.digest())
                        .digest();
    }

    /** The genesis of another group, which also has these standbys. Their ids follow those of the replicas. */
    public Genesis withStandbys(List<ClientId> keys) {
        return new Genesis(nonce, replicas, authorityKeys, authorityThreshold, keys, charter, listsClients);
    }

    /** The genesis of another group, whose id also covers these terms. */
    public Genesis withCharter(Charter terms) {
        return new Genesis(nonce, replicas, authorityKeys, authorityThreshold, standbys, terms, listsClients);
    }

    /** The genesis of a group of one owner that begins by serving only permitted clients, or by serving every key. */
    public Genesis withListedClients(boolean areListed) {
        return new Genesis(nonce, replicas, authorityKeys, authorityThreshold, standbys, charter, areListed);
    }

    /** Whether a single owner has chosen to serve only permitted clients at first. Parties have no such choice. */
    public boolean listsClients() {
        return listsClients;
    }

    /** The group's parties, their settings and its origin. */
    public Charter charter() {
        return charter;
    }

    /** The keys of the replicas that follow the group from its start, and vote once they replace a convicted replica. */
    public List<ClientId> standbys() {
        return standbys;
    }

    /** The keys that govern the group at first, ascending; empty if nobody does. Later configurations may name others. */
    public List<ClientId> authorityKeys() {
        return authorityKeys;
    }

    /** How many of these keys approve a change; 0 if there are none. */
    public int authorityThreshold() {
        return authorityThreshold;
    }

    /** The random bytes that make the group's id unique. */
    public ByteString nonce() {
        return nonce;
    }

    /** The keys of the first replicas, by id. */
    public List<ClientId> replicas() {
        return replicas;
    }

    /** The size of the first configuration, without standbys. */
    public GroupSize size() {
        return new GroupSize(replicas.size());
    }

    /** The digest of this genesis. */
    public Digest groupId() {
        return groupId;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Genesis genesis && genesis.groupId.equals(groupId);
    }

    @Override
    public int hashCode() {
        return groupId.hashCode();
    }

    @Override
    public String toString() {
        return "group " + groupId.abbreviated() + " of " + replicas.size();
    }
}
