package org.kingcobra.sim.internal.model;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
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

/** The model of the authority's approvals, and of the clients that it permits (docs/explanation/reconfiguration.md). */
final class ModelAuthority {
    private static final int OPEN_PER_KEY_MAX = 64;
    private static final long LIFETIME_MICROS = TimeUnit.DAYS.toMicros(7);

    private record Approval(long proposal, ClientId key, AuthorityCommandProto command, long atMicros) {}

    private final ModelMembers members;
    private final List<Approval> open = new ArrayList<>();
    private final Set<ClientId> listed = new TreeSet<>();
    private ClientPolicyProto policy;

    private final Map<ClientId, String> owners = new TreeMap<>();
    private final Set<ClientId> revoked = new TreeSet<>();
    private final int keysPerPartyMax;
    private final List<String> admissions = new ArrayList<>();

    private record Issue(ClientId issuer, long batch) {}

    private final Map<ClientId, Issue> issues = new TreeMap<>();
    private final Set<ClientId> dropped = new TreeSet<>();
    private final Set<String> suspended = new TreeSet<>();

    /** The party that has permitted each key last. A ban does not change it. */
    private final Map<ClientId, String> payers = new TreeMap<>();

    private long lastProposal;

    private record Executed(AuthorityCommandProto decision, ByteString result) {}

    private final Map<Long, Executed> executed = new TreeMap<>();

    ModelAuthority(ModelMembers members, int keysPerPartyMax) {
        this.keysPerPartyMax = keysPerPartyMax;
        this.members = members;
        this.policy = ClientPolicyProto.newBuilder()
                .setRestricted(!members.newest().parties().isEmpty())
                .build();
    }

    private boolean holdsAuthority(ClientId key) {
        return members.newest()
                .authority()
                .filter(held -> held.keys().contains(key))
                .isPresent();
    }

    String partyOf(ClientId key) {
        Map<ClientId, String> parties = members.newest().parties();
        boolean isClient = parties.containsValue(owners.get(key))
                && !revoked.contains(key)
                && !members.isMember(key)
                && !members.wasOfAParty(key);
        return (isClient ? owners : parties).getOrDefault(key, "");
    }

    /** The clients whose permits a command would take back. */
    List<ClientId> droppedBy(ClientId sender, AuthorityCommandProto command) {
        return owners.keySet().stream()
                .filter(key -> command.hasDropPermitsSince() && partyOf(sender).equals(owners.get(key)))
                .filter(key -> !dropped.contains(key)
                        && !holdsAuthority(requireNonNull(issues.get(key)).issuer())
                        && requireNonNull(issues.get(key)).batch() >= command.getDropPermitsSince())
                .toList();
    }

    /** Returns whether the command is a party's edit of its own clients, which needs no approval. */
    private boolean editsOwn(ClientId sender, AuthorityCommandProto command, long sequence) {
        String party = members.newest().parties().get(sender);
        if (party != null && command.hasDropPermitsSince()) {
            for (ClientId key : droppedBy(sender, command)) {
                revoked.add(key);
                dropped.add(key);
                admissions.remove(party);
            }
            return true;
        }
        if (party == null || clientOf(command).size() != ClientId.BYTES) {
            return false;
        }
        ClientId client = new ClientId(clientOf(command));
        require(
                !command.hasPermit()
                        || (owners.getOrDefault(client, party).equals(party)
                                && !listed.contains(client)
                                && !client.isKeyless()
                                && !members.wasReplica(client)
                                && !members.wasOfTheAuthority(client)),
                CoreRefusal.PERMIT_OF_ANOTHERS_KEY);
        if (command.hasPermit() && (!party.equals(owners.get(client)) || dropped.contains(client))) {
            require(Collections.frequency(admissions, party) < keysPerPartyMax, CoreRefusal.PERMIT_BEYOND_THE_QUOTA);
            owners.put(client, party);
            payers.put(client, party);
            admissions.add(party);
        }
        if (!party.equals(owners.get(client))) {
            return false;
        }
        if (command.hasPermit()) {
            revoked.remove(client);
            dropped.remove(client);
            issues.put(client, new Issue(sender, sequence));
        } else {
            revoked.add(client);
        }
        return true;
    }

    boolean serves(ClientId key) {
        if (isSuspended(key)) {
            return holdsAuthority(key) || listed.contains(key) || members.isMember(key);
        }
        return !policy.getRestricted()
                || listed.contains(key)
                || !partyOf(key).isEmpty()
                || holdsAuthority(key)
                || members.isMember(key);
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
     * Counts an approval, and returns whether it was the last that the command needed.
     *
     * @param check refuses the command, or returns its effect
     */
    boolean approve(CoreModel.Step step, AuthorityCommandProto sent, ByteString result, Supplier<Runnable> check) {
        ClientId key = step.sender();
        AuthorityCommandProto command = sent.toBuilder().clearProposal().build();
        long number = members.newest().number();
        require(holdsAuthority(key), CoreRefusal.APPROVAL_WITHOUT_AUTHORITY);
        require(command.getConfiguration() == number, CoreRefusal.APPROVAL_FOR_ANOTHER_CONFIGURATION);
        if (editsOwn(key, command, step.sequence())) {
            return true;
        }
        open.removeIf(each ->
                each.command.getConfiguration() != number || step.nowMicros() - each.atMicros >= LIFETIME_MICROS);
        if (command.hasRetract()) {
            open.removeIf(each -> each.key.equals(key));
            return true;
        }
        long proposal = open.stream()
                .filter(each -> each.command.equals(command))
                .mapToLong(Approval::proposal)
                .findFirst()
                .orElse(0);
        require(sent.getProposal() == 0 || sent.getProposal() == proposal, CoreRefusal.APPROVAL_OF_ANOTHER_PROPOSAL);
        Runnable effect = check.get();
        long others = open.stream()
                .filter(each -> !each.key.equals(key) && each.command.equals(command))
                .count();
        if (others + 1 >= members.newest().authority().orElseThrow().threshold() && hasOwnersApprovals(key, command)) {
            effect.run();
            open.clear();
            if (command.hasErase()) {
                executed.clear();
            }
            if (proposal != 0) {
                executed.put(proposal, new Executed(decisionOf(sent), result));
            }
            return true;
        }
        long own = open.stream()
                .filter(each -> each.key.equals(key) && !each.command.equals(command))
                .count();
        require(own < OPEN_PER_KEY_MAX, CoreRefusal.TOO_MANY_OPEN_APPROVALS);
        open.removeIf(each -> each.key.equals(key) && each.command.equals(command));
        open.add(new Approval(proposal == 0 ? ++lastProposal : proposal, key, command, step.nowMicros()));
        return false;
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

    /** The client that a command puts on the list or takes off it; empty for other commands. */
    private static ByteString clientOf(AuthorityCommandProto command) {
        return command.getPermit().concat(command.getRevoke());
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
                        : members.allParties().getOrDefault(key, payers.getOrDefault(key, "")));
    }

    Runnable setSuspended(String party, boolean suspends) {
        require(members.allParties().containsValue(party), CoreRefusal.SUSPENSION_OF_NO_PARTY);
        require(suspends != suspended.contains(party), CoreRefusal.SUSPENSION_UNCHANGED);
        return suspends ? () -> suspended.add(party) : () -> suspended.remove(party);
    }

    Runnable permit(ByteString key) {
        require(key.size() == ClientId.BYTES, CoreRefusal.PERMIT_WITHOUT_A_KEY);
        return () -> listed.add(new ClientId(key));
    }

    Runnable revoke(ByteString key) {
        require(key.size() == ClientId.BYTES, CoreRefusal.PERMIT_WITHOUT_A_KEY);
        if (owners.containsKey(new ClientId(key))) {
            return () -> {
                if (dropped.remove(new ClientId(key))) {
                    admissions.add(requireNonNull(owners.get(new ClientId(key))));
                }
                owners.put(new ClientId(key), "");
                listed.remove(new ClientId(key));
            };
        }
        require(listed.contains(new ClientId(key)), CoreRefusal.REVOKED_CLIENT_IS_NOT_LISTED);
        return () -> listed.remove(new ClientId(key));
    }
}
