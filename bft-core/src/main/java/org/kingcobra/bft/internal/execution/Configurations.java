package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.internal.wire.StoredLinkProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands.MembershipStatus;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.membership.ConfigurationChain.ChainLink;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/**
 * The chain of configurations as replicated state (rule 17). The authority proposes, Q voters endorse, and the change
 * begins W sequences later. So a configuration's proof is in the state before anybody votes under it.
 */
final class Configurations {
    private final Genesis genesis;
    private final ExecutionLimits rules;
    private final ReplicatedCell<Memberships> memberships;

    /** By number, from 1. The last may be a proposal, which no membership names yet, and which may hold consents. */
    private final ReplicatedMap<Long, StoredLink> links;

    /** A cache of the complete links. */
    private ConfigurationChain chain;

    Configurations(Genesis genesis, StateSpace space, ReplicatedCell<Memberships> memberships, ExecutionLimits rules) {
        this.genesis = genesis;
        this.rules = rules;
        this.memberships = memberships;
        this.links = space.map("configurations", Codec.LONG, StoredLink.CODEC);
        this.chain = ConfigurationChain.of(genesis);
    }

    /** Rebuilds the chain after the state was replaced. */
    void restored() throws MalformedStateException {
        long newest = Membership.configurationOf(memberships.get().last().id());
        try {
            chain = ConfigurationChain.of(genesis)
                    .trusting(Collections2.transform(
                            links.view().headMap(newest, true).values(), StoredLink::link));
            checkArgument(chain.newest().number() == newest, "expected %s configurations", newest);
        } catch (IllegalArgumentException e) {
            throw new MalformedStateException(String.valueOf(e.getMessage()));
        }
    }

    ConfigurationChain chain() {
        return chain;
    }

    /** The configuration that decides a sequence of the last two memberships. */
    Configuration at(long sequence) {
        return chain.numbered(Membership.configurationOf(
                        memberships.get().at(sequence).id()))
                .orElseThrow();
    }

    boolean isProposed() {
        return links.size() > chain.newest().number();
    }

    private ChainLink proposal() {
        return links.view().lastEntry().getValue().link();
    }

    private Set<Integer> consents() {
        return links.view().lastEntry().getValue().consents();
    }

    /**
     * A replacement cuts a voter off, so Q others first consent to it. That shows that they are a quorum. Nobody signs
     * before, so the authority may still withdraw it.
     */
    boolean lacksConsent() {
        Configuration now = chain.newest();
        return isProposed()
                && (isTakeOver() || now.voters().stream().anyMatch(this::isReplaced))
                && consents().size() < now.size().quorum();
    }

    /** Whether a standby, and not the authority, has made the proposal. */
    private boolean isTakeOver() {
        return chain.newest().standbyThatVotesIn(proposal().configuration()).isPresent();
    }

    /** Whether a standby has made the proposal, and it still lacks consent. */
    boolean isOpenTakeOver() {
        return lacksConsent() && isTakeOver();
    }

    /** On a standby's command, while nothing is proposed. */
    Reply proposeTakeOver(int voter, int standby) {
        return propose(now -> now.withTakeOver(voter, standby), /* mayLowerF= */ false);
    }

    /** Drops a standby's proposal that lacks consent, unless the voter that it removes is still convicted. */
    void withdrawTakeOverUnless(Predicate<ClientId> isConvicted) {
        if (isOpenTakeOver()
                && chain.newest().members().values().stream()
                        .map(Member::key)
                        .filter(key -> proposal().configuration().replicaIdOf(key) < 0)
                        .noneMatch(isConvicted)) {
            links.remove(proposal().configuration().number());
        }
    }

    /** The id of the standby that has replaced a key. */
    Optional<Integer> successorOf(ClientId key) {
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

    private boolean isReplaced(int replicaId) {
        Optional<ClientId> next = proposal().configuration().key(replicaId);
        return next.isPresent() && !next.equals(chain.newest().key(replicaId));
    }

    /** The proposal, if it lacks the consent or the signature of this voter. */
    Optional<Configuration> toEndorse(ClientId voter) {
        int replicaId = isProposed() ? chain.newest().replicaIdOf(voter) : -1;
        if (!chain.newest().votes(replicaId)) {
            return Optional.empty();
        }
        boolean isDone = lacksConsent()
                ? isReplaced(replicaId) || consents().contains(replicaId)
                : proposal().signatures().containsKey(replicaId);
        return isDone ? Optional.empty() : Optional.of(proposal().configuration());
    }

    ByteString membershipStatus(long sequence) {
        Configuration current = at(sequence);
        List<Integer> vacant = current.members().keySet().stream()
                .filter(memberships.get().at(sequence)::isVacant)
                .toList();
        return MembershipStatus.CODEC.encode(new MembershipStatus(current, vacant));
    }

    /** On the authority's command about a replica. */
    Reply reconfigure(ReconfigureProto change) {
        return change.getKind() == ReconfigureProto.Kind.WITHDRAW
                ? withdraw()
                : propose(now -> changed(now, namingItsParty(now, change)), change.getMayLowerF());
    }

    /** An approver must read whose replica changes. Only that of a former party can pass to another. */
    private static ReconfigureProto namingItsParty(Configuration now, ReconfigureProto change) {
        String party = now.holder(change.getReplica()).map(Member::party).orElse("");
        CoreReason.REPLICA_OF_OTHER_PARTY.check(
                !now.parties().containsValue(party) || party.equals(change.getParty()), change.getReplica(), party);
        return change;
    }

    /** On the authority's command that names its successor. The old keys govern until the link is complete. */
    Reply transfer(AuthorityCommandProto command, Function<ClientId, Optional<String>> ownerOf) {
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
                    next.parties()
                            .forEach((key, party) -> CoreReason.PARTY_KEY_TAKEN.check(
                                    party.equals(now.parties().get(key))
                                            || (!key.isKeyless()
                                                    && ownerOf.apply(key)
                                                            .orElse(party)
                                                            .equals(party)),
                                    party));
                    return withReplicas(now.with(next), command.getReplicasList());
                },
                command.getReplicasList().stream().anyMatch(ReconfigureProto::getMayLowerF));
    }

    /** A party comes and goes with its replicas. As in any other change, one voter leaves at most. */
    private Configuration withReplicas(Configuration handedOver, List<ReconfigureProto> changes) {
        CoreReason.TOO_MANY_REPLICA_CHANGES.check(
                changes.stream().map(ReconfigureProto::getReplica).distinct().count() == changes.size()
                        && changes.stream()
                                        .map(ReconfigureProto::getReplica)
                                        .filter(handedOver::votes)
                                        .count()
                                <= 1);
        // An approver reads which parties change, and need not know whose replica has which id.
        Set<String> concerned =
                Sets.symmetricDifference(
                                chain.newest().parties().entrySet(),
                                handedOver.parties().entrySet())
                        .stream()
                        .map(Map.Entry::getValue)
                        .collect(ImmutableSet.toImmutableSet());
        Configuration next = handedOver;
        for (ReconfigureProto change : changes) {
            String party =
                    handedOver.holder(change.getReplica()).map(Member::party).orElse(change.getParty());
            CoreReason.UNRELATED_REPLICA_CHANGE.check(concerned.contains(party)
                    && (change.getParty().isEmpty() || change.getParty().equals(party)));
            CoreReason.LOWER_F_WITHOUT_REMOVAL.check(
                    !change.getMayLowerF() || change.getKind() == ReconfigureProto.Kind.REMOVE);
            CoreReason.DUPLICATE_REPLICA_KEY.check(Stream.concat(
                            next.authority().orElseThrow().keys().stream(),
                            next.members().values().stream().map(Member::key))
                    .map(ClientId::key)
                    .noneMatch(change.getKey()::equals));
            next = changed(next, change);
        }
        return new Configuration(handedOver.number(), next.members(), next.authority());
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

    /**
     * If nothing else is proposed and the change fits: propose it, and answer its number. It replaces a standby's
     * proposal that lacks consent, so the authority goes first.
     */
    private Reply propose(UnaryOperator<Configuration> change, boolean mayLowerF) {
        if (isProposed() && !isOpenTakeOver()) {
            return Reply.refused(CoreStatus.RECONFIGURATION_UNDER_WAY);
        }
        Configuration next;
        try {
            next = change.apply(chain.newest());
            checkQuorum(chain.newest(), next, mayLowerF);
        } catch (IllegalArgumentException e) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.INVALID_CHANGE.orCauseOf(e));
        }
        links.put(next.number(), StoredLink.proposing(next));
        return Reply.done(Codec.LONG.encode(next.number()));
    }

    private Reply withdraw() {
        if (!lacksConsent()) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.NOTHING_TO_WITHDRAW.with());
        }
        links.remove(proposal().configuration().number());
        return Reply.DONE;
    }

    private Configuration changed(Configuration now, ReconfigureProto change) {
        int replicaId = change.getReplica();
        String address = change.getAddress();
        CoreReason.NO_SUCH_PARTY.check(
                change.getParty().isEmpty() || now.parties().containsValue(change.getParty()),
                String.join(", ", new TreeSet<>(now.parties().values())));
        boolean isStandby = change.getKind() == ReconfigureProto.Kind.ADD_STANDBY;
        if (isStandby || change.getKind() == ReconfigureProto.Kind.ADD) {
            CoreReason.REPLICA_ID_TAKEN.check(now.holder(replicaId).isEmpty(), replicaId);
            return now.with(
                    replicaId,
                    new Member(unusedKey(change), address, /* votes= */ false, isStandby, change.getParty()));
        }
        CoreReason.NO_SUCH_REPLICA.check(now.holder(replicaId).isPresent(), replicaId);
        Member old = now.holder(replicaId).orElseThrow();
        return switch (change.getKind()) {
            case REMOVE -> {
                CoreReason.LAST_VOTER.check(!now.voters().equals(List.of(replicaId)));
                yield now.without(replicaId);
            }
            case REPLACE ->
                now.with(
                        replicaId,
                        new Member(
                                unusedKey(change),
                                address.isEmpty() ? old.address() : address,
                                old.votes(),
                                old.isStandby(),
                                change.getParty().isEmpty() ? old.party() : change.getParty()));
            case MOVE -> {
                CoreReason.ADDRESS_MISSING.check(!address.isEmpty());
                yield now.with(replicaId, new Member(old.key(), address, old.votes(), old.isStandby(), old.party()));
            }
            default -> throw new IllegalArgumentException("expected add, remove, replace or move");
        };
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

    /** A new replica joins by an ordered command, so the others must be a quorum. */
    private void checkQuorum(Configuration now, Configuration next, boolean mayLowerF) {
        CoreReason.LOWER_F_NOT_ALLOWED.check(
                mayLowerF || next.size().f() >= now.size().f(),
                next.size().f(),
                now.size().f());
        long joined = next.voters().stream()
                .filter(replicaId -> next.sharesVoter(now, replicaId)
                        && !memberships.get().last().isVacant(replicaId))
                .count();
        CoreReason.TOO_FEW_VOTERS.check(
                joined >= next.size().quorum(), joined, next.size().quorum());
    }

    /** On an accepted REJOIN, if the replica is a learner: propose that it votes. */
    void promote(int replicaId) {
        Member holder = chain.newest().holder(replicaId).orElseThrow();
        if (!holder.votes() && !holder.isStandby()) {
            Configuration next = chain.newest().with(replicaId, holder.asVoter());
            links.put(next.number(), StoredLink.proposing(next));
        }
    }

    /** On a voter's consent or valid signature: keep it. On the Q-th signature, at s: the configuration begins at s+W. */
    Reply endorse(Ordered command, ByteString signature, SignatureCheck signatures) {
        Configuration now = at(command.sequence());
        if (now.number() != chain.newest().number()
                || toEndorse(command.client())
                        .map(chain::statement)
                        .filter(statement -> lacksConsent()
                                ? signature.equals(statement.bytes())
                                : signatures.verify(command.client(), statement, signature))
                        .isEmpty()) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.ENDORSEMENT_NOT_NEEDED.with());
        }
        int voter = now.replicaIdOf(command.client());
        long number = proposal().configuration().number();
        if (lacksConsent()) {
            links.put(number, new StoredLink(proposal(), Sets.union(consents(), ImmutableSet.of(voter))));
            return Reply.DONE;
        }
        ChainLink signed = proposal().endorsedBy(voter, signature);
        boolean isComplete = signed.signatures().size() == now.size().quorum();
        if (isComplete && command.sequence() < memberships.get().last().firstSequence()) {
            return Reply.refused(CoreStatus.CHANGE_PENDING);
        }
        links.put(number, new StoredLink(signed, isComplete ? ImmutableSet.of() : consents()));
        if (isComplete) { // An endorsement is not metered, so nothing takes it back after this point.
            memberships.set(memberships.get().reconfigured(now, signed.configuration(), command.sequence(), rules));
            chain = chain.trusting(List.of(signed));
        }
        return Reply.DONE;
    }

    /** A link, and while it is a proposal, the voters that have consented to it. */
    private record StoredLink(ChainLink link, Set<Integer> consents) {
        static final Codec<StoredLink> CODEC = Codec.message(
                StoredLinkProto.parser(),
                stored -> StoredLinkProto.newBuilder()
                        .setLink(ChainLink.CODEC.encode(stored.link))
                        .addAllConsents(stored.consents)
                        .build(),
                StoredLink::decoded);

        StoredLink {
            consents = ImmutableSortedSet.copyOf(consents);
        }

        static StoredLink proposing(Configuration next) {
            return new StoredLink(ChainLink.unsigned(next), ImmutableSet.of());
        }

        private static StoredLink decoded(StoredLinkProto encoded) {
            try {
                return new StoredLink(
                        ChainLink.CODEC.decode(encoded.getLink()), ImmutableSet.copyOf(encoded.getConsentsList()));
            } catch (MalformedStateException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }
}
