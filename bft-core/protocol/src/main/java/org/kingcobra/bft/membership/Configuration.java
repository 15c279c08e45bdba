package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.ConfigurationProto;
import org.kingcobra.bft.internal.wire.MemberProto;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;

/**
 * The key and address of each replica of a group, and its authority. Replica ids are stable, so they may have gaps.
 * Immutable.
 *
 * <p>A party has at most one vote. Each genesis, change and decoded link passes the constructor, which checks that.
 */
public final class Configuration {
    /** The longest address: a host name of 253 characters, a port, and a margin. */
    public static final int ADDRESS_CHARACTERS_MAX = 300;

    /** The encoding in the answer to {@code AuthorityCommands.membershipStatus()}. */
    public static final Codec<Configuration> CODEC =
            Codec.message(ConfigurationProto.parser(), Configuration::encode, Configuration::decode);

    private static final CharMatcher ADDRESS_CHARACTERS = CharMatcher.inRange('!', '~');

    /**
     * One replica of a configuration.
     *
     * @param address {@code host:port}; empty if the deployment's own settings hold the address
     * @param votes false for a learner or a standby, which follows the group and counts towards no quorum
     * @param isStandby whether it waits to replace a convicted voter. A learner votes as soon as it has caught up
     * @param party the party that runs it; empty in a group of one owner
     * @param predecessor for a successor: the id of the voter whose vote this learner takes
     */
    public record Member(
            ClientId key,
            String address,
            boolean votes,
            boolean isStandby,
            String party,
            Optional<Integer> predecessor) {
        /** A replica that is no successor. */
        public Member(ClientId key, String address, boolean votes, boolean isStandby, String party) {
            this(key, address, votes, isStandby, party, Optional.empty());
        }

        /** A voter or a learner. */
        public Member(ClientId key, String address, boolean votes) {
            this(key, address, votes, /* isStandby= */ false, "");
        }

        /**
         * Checks the member.
         *
         * @throws IllegalArgumentException if a standby votes, or the address is too long or not visible ASCII
         */
        public Member {
            CoreReason.INVALID_PARTY_NAME.check(party.isEmpty() || Charter.isName(party));
            checkArgument(!votes || !isStandby, "expected a standby that does not vote");
            checkArgument(predecessor.isEmpty() || !(votes || isStandby), "expected a successor that is a learner");
            CoreReason.INVALID_ADDRESS.check(
                    address.length() <= ADDRESS_CHARACTERS_MAX && ADDRESS_CHARACTERS.matchesAllOf(address),
                    ADDRESS_CHARACTERS_MAX);
        }

        /** The same replica as a voter. */
        public Member asVoter() {
            return new Member(key, address, /* votes= */ true, /* isStandby= */ false, party);
        }

        /** Whether this is the successor of a voter. */
        public boolean succeeds(int voter) {
            return predecessor.equals(Optional.of(voter));
        }

        /** The same learner as the successor of another voter, or of none. */
        public Member succeeding(Optional<Integer> voter) {
            return new Member(key, address, votes, isStandby, party, voter);
        }

        /** The role as endorsements cover it. */
        int role() {
            return predecessor.map(voter -> 3 + voter).orElse(isStandby ? 2 : votes ? 1 : 0);
        }
    }

    private final long number;
    private final ImmutableSortedMap<Integer, Member> members;
    private final ImmutableMap<ClientId, Integer> idsByKey;
    private final ImmutableList<Integer> voters;
    private final GroupSize size;
    private final Optional<Authority> authority;

    /** The members again, because every vote looks one up. */
    private final @Nullable Member[] byReplica;

    /**
     * Checks and copies the members.
     *
     * @throws IllegalArgumentException if a replica id is out of range, two members share a key, none votes, or a
     *     party could get a second vote
     */
    public Configuration(long number, Map<Integer, Member> members, Optional<Authority> authority) {
        this.authority = authority;
        checkArgument(number >= 0, "expected a configuration number from 0, got %s", number);
        this.number = number;
        this.members = ImmutableSortedMap.copyOf(members);
        ImmutableMap.Builder<ClientId, Integer> byKey = ImmutableMap.builder();
        this.members.forEach((replicaId, holder) -> {
            CoreReason.INVALID_REPLICA_ID.check(
                    replicaId >= 0 && replicaId < GroupSize.MAX_REPLICAS, GroupSize.MAX_REPLICAS - 1, replicaId);
            byKey.put(holder.key(), replicaId);
        });
        this.idsByKey = byKey.buildOrThrow();
        this.voters = ImmutableList.copyOf(
                Maps.filterValues(this.members, Member::votes).keySet());
        CoreReason.LAST_VOTER.check(!voters.isEmpty());
        this.size = new GroupSize(voters.size());
        this.byReplica = new Member[this.members.lastKey() + 1];
        this.members.forEach((replicaId, holder) -> byReplica[replicaId] = holder);
        checkParties();
    }

    /** A learner counts like a voter unless it is a successor, so no promotion can break the rule. */
    private void checkParties() {
        boolean hasOneOperator = members.values().stream().map(Member::party).allMatch(String::isEmpty);
        Set<String> voting = new TreeSet<>();
        members.forEach((replicaId, member) -> {
            String party = member.party();
            CoreReason.REPLICA_WITHOUT_PARTY.check(hasOneOperator || parties().containsValue(party), replicaId);
            if (member.predecessor().isPresent()) {
                int voter = member.predecessor().get();
                CoreReason.NO_VOTE_TO_HAND_OVER.check(votes(voter), voter);
                String owner = holder(voter).orElseThrow().party();
                CoreReason.REPLICA_OF_OTHER_PARTY.check(owner.equals(party), voter, owner);
            } else if (!hasOneOperator && !member.isStandby()) {
                CoreReason.SECOND_VOTE.check(voting.add(party), party);
            }
        });
    }

    /** Configuration 0 of a group without an authority: these keys vote as replicas 0 to n-1. */
    public static Configuration first(List<ClientId> replicas) {
        TreeMap<Integer, Member> members = new TreeMap<>();
        replicas.forEach(key -> members.put(members.size(), new Member(key, "", true)));
        return new Configuration(0, members, Optional.empty());
    }

    static Configuration of(Genesis genesis) {
        TreeMap<Integer, Member> members = new TreeMap<>();
        Iterator<String> operators = genesis.charter().operators().iterator();
        for (ClientId key : Iterables.concat(genesis.replicas(), genesis.standbys())) {
            boolean votes = members.size() < genesis.replicas().size();
            members.put(
                    members.size(), new Member(key, "", votes, !votes, operators.hasNext() ? operators.next() : ""));
        }
        return new Configuration(
                0,
                members,
                Optional.of(genesis.authorityKeys())
                        .filter(keys -> !keys.isEmpty())
                        .map(keys -> new Authority(
                                keys,
                                genesis.authorityThreshold(),
                                genesis.charter().parties())));
    }

    /** The configuration's number. That of the genesis is 0. */
    public long number() {
        return number;
    }

    /** The keys that may change the group while this is its newest configuration. Empty if the group never changes. */
    public Optional<Authority> authority() {
        return authority;
    }

    /** The parties of the authority, by their keys; empty in a group of one owner. */
    public SortedMap<ClientId, String> parties() {
        return authority.isPresent() ? authority.get().parties() : ImmutableSortedMap.of();
    }

    /** Whether the key is one of the authority's. */
    public boolean isAuthorityKey(ClientId key) {
        return authority.isPresent() && authority.get().includes(key);
    }

    /** All voters, learners and standbys, by replica id. */
    public SortedMap<Integer, Member> members() {
        return members;
    }

    /** The ids of the voters, ascending. */
    public List<Integer> voters() {
        return voters;
    }

    /** The (f+1)-th highest of the voters' claims. A correct voter has claimed at least as much. */
    public long vouchedFor(IntToLongFunction claimOfVoter) {
        long[] ascending =
                voters.stream().mapToLong(claimOfVoter::applyAsLong).sorted().toArray();
        return ascending[ascending.length - size.oneCorrect()];
    }

    /** The size, fault bound and quorum of the group, counted by its voters. */
    public GroupSize size() {
        return size;
    }

    /** The id of the member with this key; -1 if there is none. */
    public int replicaIdOf(ClientId key) {
        Integer replicaId = idsByKey.get(key);
        return replicaId == null ? -1 : replicaId;
    }

    /** The member with this id; empty if there is none. */
    public Optional<Member> holder(int replicaId) {
        return Optional.ofNullable(find(replicaId));
    }

    private @Nullable Member find(int replicaId) {
        return replicaId >= 0 && replicaId < byReplica.length ? byReplica[replicaId] : null;
    }

    /** The key of the member with this id; empty if there is none. */
    public Optional<ClientId> key(int replicaId) {
        return holder(replicaId).map(Member::key);
    }

    /** The key and party of the member with this id, if this is the newest configuration; empty if there is no such member. */
    public Optional<ReplicaKey> replicaKey(int replicaId) {
        return holder(replicaId)
                .map(member -> new ReplicaKey(member.key(), replicaId, member.party(), /* isRetired= */ false));
    }

    /** Whether the id is that of a voter. */
    public boolean votes(int replicaId) {
        Member holder = find(replicaId);
        return holder != null && holder.votes();
    }

    /** Whether the id is that of a standby. */
    public boolean isStandby(int replicaId) {
        Member holder = find(replicaId);
        return holder != null && holder.isStandby();
    }

    /**
     * The next configuration, in which a successor or a standby votes under its own id, and a voter has left. If a standby
     * overtakes a successor, that successor takes the vote from the standby later.
     */
    public Configuration withHandOver(int voter, int receiver) {
        TreeMap<Integer, Member> changed = new TreeMap<>(members);
        changed.remove(voter);
        changed.put(receiver, holder(receiver).orElseThrow().asVoter());
        changed.replaceAll((id, member) -> member.succeeds(voter) ? member.succeeding(Optional.of(receiver)) : member);
        return new Configuration(number + 1, changed, authority);
    }

    /** The standby of this configuration that votes in the next one, if there is one. */
    public Optional<Integer> standbyThatVotesIn(Configuration next) {
        return next.voters().stream().filter(this::isStandby).findFirst();
    }

    /** Whether the same key votes under this id in both configurations. */
    public boolean sharesVoter(Configuration other, int replicaId) {
        return votes(replicaId) && other.votes(replicaId) && key(replicaId).equals(other.key(replicaId));
    }

    /** The next configuration, with this member under one id. */
    public Configuration with(int replicaId, Member holder) {
        TreeMap<Integer, Member> changed = new TreeMap<>(members);
        changed.put(replicaId, holder);
        return new Configuration(number + 1, changed, authority);
    }

    /** The next configuration, without one replica. */
    public Configuration without(int replicaId) {
        return new Configuration(number + 1, Maps.filterKeys(members, other -> other != replicaId), authority);
    }

    ConfigurationProto encode() {
        ConfigurationProto.Builder encoded = ConfigurationProto.newBuilder().setNumber(number);
        members.forEach((replicaId, holder) -> encoded.addMembers(MemberProto.newBuilder()
                .setReplica(replicaId)
                .setKey(holder.key().key())
                .setAddress(holder.address())
                .setVotes(holder.votes())
                .setParty(holder.party())
                .setPredecessor(holder.predecessor().orElse(-1) + 1)
                .setIsStandby(holder.isStandby())));
        authority.ifPresent(present -> encoded.setAuthority(present.encode()));
        return encoded.build();
    }

    static Configuration decode(ConfigurationProto encoded) {
        ImmutableMap.Builder<Integer, Member> members = ImmutableMap.builder();
        for (MemberProto member : encoded.getMembersList()) {
            members.put(
                    member.getReplica(),
                    new Member(
                            new ClientId(member.getKey()),
                            member.getAddress(),
                            member.getVotes(),
                            member.getIsStandby(),
                            member.getParty(),
                            Optional.of(member.getPredecessor() - 1).filter(voter -> voter != -1)));
        }
        return new Configuration(
                encoded.getNumber(),
                members.buildOrThrow(),
                encoded.hasAuthority() ? Optional.of(Authority.decode(encoded.getAuthority())) : Optional.empty());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Configuration that
                && number == that.number
                && members.equals(that.members)
                && authority.equals(that.authority);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(number) * 31 + members.hashCode();
    }

    @Override
    public String toString() {
        return "configuration " + number + " with voters " + voters;
    }
}
