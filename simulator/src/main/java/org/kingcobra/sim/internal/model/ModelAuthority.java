package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.model.ClientId;

/** The model of the authority's approvals, and of its client policy and suspensions (docs/internals/reconfiguration.md). */
final class ModelAuthority {
    private static final int OPEN_PER_KEY_MAX = 64;
    private static final long LIFETIME_MICROS = TimeUnit.DAYS.toMicros(7);

    private record Approval(long proposal, ClientId key, AuthorityCommandProto command, long atMicros) {}

    private final ModelMembers members;
    private final List<Approval> open = new ArrayList<>();
    private ClientPolicyProto policy;

    private final Set<String> suspended = new TreeSet<>();

    private long lastProposal;

    private record Executed(AuthorityCommandProto decision, ByteString result) {}

    private final Map<Long, Executed> executed = new TreeMap<>();

    ModelAuthority(ModelMembers members, boolean listsClients) {
        this.members = members;
        this.policy = ClientPolicyProto.newBuilder()
                .setRestricted(listsClients || !members.newest().parties().isEmpty())
                .build();
    }

    private boolean holdsAuthority(ClientId key) {
        return members.newest()
                .authority()
                .filter(held -> held.keys().contains(key))
                .isPresent();
    }

    String partyOf(ClientId key) {
        return members.permits.partyOfSigner(key).orElse("");
    }

    boolean serves(ClientId key) {
        return holdsAuthority(key)
                || members.isMember(key)
                || (members.permits.admits(key, policy.getRestricted()) && !isSuspended(key));
    }

    /** The result of the executed proposal that a late approval names. */
    Optional<ByteString> outcome(ClientId sender, AuthorityCommandProto sent) {
        return Optional.ofNullable(executed.get(sent.getProposal()))
                .filter(first -> holdsAuthority(sender))
                .filter(first -> sent.getCommandCase() == AuthorityCommandProto.CommandCase.COMMAND_NOT_SET
                        || first.decision().equals(decisionOf(sent)))
                .map(Executed::result);
    }

    private static AuthorityCommandProto decisionOf(AuthorityCommandProto sent) {
        return sent.toBuilder().clearProposal().clearConfiguration().build();
    }

    /**
     * Counts an approval, and returns the command's result if it was the last one. A request outlasts a configuration, and
     * joins a proposal only by number. No key approves two proposals of one command.
     *
     * @param check refuses the command, or returns its effect. The effect of a request may still refuse it
     */
    Optional<ByteString> approve(
            CoreModel.Step step, AuthorityCommandProto sent, Supplier<Supplier<ByteString>> check) {
        ClientId key = step.sender();
        AuthorityCommandProto command = sent.hasRequest()
                ? decisionOf(sent)
                : sent.toBuilder().clearProposal().build();
        long number = members.newest().number();
        require(holdsAuthority(key), CoreRefusal.APPROVAL_WITHOUT_AUTHORITY);
        require(sent.getConfiguration() == number, CoreRefusal.APPROVAL_FOR_ANOTHER_CONFIGURATION);
        open.removeIf(each -> step.nowMicros() - each.atMicros >= LIFETIME_MICROS
                || (each.command.hasRequest() ? !holdsAuthority(each.key) : each.command.getConfiguration() != number));
        if (command.hasRetract()) {
            open.removeIf(each -> each.key.equals(key));
            return Optional.of(ByteString.EMPTY);
        }
        long proposal = open.stream()
                .filter(each -> each.command.equals(command))
                .mapToLong(Approval::proposal)
                .filter(each -> !command.hasRequest() || each == sent.getProposal())
                .findFirst()
                .orElse(0);
        require(sent.getProposal() == 0 || sent.getProposal() == proposal, CoreRefusal.APPROVAL_OF_ANOTHER_PROPOSAL);
        require(
                open.stream()
                        .noneMatch(each ->
                                each.key.equals(key) && each.command.equals(command) && each.proposal != proposal),
                CoreRefusal.APPROVAL_OF_ANOTHER_PROPOSAL);
        Supplier<ByteString> effect = check.get();
        long others = open.stream()
                .filter(each -> !each.key.equals(key) && each.proposal == proposal)
                .count();
        if (others + 1 >= members.newest().authority().orElseThrow().threshold() && hasOwnersApprovals(key, command)) {
            ByteString result = effect.get();
            open.removeIf(each -> command.hasRequest() ? each.proposal == proposal : !each.command.hasRequest());
            if (command.hasErase()) {
                executed.clear();
            }
            if (proposal != 0) {
                executed.put(proposal, new Executed(decisionOf(sent), result));
            }
            return Optional.of(result);
        }
        long own = open.stream()
                .filter(each -> each.key.equals(key) && each.proposal != proposal)
                .count();
        require(own < OPEN_PER_KEY_MAX, CoreRefusal.TOO_MANY_OPEN_APPROVALS);
        open.removeIf(each -> each.key.equals(key) && each.proposal == proposal);
        open.add(new Approval(proposal == 0 ? ++lastProposal : proposal, key, command, step.nowMicros()));
        return Optional.empty();
    }

    /** A party must approve a new replica or key in its name, unless the command declares its key lost. */
    private boolean hasOwnersApprovals(ClientId sender, AuthorityCommandProto command) {
        Set<String> missing = members.partiesWithAnotherKeyIn(command.getAuthority());
        missing.remove(command.getLostKeyOf());
        if (command.getReconfigure().getKind().name().startsWith("ADD")) {
            missing.add(command.getReconfigure().getParty());
        }
        missing.remove("");
        missing.remove(partyOf(sender));
        open.stream().filter(each -> each.command.equals(command)).forEach(each -> missing.remove(partyOf(each.key)));
        return missing.isEmpty();
    }

    Runnable serve(ClientPolicyProto wanted) {
        return () -> policy = wanted;
    }

    /** Whether the key is a replica, a client or an own key of a suspended party. */
    boolean isSuspended(ClientId key) {
        if (suspended.isEmpty() || members.newest().parties().isEmpty()) {
            return false;
        }
        return suspended.contains(
                members.isMember(key)
                        ? members.newest()
                                .holder(members.newest().replicaIdOf(key))
                                .orElseThrow()
                                .party()
                        : members.permits.ownerOf(key).orElse(""));
    }

    Runnable setSuspended(String party, boolean suspends) {
        require(members.allParties().containsValue(party), CoreRefusal.SUSPENSION_OF_NO_PARTY);
        require(suspends != suspended.contains(party), CoreRefusal.SUSPENSION_UNCHANGED);
        return suspends ? () -> suspended.add(party) : () -> suspended.remove(party);
    }

    boolean isRestricted() {
        return policy.getRestricted();
    }
}
