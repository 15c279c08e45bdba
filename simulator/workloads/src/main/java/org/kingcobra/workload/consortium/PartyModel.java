package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.internal.model.ModelPermits;

/**
 * Predicts which party each key belongs to, and the fate of each proposal. It is told when a configuration begins, because the
 * workload {@code core} checks the endorsements that decide that.
 */
final class PartyModel {
    static final int OPEN_APPROVALS_MAX = 64;
    static final int ID_CHARACTERS_MAX = 128;

    private static final int LISTED_PROPOSALS_MAX = 16;

    private record Executed(AuthorityCommandProto decision, Reply reply) {}

    final ModelPermits permits;

    private final ModelJournal journal;
    private final Map<String, Boolean> suspended = new TreeMap<>();
    private final Map<Long, Proposal> proposals = new TreeMap<>();
    private final Map<Long, Executed> executed = new TreeMap<>();
    private final Map<String, Long> executedIds = new TreeMap<>();
    private final ModelJournal.Cell<Long> lastProposal;

    private ConfigurationChain chain;

    PartyModel(ModelJournal journal, GroupConfig group) {
        this.journal = journal;
        this.chain = group.chain();
        this.permits = new ModelPermits(chain.groupId(), chain.newest(), Ed25519.fastest(), journal::onUndo);
        this.lastProposal = journal.cell(0L);
    }

    void follow(ConfigurationChain ordered) {
        chain = ordered;
        permits.follow(ordered.groupId(), ordered.newest());
    }

    /** On a recovery: keep the permits, and forget the open proposals. */
    void recovered(ConfigurationChain first) {
        follow(first);
        List.copyOf(proposals.keySet()).forEach(number -> journal.remove(proposals, number));
    }

    int count() {
        return chain.newest().parties().size();
    }

    Requester requester(ClientId key) {
        return Requester.of(permits.clientOf(key), permits.partyOf(key));
    }

    /** Whether the key can sign for a party, unless that is suspended. */
    boolean serves(ClientId key) {
        return permits.partyOfSigner(key).isPresent();
    }

    /** Executes or proposes a request about clients. */
    Reply answer(Request<?> request, ModelCall call) {
        Supplier<Reply> approved = () -> permits.answer(ClientId.AUTHORITY, request, call.sequence());
        if (call.client().equals(ClientId.AUTHORITY)) {
            return approved.get();
        }
        return permits.needsApprovals(call.key(), request)
                ? govern(proposalOf(NamedRequest.payloadOf(request)), call, approved)
                : permits.answer(call.key(), request, call.sequence());
    }

    /** The proposals that still have an approval, with those approvals. */
    List<Proposal> open(long nowMicros) {
        Instant oldest = instant(nowMicros).minus(Duration.ofDays(7));
        return proposals.values().stream()
                .filter(each -> each.configuration() == chain.newest().number()
                        || each.command().request().isPresent())
                .map(each -> with(
                        each,
                        each.approvals().stream()
                                .filter(approval -> chain.newest().isAuthorityKey(approval.key()))
                                .filter(approval -> approval.time().isAfter(oldest))))
                .filter(each -> !each.approvals().isEmpty())
                .toList();
    }

    Reply list(long after, ModelCall call) {
        RefusedException.unless(
                permits.isCurrent(call.key()) && permits.viewedBy(call.key()).isPresent(),
                CoreStatus.NOT_THE_AUTHORITY);
        List<Proposal> next = open(call.nowMicros()).stream()
                .filter(each -> each.number() > after)
                .limit(LISTED_PROPOSALS_MAX)
                .toList();
        return Reply.done(RecordCodec.of(Proposal.Listing.class).encode(new Proposal.Listing(next)));
    }

    /** The name of the party that has or had this key, or else the key. */
    Object accountOf(ClientId key) {
        return permits.ownerOf(key).map(Object.class::cast).orElse(key);
    }

    /** The part of a resource that an {@link #accountOf account} has. The parties have equal weights here. */
    long shareOf(Object account, long whole) {
        if (account instanceof String party) {
            return chain.newest().parties().containsValue(party) ? whole * 7 / (8L * count()) : 0;
        }
        return whole / 16;
    }

    /** Whether a suspension stops this operation of an envelope. */
    boolean suspends(ClientId key, RequestedOperation operation, int index) {
        return suspended.getOrDefault(requester(key).party().orElse(""), false)
                && !(chain.newest().isAuthorityKey(key) && CoreModel.survivesSuspension(operation, index));
    }

    private void requireAuthority(ModelCall call) {
        RefusedException.unless(chain.newest().parties().containsKey(call.key()), CoreStatus.NOT_THE_AUTHORITY);
    }

    /** The command that a plain call of a governed request stands for. */
    AuthorityCommandProto proposalOf(ByteString request) {
        return AuthorityCommandProto.newBuilder()
                .setConfiguration(chain.newest().number())
                .setRequest(request)
                .build();
    }

    /** @param request runs the command's request, if it has one */
    Reply govern(AuthorityCommandProto command, ModelCall call, Supplier<Reply> request) {
        requireAuthority(call);
        RefusedException.unless(
                command.getId().length() <= ID_CHARACTERS_MAX
                        && !command.getId().contains(" "),
                CoreStatus.MALFORMED_COMMAND);
        Executed earlier = executed.get(executedIds.getOrDefault(command.getId(), command.getProposal()));
        if (earlier != null
                && (command.getCommandCase() == AuthorityCommandProto.CommandCase.COMMAND_NOT_SET
                        || earlier.decision().equals(decisionOf(command)))) {
            return new Reply(
                    /* effective= */ false,
                    earlier.reply().status(),
                    earlier.reply().result());
        }
        RefusedException.unless(!executedIds.containsKey(command.getId()), CoreStatus.PROPOSAL_REFUSED);
        RefusedException.unless(
                command.getConfiguration() == chain.newest().number(), CoreStatus.CONFIGURATION_CHANGED);
        if (command.hasRetract()) {
            open(call.nowMicros())
                    .forEach(each -> journal.put(proposals, each.number(), with(each, ofOthers(each, call))));
            return Reply.DONE;
        }
        return approve(command, call, request);
    }

    /** A request joins another party's proposal only by its number or id. A change of the group joins any equal one. */
    private Reply approve(AuthorityCommandProto command, ModelCall call, Supplier<Reply> request) {
        ByteString encoded = command.toBuilder().clearProposal().build().toByteString();
        boolean hasId = !command.getId().isEmpty();
        Optional<Proposal> joined = joinedBy(command, encoded, call);
        Supplier<Reply> effect = command.hasRequest() ? request : changeOf(command);
        Proposal before =
                joined.orElse(new Proposal(lastProposal.get() + 1, command.getConfiguration(), encoded, List.of()));
        Proposal after = with(
                before,
                Stream.concat(
                        ofOthers(before, call),
                        Stream.of(new Proposal.Approval(call.key(), instant(call.nowMicros())))));
        if (after.approvals().size() < chain.newest().authority().orElseThrow().threshold()
                || lacksOwner(command, after)) {
            long others = open(call.nowMicros()).stream()
                    .filter(each ->
                            each.number() != after.number() && each.approvers().contains(call.key()))
                    .count();
            RefusedException.unless(others < OPEN_APPROVALS_MAX, CoreStatus.PROPOSAL_REFUSED);
            RefusedException.unless(encoded.size() <= 8 << 10, CoreStatus.PROPOSAL_REFUSED);
            lastProposal.set(Math.max(lastProposal.get(), after.number()));
            journal.put(proposals, after.number(), after);
            return Reply.ended(CoreStatus.APPROVAL_RECORDED, ByteString.EMPTY);
        }
        open(call.nowMicros()).stream()
                .filter(each -> each.number() == after.number()
                        || (hasId && each.command().id().equals(command.getId()))
                        || (!command.hasRequest() && each.command().request().isEmpty()))
                .forEach(each -> journal.remove(proposals, each.number()));
        Reply reply = effect.get();
        if (command.hasErase()) {
            List.copyOf(executed.keySet()).forEach(number -> journal.remove(executed, number));
        }
        if (hasId) {
            lastProposal.set(Math.max(lastProposal.get(), after.number()));
            journal.put(executedIds, command.getId(), after.number());
        }
        if (hasId || joined.isPresent()) {
            journal.put(executed, after.number(), new Executed(decisionOf(command), reply));
        }
        return reply;
    }

    /** No key approves two proposals of one request without an id. */
    private Optional<Proposal> joinedBy(AuthorityCommandProto command, ByteString encoded, ModelCall call) {
        boolean needsNumber = command.hasRequest() && command.getId().isEmpty();
        List<Proposal> equal = open(call.nowMicros()).stream()
                .filter(each -> each.command()
                        .in(0)
                        .equals(AuthorityCommands.Command.decode(encoded).in(0)))
                .toList();
        Optional<Proposal> joined = equal.stream()
                .filter(each -> command.getProposal() == 0 ? !needsNumber : each.number() == command.getProposal())
                .findFirst();
        RefusedException.unless(joined.isPresent() || command.getProposal() == 0, CoreStatus.PROPOSAL_REFUSED);
        boolean hasApprovedTwin = equal.stream()
                .anyMatch(each -> each.number() != command.getProposal()
                        && each.approvers().contains(call.key()));
        RefusedException.unless(!needsNumber || !hasApprovedTwin, CoreStatus.PROPOSAL_REFUSED);
        return joined;
    }

    /** A party must approve its own new replica or key, unless the command declares its key lost. */
    private boolean lacksOwner(AuthorityCommandProto command, Proposal proposal) {
        Map<String, ClientId> keys = chain.newest().authority().orElseThrow().keysByParty();
        AuthorityProto next = command.getAuthority();
        Stream<String> withNewKey = keys.entrySet().stream()
                .filter(party -> next.getPartiesList().contains(party.getKey())
                        && !next.getKeysList().contains(party.getValue().key()))
                .map(Map.Entry::getKey);
        Stream<String> withNewReplica = (command.hasAuthority()
                        ? command.getReplicasList().stream()
                        : Stream.of(command.getReconfigure()))
                .filter(change -> change.getKind().name().startsWith("ADD"))
                .map(ReconfigureProto::getParty);
        return Stream.concat(withNewKey, withNewReplica)
                .filter(party -> !party.equals(command.getLostKeyOf()))
                .flatMap(party -> Stream.ofNullable(keys.get(party)))
                .anyMatch(key -> !proposal.approvers().contains(key));
    }

    private static AuthorityCommandProto decisionOf(AuthorityCommandProto command) {
        return command.toBuilder().clearProposal().clearConfiguration().build();
    }

    /** Refuses a suspension that does not fit, or returns the effect of a change. */
    private Supplier<Reply> changeOf(AuthorityCommandProto command) {
        if (command.hasSuspend() || command.hasLiftSuspension()) {
            String party = command.getSuspend() + command.getLiftSuspension();
            RefusedException.unless(
                    suspended.getOrDefault(party, false) != command.hasSuspend(), CoreStatus.RECONFIGURATION_REFUSED);
            return () -> {
                journal.put(suspended, party, command.hasSuspend());
                return Reply.DONE;
            };
        }

        return command.hasAuthority() || command.hasReconfigure()
                ? () -> Reply.done(Codec.LONG.encode(chain.newest().number() + 1))
                : () -> Reply.DONE;
    }

    private static Stream<Proposal.Approval> ofOthers(Proposal proposal, ModelCall call) {
        return proposal.approvals().stream().filter(each -> !each.key().equals(call.key()));
    }

    private static Proposal with(Proposal proposal, Stream<Proposal.Approval> approvals) {
        return new Proposal(proposal.number(), proposal.configuration(), proposal.encoded(), approvals.toList());
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
