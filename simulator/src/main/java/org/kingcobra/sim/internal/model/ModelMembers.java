package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.Memberships.MembershipChange;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/** The model of configurations and memberships (docs/internals/protocol.md, rules 11 and 17). */
final class ModelMembers {
    private static final int NONCE_BYTES = 32;
    private static final int AUTHORITY_KEYS_MAX = 16;
    private static final int ADDRESS_CHARACTERS_MAX = 300;

    /** A configuration that waits for its endorsements. */
    private static final class Proposal {
        final Configuration next;
        /** The voter that a standby replaces, if a standby has made the proposal. */
        final Optional<ClientId> ousted;

        final Set<Integer> signers = new TreeSet<>();

        Proposal(Configuration next, Optional<ClientId> ousted) {
            this.next = next;
            this.ousted = ousted;
        }
    }

    final ModelPermits permits;

    private final Membership keys;
    private final ExecutionLimits rules;
    private final List<Configuration> chain = new ArrayList<>();
    private final Map<ClientId, ByteString> nonces = new TreeMap<>();
    private final Map<ClientId, Long> rejoinedAt = new TreeMap<>();

    private final Map<ClientId, Integer> successors = new TreeMap<>();
    private Optional<Proposal> proposal = Optional.empty();
    private List<Integer> skipped = List.of();
    private long changes;
    private long changeBegins = 1;
    private long configurationBegins;

    ModelMembers(Membership keys, ExecutionLimits rules) {
        this.keys = keys;
        this.rules = rules;
        chain.add(keys.chain().numbered(0).orElseThrow());
        permits = new ModelPermits(keys.group(), newest(), keys.signatures(), undo -> {});
        newest().members().values().forEach(member -> nonces.put(member.key(), ByteString.EMPTY));
    }

    static int faultsOf(Configuration configuration) {
        return (configuration.voters().size() - 1) / 3;
    }

    static int quorumOf(Configuration configuration) {
        return (configuration.voters().size() + faultsOf(configuration)) / 2 + 1;
    }

    static boolean isVoter(Configuration configuration, ClientId key) {
        return configuration.votes(configuration.replicaIdOf(key));
    }

    Configuration newest() {
        return chain.getLast();
    }

    /** The configuration that decides the present or the next sequence. */
    Configuration at(long sequence) {
        return chain.get(chain.size() - (sequence < configurationBegins ? 2 : 1));
    }

    Optional<Configuration> numbered(long number) {
        return number < chain.size() ? Optional.of(chain.get((int) number)) : Optional.empty();
    }

    boolean isMember(ClientId key) {
        return newest().replicaIdOf(key) >= 0;
    }

    boolean configurationBeginsAt(long sequence) {
        return configurationBegins == sequence;
    }

    /** Whether the newest membership does not decide this sequence yet. */
    boolean isChanging(long sequence) {
        return sequence < changeBegins;
    }

    boolean isProposed() {
        return proposal.isPresent();
    }

    /** The id of the standby that has replaced each key. */
    Map<ClientId, Integer> successors() {
        return successors;
    }

    List<Integer> skipped() {
        return skipped;
    }

    private void change(long sequence) {
        changes++;
        changeBegins = sequence + rules.window();
    }

    /** After a batch: other skipped leaders are a change of the membership, and wait for the one before. */
    void skip(List<Integer> wanted, long sequence) {
        if (!isChanging(sequence) && !wanted.equals(skipped)) {
            skipped = wanted;
            change(sequence);
        }
    }

    void rejoin(CoreModel.Step step, ByteString nonce) {
        ClientId key = step.sender();
        require(
                nonce.size() == NONCE_BYTES && !nonce.equals(Roster.NOT_JOINED.bytes()),
                CoreRefusal.REJOIN_WITH_A_BAD_NONCE);
        require(isMember(key), CoreRefusal.REJOIN_OF_NO_MEMBER);
        require(step.isAtFloor(), CoreRefusal.REJOIN_ABOVE_THE_FLOOR);
        int replicaId = newest().replicaIdOf(key);
        Member member = newest().holder(replicaId).orElseThrow();
        require(member.votes() || !isProposed(), CoreRefusal.REJOIN_DURING_A_PROPOSAL);
        require(!nonce.equals(nonces.get(key)), CoreRefusal.REJOIN_REPEATED);
        long pause = rules.checkpointInterval() + (long) newest().members().size() * rules.window();
        require(step.sequence() >= rejoinedAt.getOrDefault(key, -pause) + pause, CoreRefusal.REJOIN_TOO_SOON);
        require(!isChanging(step.sequence()), CoreRefusal.REJOIN_DURING_A_CHANGE);
        nonces.put(key, nonce);
        rejoinedAt.put(key, step.sequence());
        change(step.sequence());
        if (!member.votes() && !member.isStandby()) {
            Configuration next = next(members -> {
                member.predecessor().ifPresent(members::remove);
                members.put(replicaId, member.asVoter());
            });
            proposal = Optional.of(new Proposal(next, Optional.empty()));
        }
    }

    private Configuration next(Consumer<Map<Integer, Member>> edit) {
        TreeMap<Integer, Member> members = new TreeMap<>(newest().members());
        edit.accept(members);
        require(members.values().stream().anyMatch(Member::votes), CoreRefusal.CHANGE_MALFORMED);
        requireOneVoteEach(members.values(), newest().parties().values());
        return new Configuration(chain.size(), members, newest().authority());
    }

    /** If parties run the replicas, each replica has a current party, and no party can get two votes. */
    private static void requireOneVoteEach(Collection<Member> members, Collection<String> parties) {
        if (members.stream().anyMatch(member -> !member.party().isEmpty())) {
            require(members.stream().map(Member::party).allMatch(parties::contains), CoreRefusal.REPLICA_OF_NO_PARTY);
            List<String> votes = members.stream()
                    .filter(member ->
                            !member.isStandby() && member.predecessor().isEmpty())
                    .map(Member::party)
                    .toList();
            require(new TreeSet<>(votes).size() == votes.size(), CoreRefusal.SECOND_VOTE_OF_A_PARTY);
        }
    }

    /** Removes a replica. Its successor then waits for another voter, or for none. */
    private static void remove(Map<Integer, Member> members, int replicaId, Optional<Integer> heir) {
        members.remove(replicaId);
        members.replaceAll((id, member) -> member.succeeds(replicaId) ? member.succeeding(heir) : member);
    }

    /** Checks the authority's change of a replica, and returns its effect. */
    Runnable reconfigure(ReconfigureProto change) {
        ByteString key = change.getKey();
        require(
                key.size() != ClientId.BYTES || permits.find(new ClientId(key)).isEmpty(),
                CoreRefusal.KEY_IS_A_CLIENTS);
        requireNoProposal();
        Optional<Member> changed = changed(change);
        Configuration next = next(members -> {
            changed.flatMap(Member::predecessor)
                    .ifPresent(voter -> members.values().removeIf(earlier -> earlier.succeeds(voter)));
            changed.ifPresentOrElse(
                    member -> members.put(change.getReplica(), member),
                    () -> remove(members, change.getReplica(), Optional.empty()));
        });
        return propose(new Proposal(next, Optional.empty()), change.getMayLowerF());
    }

    /** The member that a change leaves under its id. */
    private Optional<Member> changed(ReconfigureProto change) {
        int replicaId = change.getReplica();
        String address = change.getAddress();
        String party = change.getParty();
        require(party.isEmpty() || newest().parties().containsValue(party), CoreRefusal.CHANGE_MALFORMED);
        boolean isAddress = address.length() <= ADDRESS_CHARACTERS_MAX && address.matches("[!-~]*");
        boolean isStandby = change.getKind() == ReconfigureProto.Kind.ADD_STANDBY;
        Optional<Integer> predecessor = Optional.of(change.getPredecessor())
                .filter(_ -> change.getKind() == ReconfigureProto.Kind.ADD_SUCCESSOR);
        if (isStandby || predecessor.isPresent() || change.getKind() == ReconfigureProto.Kind.ADD) {
            require(newest().holder(replicaId).isEmpty(), CoreRefusal.REPLICA_ID_TAKEN);
            require(isAddress && replicaId >= 0 && replicaId < GroupSize.MAX_REPLICAS, CoreRefusal.CHANGE_MALFORMED);
            predecessor.ifPresent(voter -> require(
                    newest().holder(voter)
                            .filter(old -> old.votes() && old.party().equals(party))
                            .isPresent(),
                    CoreRefusal.SUCCESSOR_OF_NO_OWN_VOTER));
            return Optional.of(
                    new Member(unusedKey(change.getKey()), address, /* votes= */ false, isStandby, party, predecessor));
        }
        require(newest().holder(replicaId).isPresent(), CoreRefusal.REPLICA_ID_UNKNOWN);
        Member old = newest().holder(replicaId).orElseThrow();
        require(party.equals(old.party()), CoreRefusal.CHANGE_MALFORMED);
        if (change.getKind() == ReconfigureProto.Kind.REMOVE) {
            return Optional.empty();
        }
        boolean moves = change.getKind() == ReconfigureProto.Kind.MOVE && !address.isEmpty();
        require(isAddress && moves, CoreRefusal.CHANGE_MALFORMED);
        return Optional.of(new Member(old.key(), address, old.votes(), old.isStandby(), party, old.predecessor()));
    }

    private ClientId unusedKey(ByteString bytes) {
        require(bytes.size() == ClientId.BYTES, CoreRefusal.CHANGE_MALFORMED);
        ClientId key = new ClientId(bytes);
        require(!wasReplica(key), CoreRefusal.KEY_WAS_A_REPLICAS);
        require(!wasOfTheAuthority(key), CoreRefusal.KEY_WAS_THE_AUTHORITYS);
        return key;
    }

    private boolean wasOfTheAuthority(ClientId key) {
        return chain.stream()
                .anyMatch(each -> each.authority().orElseThrow().keys().contains(key));
    }

    /** The party that runs or ran a replica's key. */
    String partyOf(ClientId key) {
        return chain.stream()
                .flatMap(each -> each.holder(each.replicaIdOf(key)).stream())
                .findFirst()
                .orElseThrow()
                .party();
    }

    boolean wasReplica(ClientId key) {
        return chain.stream().anyMatch(each -> each.replicaIdOf(key) >= 0);
    }

    /** Checks the authority's successor, and returns the effect of the transfer. */
    Runnable transfer(AuthorityCommandProto command) {
        AuthorityProto successor = command.getAuthority();
        requireNoProposal();
        List<ByteString> bytes = successor.getKeysList();
        require(
                bytes.size() <= AUTHORITY_KEYS_MAX
                        && bytes.stream()
                                        .distinct()
                                        .filter(key -> key.size() == ClientId.BYTES)
                                        .count()
                                == bytes.size()
                        && successor.getThreshold() >= 1
                        && successor.getThreshold() <= bytes.size(),
                CoreRefusal.AUTHORITY_MALFORMED);
        List<ClientId> holders = bytes.stream().map(ClientId::new).toList();
        SortedMap<ClientId, String> parties = new TreeMap<>();
        List<String> names = successor.getPartiesList();
        require(
                names.isEmpty()
                        || (2 * successor.getThreshold() > names.size()
                                && names.size() == holders.size()
                                && new TreeSet<>(names).size() == names.size()),
                CoreRefusal.AUTHORITY_MALFORMED);
        names.forEach(name -> parties.put(holders.get(parties.size()), name));
        require(holders.stream().noneMatch(this::wasReplica), CoreRefusal.AUTHORITY_WITH_A_REPLICAS_KEY);
        require(
                command.hasReplaced()
                        ? command.getReplaced()
                                .toByteString()
                                .equals(Authority.CODEC.encode(
                                        newest().authority().orElseThrow()))
                        : newest().parties().isEmpty(),
                CoreRefusal.AUTHORITY_HIDES_THE_DIFFERENCE);
        require(
                holders.stream().allMatch(key -> permits.mayGovern(key, parties.getOrDefault(key, ""))),
                CoreRefusal.PARTY_WITH_ANOTHERS_KEY);
        require(
                names.stream().noneMatch(name -> permits.isFormer(name) && !name.equals(command.getReturning())),
                CoreRefusal.NAME_OF_A_FORMER_PARTY);
        require(
                command.getLostKeyOf().isEmpty()
                        || partiesWithAnotherKeyIn(successor).contains(command.getLostKeyOf()),
                CoreRefusal.LOST_KEY_NOT_REPLACED);
        requireOneVoteEach(newest().members().values(), names);
        Configuration next = new Configuration(
                chain.size(),
                newest().members(),
                Optional.of(new Authority(holders, successor.getThreshold(), parties)));
        return propose(new Proposal(next, Optional.empty()), /* mayLowerF= */ false);
    }

    /** The present parties that a well-formed successor lists with another key. */
    Set<String> partiesWithAnotherKeyIn(AuthorityProto successor) {
        Set<String> changed = new TreeSet<>();
        newest().parties().forEach((key, party) -> {
            int index = successor.getPartiesList().indexOf(party);
            if (index >= 0 && !successor.getKeys(index).equals(key.key())) {
                changed.add(party);
            }
        });
        return changed;
    }

    void takeOver(int voter, ClientId standby) {
        int replicaId = newest().replicaIdOf(standby);
        Configuration next = next(members -> {
            remove(members, voter, Optional.of(replicaId));
            members.put(replicaId, newest().holder(replicaId).orElseThrow().asVoter());
        });
        propose(new Proposal(next, newest().key(voter)), /* mayLowerF= */ false).run();
    }

    private void requireNoProposal() {
        require(!isProposed(), CoreRefusal.SECOND_PROPOSAL);
    }

    private Runnable propose(Proposal wanted, boolean mayLowerF) {
        Configuration next = wanted.next;
        require(mayLowerF || faultsOf(next) >= faultsOf(newest()), CoreRefusal.CHANGE_LOWERS_F);
        return () -> {
            proposal = Optional.of(wanted);
            permits.reserve(next);
        };
    }

    /** The proposal, if it waits for this key. */
    Optional<Configuration> toEndorse(ClientId key) {
        int replicaId = newest().replicaIdOf(key);
        return proposal.filter(open -> newest().votes(replicaId) && !open.signers.contains(replicaId))
                .map(open -> open.next);
    }

    void endorse(CoreModel.Step step, ByteString given) {
        require(step.sequence() >= configurationBegins, CoreRefusal.ENDORSEMENT_BEFORE_THE_LAST_CHANGE_BEGINS);
        require(toEndorse(step.sender()).isPresent(), CoreRefusal.ENDORSEMENT_NOT_AWAITED);
        Proposal open = proposal.orElseThrow();
        int replicaId = newest().replicaIdOf(step.sender());
        Digest statement = keys.chain().statement(open.next);
        require(keys.signatures().verify(step.sender(), statement, given), CoreRefusal.ENDORSEMENT_NOT_SIGNED);
        boolean isLast = open.signers.size() + 1 == quorumOf(newest());
        require(!isLast || !isChanging(step.sequence()), CoreRefusal.LAST_ENDORSEMENT_DURING_A_CHANGE);
        open.signers.add(replicaId);
        if (isLast) {
            complete(open, step.sequence());
        }
    }

    private void complete(Proposal endorsed, long sequence) {
        Configuration old = newest();
        Configuration next = endorsed.next;
        endorsed.ousted.ifPresent(key -> successors.put(
                key, next.voters().stream().filter(old::isStandby).findFirst().orElseThrow()));
        skipped = skipped.stream()
                .filter(replicaId -> isVoter(next, old.key(replicaId).orElseThrow()))
                .limit(faultsOf(next))
                .toList();
        chain.add(next);
        permits.follow(keys.group(), next);
        proposal = Optional.empty();
        change(sequence);
        configurationBegins = changeBegins;
    }

    void compare(GroupState state, FirstDifference found) {
        MembershipChange actual = state.newestMembership();
        long next = state.sequence() + 1;
        found.expect(
                "the newest configuration", newest(), state.configurations().newest());
        found.expect("the next batch's configuration", at(next), state.configuration());
        found.expect(
                "the next batch's membership",
                changes - (isChanging(next) ? 1 : 0),
                Membership.countOf(state.membership().id()));
        found.expect("the newest membership's first batch", changeBegins, actual.firstSequence());
        found.expect("the newest configuration's first batch", configurationBegins, actual.configuredAt());
        found.expect("the list of skipped leaders", skipped, actual.skipped());
        newest().members().forEach((replicaId, member) -> {
            found.expect(
                    "the proposal that a member must endorse", toEndorse(member.key()), state.toEndorse(member.key()));
            found.expect(
                    "the incarnation of a member",
                    nonces.getOrDefault(member.key(), Roster.NOT_JOINED.bytes()),
                    replicaId < actual.nonces().size() ? actual.nonces().get(replicaId) : "missing");
        });
    }

    /** The keys with which parties govern or have governed, with their names. */
    Map<ClientId, String> allParties() {
        Map<ClientId, String> all = new TreeMap<>();
        chain.forEach(each -> all.putAll(each.parties()));
        return all;
    }
}
