package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;

import com.google.common.collect.Maps;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;

/** A party proposes changes that each have one flaw. The group must refuse them at once, so that no other party can approve one. */
final class FlawedProposalChecks {
    private final GroupDriver group;
    private final PartyTraffic business;
    private final String party;
    private final String rival;
    private final Map<String, AuthorityCommands.Command> flawed = new LinkedHashMap<>();

    FlawedProposalChecks(GroupDriver group, PartyTraffic business) {
        this.group = group;
        this.business = business;
        List<String> parties = new ProposalDriver(group, business).parties();
        party = parties.get(0);
        rival = parties.get(1);
    }

    void proposeAll() {
        addFlawedReplicas();
        addFlawedParties();
        Iterator<Reply> replies = group.callAll(
                        business.keyOf(party),
                        flawed.values().stream().map(business::ofAuthority).toList())
                .iterator();
        for (String flaw : flawed.keySet()) {
            Reply reply = replies.next();
            InvariantViolationException.unless(
                    reply.is(CoreStatus.RECONFIGURATION_REFUSED), CORE_RULES, "a change that %s gets %s", flaw, reply);
        }
    }

    private void addFlawedReplicas() {
        int free = group.freeReplicaId();
        int ofRival = group.voterOf(rival).replicaId;
        ClientId key = newKey();
        Authority rotated = with(party, newKey());
        flawed.put(
                "moves a rival's replica in its own name",
                AuthorityCommands.move(ofRival, "a:1").runBy(party));
        flawed.put(
                "adds a second voter", AuthorityCommands.add(free, key, "a:1").runBy(party));
        flawed.put("adds a voter of no party", AuthorityCommands.add(free, key, "a:1"));
        flawed.put(
                "takes a rival's vote",
                AuthorityCommands.addSuccessor(free, ofRival, key, "a:1").runBy(party));
        flawed.put(
                "takes the vote of no voter",
                AuthorityCommands.addSuccessor(free, free + 1, key, "a:1").runBy(party));
        flawed.put("adds a replica of an unknown party", standby(free, key).runBy("unknown"));
        flawed.put(
                "hides the move of a rival's replica",
                business.changeTo(rotated, AuthorityCommands.move(ofRival, "a:1")));
        flawed.put(
                "hides a standby of a rival",
                business.changeTo(rotated, standby(free, key).runBy(rival)));
        flawed.put(
                "names the wrong party",
                business.changeTo(
                        rotated,
                        AuthorityCommands.move(group.voterOf(party).replicaId, "a:1")
                                .runBy(rival)));
        flawed.put(
                "changes one replica twice", business.changeTo(rotated, standby(free, key), standby(free, newKey())));
        flawed.put(
                "gives two replicas one key", business.changeTo(rotated, standby(free, key), standby(free + 1, key)));
        flawed.put("gives a party and its replica one key", business.changeTo(with(party, key), standby(free, key)));
        flawed.put(
                "takes a rival's key for a replica",
                standby(free, business.keyOf(rival).id()));
        group.oracle.parties.permits.of(rival).stream()
                .map(Permit::key)
                .findFirst()
                .ifPresent(client -> {
                    flawed.put("takes a client's key for a replica", standby(free, client));
                    flawed.put("has a client's key on its card", business.changeTo(rotated, standby(free, client)));
                    flawed.put("takes the key of a rival's client", business.changeTo(with(party, client)));
                });
    }

    private void addFlawedParties() {
        Authority rotated = with(party, newKey());
        flawed.put("does not name the present parties", AuthorityCommands.transferTo(rotated));
        flawed.put(
                "names other present parties",
                AuthorityCommands.changeParties(with(rival, newKey()), rotated, List.of()));
        flawed.put(
                "governs with a replica's key",
                business.changeTo(with(party, group.voterOf(party).key.id())));
        flawed.put("declares a key lost that stays", business.changeTo(rotated).replacingLostKeyOf(rival));
        flawed.put("governs as the group itself", business.changeTo(with(party, ClientId.AUTHORITY)));
        flawed.put("expels a party without its replica", business.changeTo(without(rival)));
        flawed.put(
                "removes two voters",
                business.changeTo(without(party, rival), removalsOf(/* mayLowerF= */ true, party, rival)));
        if (business.partyKeys.size() % 3 == 1) {
            flawed.put(
                    "lowers f without a word",
                    business.changeTo(without(rival), removalsOf(/* mayLowerF= */ false, rival)));
        }
    }

    private ClientId newKey() {
        return group.keys.identity("unused").id();
    }

    private AuthorityCommands.Command standby(int replicaId, ClientId key) {
        return AuthorityCommands.addStandby(replicaId, key, "standby:" + replicaId)
                .runBy(party);
    }

    private AuthorityCommands.Command[] removalsOf(boolean mayLowerF, String... parties) {
        return group.machines.stream()
                .filter(machine -> List.of(parties).contains(machine.party))
                .map(machine -> AuthorityCommands.remove(machine.replicaId, mayLowerF))
                .toArray(AuthorityCommands.Command[]::new);
    }

    private Authority with(String changed, ClientId key) {
        return authority(keys -> keys.put(changed, key));
    }

    private Authority without(String... parties) {
        return authority(keys -> Stream.of(parties).forEach(keys::remove));
    }

    private Authority authority(Consumer<Map<String, ClientId>> change) {
        Map<String, ClientId> keys = new TreeMap<>(Maps.transformValues(business.partyKeys, Identity::id));
        change.accept(keys);
        return Authority.ofParties(keys, new GroupSize(keys.size()).quorum());
    }
}
