package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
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
import org.kingcobra.bft.Proposal;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.sim.internal.model.CoreModel;

/**
 * Predicts which party each key belongs to, and the fate of each proposal. It is told when a configuration begins, because the
 * workload {@code core} checks the endorsements that decide that.
 */
final class PartyModel {
    static final int OPEN_APPROVALS_MAX = 64;

    private static final int LISTED_PROPOSALS_MAX = 16;

    private enum Standing {
        PERMITTED,
        REVOKED,
        BANNED
    }

    private record Permit(String party, Standing standing, boolean isBound) {
        Permit ended(Standing how) {
            return new Permit(party, how, isBound);
        }
    }

    private record Executed(AuthorityCommandProto decision, Reply reply) {}

    private final ModelJournal journal;
    private final int keysPerPartyMax;
    private final Map<ClientId, Permit> permits = new TreeMap<>();
    private final Map<String, Boolean> suspended = new TreeMap<>();
    private final Map<Long, Proposal> proposals = new TreeMap<>();
    private final Map<Long, Executed> executed = new TreeMap<>();
    private final Map<String, Long> executedIds = new TreeMap<>();
    private final ModelJournal.Cell<Long> lastProposal;

    private ConfigurationChain chain;

    PartyModel(ModelJournal journal, GroupConfig group) {
        this.journal = journal;
        this.chain = group.chain();
        this.keysPerPartyMax = group.rules().clientsMax() / Authority.KEYS_MAX;
        this.lastProposal = journal.cell(0L);
    }

    void follow(ConfigurationChain ordered) {
        chain = ordered;
    }

    /** On a recovery: keep the permits, and forget the open proposals. */
    void recovered(ConfigurationChain first) {
        chain.newestFirst()
                .forEach(each -> each.parties().forEach((key, party) -> {
                    if (!first.newest().isAuthorityKey(key)) {
                        journal.put(permits, key, new Permit(party, Standing.BANNED, /* isBound= */ true));
                    }
                }));
        chain = first;
        List.copyOf(proposals.keySet()).forEach(number -> journal.remove(proposals, number));
    }

    Optional<ClientId> boundClientOf(String party) {
        return Maps.filterValues(
                        permits, permit -> permit.isBound() && permit.party().equals(party))
                .keySet()
                .stream()
                .findFirst();
    }

    int count() {
        return chain.newest().parties().size();
    }

    Requester requester(ClientId key) {
        Map<ClientId, String> parties = chain.newest().parties();
        Permit permit = permits.get(key);
        boolean isPermitted = permit != null
                && permit.standing() == Standing.PERMITTED
                && !hasOffice(key)
                && parties.containsValue(permit.party());
        return Requester.of(
                key, Optional.ofNullable(isPermitted ? requireNonNull(permit).party() : parties.get(key)));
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
        requireAuthority(call);
        List<Proposal> next = open(call.nowMicros()).stream()
                .filter(each -> each.number() > after)
                .limit(LISTED_PROPOSALS_MAX)
                .toList();
        return Reply.done(RecordCodec.of(Proposal.Listing.class).encode(new Proposal.Listing(next)));
    }

    /** The name of the party that has or had this key, or else the key. */
    Object accountOf(ClientId key) {
        return chain.newestFirst()
                .flatMap(each -> Stream.<Object>ofNullable(each.parties().get(key)))
                .findFirst()
                .or(() -> Optional.ofNullable(permits.get(key)).map(Permit::party))
                .orElse(key);
    }

    /** Whether a suspension stops this operation of an envelope. */
    boolean suspends(ClientId key, RequestedOperation operation, int index) {
        return suspended.getOrDefault(requester(key).party().orElse(""), false)
                && !(chain.newest().isAuthorityKey(key) && CoreModel.survivesSuspension(operation, index));
    }

    private void requireAuthority(ModelCall call) {
        RefusedException.unless(chain.newest().parties().containsKey(call.client()), CoreStatus.NOT_THE_AUTHORITY);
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
        Executed earlier = executed.get(executedIds.getOrDefault(command.getId(), command.getProposal()));
        if (earlier != null && earlier.decision().equals(decisionOf(command))) {
            return new Reply(
                    /* effective= */ false,
                    earlier.reply().status(),
                    earlier.reply().result());
        }
        RefusedException.unless(!executedIds.containsKey(command.getId()), CoreStatus.PROPOSAL_REFUSED);
        RefusedException.unless(
                command.getConfiguration() == chain.newest().number(), CoreStatus.CONFIGURATION_CHANGED);
        if (command.hasPermit()) {
            permit(
                    new ClientId(command.getPermit()),
                    call.party(),
                    !command.getConsent().isEmpty());
        } else if (command.hasRevoke() && isOf(new ClientId(command.getRevoke()), call.party())) {
            end(new ClientId(command.getRevoke()), Standing.REVOKED);
        } else if (command.hasRetract()) {
            open(call.nowMicros())
                    .forEach(each -> journal.put(proposals, each.number(), with(each, ofOthers(each, call))));
        } else {
            return approve(command, call, request);
        }
        return Reply.DONE;
    }

    private boolean isOf(ClientId key, String party) {
        Permit permit = permits.get(key);
        return permit != null && permit.party().equals(party) && permit.standing() != Standing.BANNED;
    }

    private void end(ClientId key, Standing how) {
        journal.put(permits, key, requireNonNull(permits.get(key)).ended(how));
    }

    private boolean hasOffice(ClientId key) {
        return chain.newestFirst().anyMatch(each -> each.isAuthorityKey(key) || each.replicaIdOf(key) >= 0);
    }

    /** Every consent that the workload draws is genuine. */
    private void permit(ClientId key, String party, boolean consents) {
        RefusedException.unless(!key.equals(ClientId.AUTHORITY) && !hasOffice(key), CoreStatus.RECONFIGURATION_REFUSED);
        Permit old = permits.get(key);
        boolean isUnused = old == null || (consents && !old.isBound() && old.standing() != Standing.BANNED);
        long used = permits.values().stream()
                .filter(each -> each.party().equals(party))
                .count();
        RefusedException.unless(
                isOf(key, party) || (isUnused && used < keysPerPartyMax), CoreStatus.RECONFIGURATION_REFUSED);
        journal.put(permits, key, new Permit(party, Standing.PERMITTED, consents || (old != null && old.isBound())));
    }

    /** A request joins another party's proposal only by its number or id. A change of the group joins any equal one. */
    private Reply approve(AuthorityCommandProto command, ModelCall call, Supplier<Reply> request) {
        ByteString encoded = command.toBuilder().clearProposal().build().toByteString();
        boolean hasId = !command.getId().isEmpty();
        Optional<Proposal> joined = open(call.nowMicros()).stream()
                .filter(each -> each.command()
                        .in(0)
                        .equals(AuthorityCommands.Command.decode(encoded).in(0)))
                .filter(each -> command.getProposal() == 0
                        ? !command.hasRequest() || hasId
                        : each.number() == command.getProposal())
                .findFirst();
        RefusedException.unless(joined.isPresent() || command.getProposal() == 0, CoreStatus.PROPOSAL_REFUSED);
        Supplier<Reply> effect = command.hasRequest() ? request : changeOf(command);
        Proposal before =
                joined.orElse(new Proposal(lastProposal.get() + 1, command.getConfiguration(), encoded, List.of()));
        Proposal after = with(
                before,
                Stream.concat(
                        ofOthers(before, call),
                        Stream.of(new Proposal.Approval(call.client(), instant(call.nowMicros())))));
        if (after.approvals().size() < chain.newest().authority().orElseThrow().threshold()
                || lacksOwner(command, after)) {
            long others = open(call.nowMicros()).stream()
                    .filter(each ->
                            each.number() != after.number() && each.approvers().contains(call.client()))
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

    /** A party must approve its own new replica, unless it also gets a new key. */
    private boolean lacksOwner(AuthorityCommandProto command, Proposal proposal) {
        Map<String, ClientId> keys = chain.newest().authority().orElseThrow().keysByParty();
        return Stream.concat(Stream.of(command.getReconfigure()), command.getReplicasList().stream())
                .filter(change -> !change.getKey().isEmpty())
                .flatMap(change -> Stream.ofNullable(keys.get(change.getParty())))
                .filter(key -> !command.hasAuthority()
                        || command.getAuthority().getKeysList().contains(key.key()))
                .anyMatch(key -> !proposal.approvers().contains(key));
    }

    private static AuthorityCommandProto decisionOf(AuthorityCommandProto command) {
        return command.toBuilder().clearProposal().clearConfiguration().build();
    }

    /** Refuses a ban that does not fit, or returns the effect of a change. */
    private Supplier<Reply> changeOf(AuthorityCommandProto command) {
        if (command.hasRevoke()) {
            ClientId key = new ClientId(command.getRevoke());
            RefusedException.unless(permits.containsKey(key), CoreStatus.RECONFIGURATION_REFUSED);
            return () -> {
                end(key, Standing.BANNED);
                return Reply.DONE;
            };
        }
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
        return proposal.approvals().stream().filter(each -> !each.key().equals(call.client()));
    }

    private static Proposal with(Proposal proposal, Stream<Proposal.Approval> approvals) {
        return new Proposal(proposal.number(), proposal.configuration(), proposal.encoded(), approvals.toList());
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
