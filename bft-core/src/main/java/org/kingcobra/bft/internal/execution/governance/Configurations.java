package org.kingcobra.bft.internal.execution.governance;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * The chain of configurations as replicated state (rule 17). The authority proposes, Q voters endorse, and the change
 * begins W sequences later. So a configuration's proof is in the state before anybody votes under it.
 *
 * <p>A key rotation takes two configurations. The first adds a successor as a learner. The successor proposes the second when
 * it has caught up, and takes its predecessor's vote there. So the rotation uses up none of the f tolerated faults.
 */
public final class Configurations {
    private final Genesis genesis;
    private final ExecutionLimits rules;
    private final ReplicatedCell<Memberships> memberships;

    /** By number, from 1. The last may be a proposal, which no membership names yet. */
    private final ReplicatedMap<Long, ChainLink> links;

    /** A cache of the complete links. */
    private ConfigurationChain chain;

    public Configurations(
            Genesis genesis, StateSpace space, ReplicatedCell<Memberships> memberships, ExecutionLimits rules) {
        this.genesis = genesis;
        this.rules = rules;
        this.memberships = memberships;
        this.links = space.map("configurations", Codec.LONG, ChainLink.CODEC);
        this.chain = ConfigurationChain.of(genesis);
    }

    /** Rebuilds the chain after the state was replaced. */
    public void restored() throws MalformedStateException {
        long newest = Membership.configurationOf(memberships.get().last().id());
        try {
            chain = ConfigurationChain.of(genesis)
                    .trusting(links.view().headMap(newest, true).values());
            checkArgument(chain.newest().number() == newest, "expected %s configurations", newest);
        } catch (IllegalArgumentException e) {
            throw new MalformedStateException(String.valueOf(e.getMessage()));
        }
    }

    public ConfigurationChain chain() {
        return chain;
    }

    /** The configuration that decides a sequence of the last two memberships. */
    public Configuration at(long sequence) {
        return chain.numbered(Membership.configurationOf(
                        memberships.get().at(sequence).id()))
                .orElseThrow();
    }

    public boolean isProposed() {
        return links.size() > chain.newest().number();
    }

    private ChainLink proposal() {
        return links.view().lastEntry().getValue();
    }

    /** On a standby's command, while nothing is proposed. */
    Reply proposeTakeOver(int voter, int standby) {
        return propose(now -> now.withHandOver(voter, standby), /* mayLowerF= */ false);
    }

    /** The id of the standby that has replaced a key. */
    public Optional<Integer> successorOf(ClientId key) {
        return chain.lastWith(key).flatMap(this::takeOverAfter);
    }

    /** How many standbys have taken over since a configuration. */
    long takeOversAfter(long number) {
        return chain.newestFirst()
                .takeWhile(each -> each.number() >= number)
                .filter(each -> takeOverAfter(each).isPresent())
                .count();
    }

    private Optional<Integer> takeOverAfter(Configuration before) {
        return chain.numbered(before.number() + 1).flatMap(before::standbyThatVotesIn);
    }

    /** The proposal, if it lacks the signature of this voter. */
    public Optional<Configuration> toEndorse(ClientId voter) {
        int replicaId = isProposed() ? chain.newest().replicaIdOf(voter) : -1;
        return chain.newest().votes(replicaId) && !proposal().signatures().containsKey(replicaId)
                ? Optional.of(proposal().configuration())
                : Optional.empty();
    }

    /** On the authority's command about a replica. It names the replica's party, so that an approver reads whose it is. */
    public Reply reconfigure(ReconfigureProto change) {
        return propose(
                now -> {
                    String party = partyOf(change);
                    CoreReason.REPLICA_OF_OTHER_PARTY.check(
                            party.equals(change.getParty()), change.getReplica(), party);
                    return changed(now.authority().orElseThrow(), List.of(change));
                },
                change.getMayLowerF());
    }

    private String partyOf(ReconfigureProto change) {
        return chain.newest().holder(change.getReplica()).map(Member::party).orElse(change.getParty());
    }

    /** On the authority's command that names its successor. The old keys govern until the link is complete. */
    public Reply transfer(
            AuthorityCommandProto command,
            BiPredicate<ClientId, String> mayHoldOffice,
            Predicate<String> isFormerParty) {
        return propose(
                now -> {
                    Authority next = successor(command.getAuthority());
                    CoreReason.PARTIES_NOT_NAMED.check(
                            command.hasReplaced()
                                    ? command.getReplaced()
                                            .toByteString()
                                            .equals(Authority.CODEC.encode(
                                                    now.authority().orElseThrow()))
                                    : now.parties().isEmpty());
                    for (ClientId key : next.keys()) {
                        CoreReason.AUTHORITY_KEY_TAKEN.check(
                                !key.isKeyless()
                                        && mayHoldOffice.test(
                                                key, next.parties().getOrDefault(key, "")),
                                key.abbreviated());
                    }
                    for (String party : next.parties().values()) {
                        CoreReason.FORMER_PARTY.check(
                                !isFormerParty.test(party) || party.equals(command.getReturning()), party);
                    }
                    checkLostKey(now.authority().orElseThrow(), next, command.getLostKeyOf());
                    checkReplicas(now, next, command.getReplicasList());
                    return changed(next, command.getReplicasList());
                },
                command.getReplicasList().stream().anyMatch(ReconfigureProto::getMayLowerF));
    }

    private static void checkLostKey(Authority present, Authority next, String party) {
        CoreReason.LOST_KEY_NOT_REPLACED.check(party.isEmpty()
                || Maps.difference(present.keysByParty(), next.keysByParty())
                        .entriesDiffering()
                        .containsKey(party));
    }

    /** A party comes and goes with its replicas. As in any other change, one voter leaves at most. */
    private void checkReplicas(Configuration now, Authority next, List<ReconfigureProto> changes) {
        List<Integer> ids = Lists.transform(changes, ReconfigureProto::getReplica);
        CoreReason.TOO_MANY_REPLICA_CHANGES.check(ids.stream().distinct().count() == ids.size()
                && ids.stream().filter(now::votes).count() <= 1);
        // An approver reads which parties change, and need not know whose replica has which id.
        Set<String> concerned = new TreeSet<>();
        Sets.symmetricDifference(now.parties().entrySet(), next.parties().entrySet())
                .forEach(entry -> concerned.add(entry.getValue()));
        if (concerned.isEmpty() && !changes.isEmpty()) { // A card may keep its party's key.
            concerned.add(changes.getFirst().getParty());
        }
        Set<ByteString> keys = new LinkedHashSet<>(Lists.transform(next.keys(), ClientId::key));
        for (ReconfigureProto change : changes) {
            String party = partyOf(change);
            CoreReason.UNRELATED_REPLICA_CHANGE.check(concerned.contains(party)
                    && (change.getParty().isEmpty() || change.getParty().equals(party)));
            CoreReason.LOWER_F_WITHOUT_REMOVAL.check(
                    !change.getMayLowerF() || change.getKind() == ReconfigureProto.Kind.REMOVE);
            CoreReason.DUPLICATE_REPLICA_KEY.check(change.getKey().isEmpty() || keys.add(change.getKey()));
        }
    }

    /** A replica's key signs the replica's own commands only, so it could approve nothing. */
    private Authority successor(AuthorityProto encoded) {
        encoded.getKeysList()
                .forEach(key -> CoreReason.INVALID_KEY_SIZE.check(key.size() == ClientId.BYTES, key.size()));
        Authority next;
        try {
            next = Authority.CODEC.decode(encoded.toByteString());
        } catch (MalformedStateException e) {
            throw new IllegalArgumentException(e);
        }
        for (ClientId key : next.keys()) {
            CoreReason.KEY_OF_A_REPLICA.check(chain.lastWith(key).isEmpty(), key.abbreviated());
        }
        return next;
    }

    /** If nothing else is proposed and the change fits: propose it, and answer its number. */
    private Reply propose(UnaryOperator<Configuration> change, boolean mayLowerF) {
        if (isProposed()) {
            return Reply.refused(CoreStatus.RECONFIGURATION_UNDER_WAY);
        }
        Configuration next;
        try {
            next = change.apply(chain.newest());
            int f = chain.newest().size().f();
            CoreReason.LOWER_F_NOT_ALLOWED.check(
                    mayLowerF || next.size().f() >= f, next.size().f(), f);
        } catch (IllegalArgumentException e) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.INVALID_CHANGE.orCauseOf(e));
        }
        links.put(next.number(), ChainLink.unsigned(next));
        return Reply.done(Codec.LONG.encode(next.number()));
    }

    /** Each change is checked against the newest configuration, so no id passes from one key to another in one step. */
    private Configuration changed(Authority authority, List<ReconfigureProto> changes) {
        Map<Integer, Member> members = new TreeMap<>(chain.newest().members());
        for (ReconfigureProto change : changes) {
            switch (change.getKind()) {
                case ADD, ADD_STANDBY, ADD_SUCCESSOR -> add(members, change, authority);
                case REMOVE -> remove(members, existingId(change));
                case MOVE -> members.computeIfPresent(existingId(change), (id, old) -> moved(old, change.getAddress()));
                default -> throw new IllegalArgumentException("expected add, remove or move");
            }
        }
        return new Configuration(chain.newest().number() + 1, members, Optional.of(authority));
    }

    /** A successor supersedes an earlier one of the same voter. */
    private void add(Map<Integer, Member> members, ReconfigureProto change, Authority authority) {
        int replicaId = change.getReplica();
        CoreReason.REPLICA_ID_TAKEN.check(chain.newest().holder(replicaId).isEmpty(), replicaId);
        Set<String> parties = authority.keysByParty().keySet();
        CoreReason.NO_SUCH_PARTY.check(
                change.getParty().isEmpty() || parties.contains(change.getParty()), String.join(", ", parties));
        boolean isStandby = change.getKind() == ReconfigureProto.Kind.ADD_STANDBY;
        Member added =
                new Member(unusedKey(change), change.getAddress(), /* votes= */ false, isStandby, change.getParty());
        if (change.getKind() == ReconfigureProto.Kind.ADD_SUCCESSOR) {
            members.values().removeIf(member -> member.succeeds(change.getPredecessor()));
            added = added.succeeding(Optional.of(change.getPredecessor()));
        }
        members.put(replicaId, added);
    }

    /** The successor of a removed voter continues as a plain learner. */
    private static void remove(Map<Integer, Member> members, int replicaId) {
        members.remove(replicaId);
        members.replaceAll((id, member) -> member.succeeds(replicaId) ? member.succeeding(Optional.empty()) : member);
    }

    private static Member moved(Member old, String address) {
        CoreReason.ADDRESS_MISSING.check(!address.isEmpty());
        return new Member(old.key(), address, old.votes(), old.isStandby(), old.party(), old.predecessor());
    }

    private int existingId(ReconfigureProto change) {
        CoreReason.NO_SUCH_REPLICA.check(
                chain.newest().holder(change.getReplica()).isPresent(), change.getReplica());
        return change.getReplica();
    }

    /** Whether the key is or was that of a replica, or of the authority. */
    boolean hasUsed(ClientId key) {
        return chain.lastWith(key).isPresent() || chain.newestFirst().anyMatch(each -> each.isAuthorityKey(key));
    }

    /** A key joins the group only once. So a convicted key never returns, and neither does an old REJOIN. */
    private ClientId unusedKey(ReconfigureProto change) {
        CoreReason.INVALID_KEY_SIZE.check(
                change.getKey().size() == ClientId.BYTES, change.getKey().size());
        ClientId key = new ClientId(change.getKey());
        CoreReason.KEY_USED_BEFORE.check(!key.isKeyless() && !hasUsed(key), key.abbreviated());
        return key;
    }

    /** On an accepted REJOIN, if the replica is a learner: propose that it votes, in place of its predecessor if it has one. */
    public void promote(int replicaId) {
        Member holder = chain.newest().holder(replicaId).orElseThrow();
        if (!holder.votes() && !holder.isStandby()) {
            Configuration next = holder.predecessor()
                    .map(voter -> chain.newest().withHandOver(voter, replicaId))
                    .orElseGet(() -> chain.newest().with(replicaId, holder.asVoter()));
            links.put(next.number(), ChainLink.unsigned(next));
        }
    }

    /** On a voter's valid signature: keep it. On the Q-th signature, at s: the configuration begins at s+W. */
    public Reply endorse(Ordered command, ByteString signature, SignatureCheck signatures) {
        Configuration now = at(command.sequence());
        if (now.number() != chain.newest().number()
                || toEndorse(command.client())
                        .map(chain::statement)
                        .filter(statement -> signatures.verify(command.client(), statement, signature))
                        .isEmpty()) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.ENDORSEMENT_NOT_NEEDED.with());
        }
        ChainLink signed = proposal().endorsedBy(now.replicaIdOf(command.client()), signature);
        boolean isComplete = signed.signatures().size() == now.size().quorum();
        if (isComplete && command.sequence() < memberships.get().last().firstSequence()) {
            return Reply.refused(CoreStatus.CHANGE_PENDING);
        }
        links.put(signed.configuration().number(), signed);
        if (isComplete) { // An endorsement is not metered, so nothing takes it back after this point.
            memberships.set(memberships.get().reconfigured(now, signed.configuration(), command.sequence(), rules));
            chain = chain.trusting(List.of(signed));
        }
        return Reply.DONE;
    }

    /** Whether the configuration that awaits its endorsements gives this key an office that it lacks now. */
    boolean isDesignated(ClientId key) {
        if (!isProposed()) {
            return false;
        }
        Configuration next = proposal().configuration();
        // A key of the one owner may be a client too, but the key of a party may not.
        return chain.newest().isAuthorityKey(key)
                ? next.parties().containsKey(key) && !chain.newest().parties().containsKey(key)
                : next.isAuthorityKey(key) || next.replicaIdOf(key) >= 0;
    }
}
