package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.ONE_VOTE;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * Rotates keys, and admits and expels parties, with the commands that {@code GroupAuthority} computes from cards. Each
 * change must complete, and each call during it must be answered ({@code liveness}), although the hostile parties fall
 * silent at some step.
 */
final class PartyChanges {
    /** The fate of a party's old replica. Unless it runs, it counts as one of the f faults. */
    enum OldReplica {
        RUNS,
        LOST,
        STOLEN
    }

    private final GroupDriver group;
    private final PartyTraffic business;
    private final ProposalDriver proposalDriver;

    PartyChanges(GroupDriver group, PartyTraffic business) {
        this.group = group;
        this.business = business;
        this.proposalDriver = new ProposalDriver(group, business);
    }

    /**
     * An honest party rotates the keys of its replicas, and mostly its own key too. Returns whether a hostile party has fallen silent before the end.
     *
     * @param step the number of batches after which the hostile parties are silent
     */
    boolean rotate(String party, OldReplica fate, int step) {
        ScriptedReplica old = group.voterOf(party);
        int faults = group.configuration().size().f() - (fate == OldReplica.RUNS ? 0 : 1);
        group.silence(group.forger.parties.stream().limit(faults).toList(), step);
        if (fate != OldReplica.RUNS) {
            old.crash();
        }
        PartyCard card =
                fate != OldReplica.RUNS && group.random.below(2) == 0 ? replaceLostKey(party) : approveRotation(party);
        awaitVote(card.replicaKey(), () -> {
            if (fate == OldReplica.STOLEN) {
                rejoinAs(old);
            }
        });
        boolean wasSilent = group.forger.parties.stream().anyMatch(group::isSilent);
        finish();
        requireReplicasOf(card);
        return wasSilent;
    }

    /** The first half of a rotation: the parties approve the new card, but its replicas do not run yet. */
    void beginRotation(String party) {
        approveRotation(party);
        finish();
    }

    private PartyCard approveRotation(String party) {
        Identity key = group.random.below(4) == 0 ? business.keyOf(party) : group.keys.identity("party");
        PartyCard card = group.cards.sign(party, key, group.agreedTime());
        changeParties(
                authority -> authority.renew(party, card), proposalDriver.parties(), keys -> keys.put(party, key));
        return card;
    }

    /** The party's own key is gone together with its replica, so it approves nothing. */
    private PartyCard replaceLostKey(String party) {
        Identity key = group.keys.identity("party");
        PartyCard card = group.cards.sign(party, key, group.agreedTime());
        changeParties(
                authority -> authority.replaceLostKey(party, card),
                proposalDriver.partiesBesides(party),
                keys -> keys.put(party, key));
        return card;
    }

    /**
     * A hostile party announces its own rotation, with a card in a rival's name. The shipped facade must sign nothing. If the other
     * parties approve nevertheless, the rival must keep its key, also when the hostile party then declares that key lost.
     */
    void offerSwappedCard(String hostile, String rival) {
        PartyCard card = group.cards.sign(rival, group.keys.identity("party"), group.agreedTime());
        Proposal planned = proposalDriver.propose(hostile, authority -> authority.renew(rival, card));
        requireUnsigned(authority -> authority.renew(hostile, card));
        requireUnsigned(authority -> authority.replaceLostKey(hostile, card));
        requireUnsigned(authority -> authority.admit("newcomer", card, OptionalInt.empty()));
        requireUnsigned(authority -> authority.approve(planned));

        Reply last = proposalDriver.tryToDecide(planned.command(), proposalDriver.partiesBesides(rival));
        InvariantViolationException.unless(
                last.is(CoreStatus.APPROVAL_RECORDED),
                ONE_VOTE,
                "a rotation without the approval of %s gets %s",
                rival,
                last);
        Proposal lost = proposalDriver.propose(hostile, authority -> authority.replaceLostKey(rival, card));
        InvariantViolationException.unless(
                lost.approvals().size() == 1, ONE_VOTE, "the approvals of a planned rotation count for a lost key");
    }

    private void requireUnsigned(Consumer<GroupAuthority> approval) {
        try {
            approval.accept(proposalDriver.authority().reviewedBy(command -> {
                throw new InvariantViolationException(
                        ONE_VOTE, "a swapped card makes an honest party sign: " + command);
            }));
        } catch (IllegalArgumentException refused) {
            return;
        }
        throw new InvariantViolationException(ONE_VOTE, "a swapped card is not refused");
    }

    /** A thief tries to keep the membership busy with new incarnations. */
    private void rejoinAs(ScriptedReplica stolen) {
        ByteString nonce = Digest.hasher().add(group.random.nextLong()).digest().bytes();
        group.cluster.submit(List.of(
                group.sign(stolen.key, List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.rejoin(nonce))))));
    }

    void admit(String party, int step) {
        group.silence(
                group.forger.parties.stream()
                        .filter(each -> business.partyKeys.containsKey(each))
                        .toList(),
                step);
        Identity key = group.keys.identity("party");
        PartyCard card = group.cards.sign(party, key, group.agreedTime());
        changeParties(
                authority -> authority.admit(party, card, OptionalInt.empty()),
                proposalDriver.parties(),
                keys -> keys.put(party, key));
        awaitVote(card.replicaKey(), () -> {});
        finish();
        requireReplicasOf(card);
        business.permitClients(group, key);
    }

    /** The party does not help with its own expulsion. */
    void expel(String party, int step) {
        group.silence(List.of(party), step);
        boolean lowersF = new GroupSize(business.partyKeys.size() - 1).f()
                < group.configuration().size().f();
        changeParties(
                authority -> authority.expel(party, OptionalInt.empty(), lowersF),
                proposalDriver.parties(),
                keys -> keys.remove(party));
        finish();
        InvariantViolationException.unless(
                replicasOf(party).isEmpty(), ONE_VOTE, "%s keeps a replica after its expulsion", party);
    }

    /** The other parties approve a further replica without a thought. The group may refuse it, or let it take its party's vote. */
    void seekSecondVote(String party) {
        ClientId key = group.cards.newReplicaKey(party).id();
        String address = group.cards.newAddress().toString();
        AuthorityCommands.Command add = group.random.below(2) == 0
                ? AuthorityCommands.add(group.freeReplicaId(), key, address)
                : AuthorityCommands.addSuccessor(
                        group.freeReplicaId(), group.random.pick(group.voters()).replicaId, key, address);
        if (proposalDriver
                .tryToDecide(add.runBy(group.random.below(4) == 0 ? "" : party), proposalDriver.parties())
                .isDone()) {
            awaitVote(key, () -> {});
            finish();
        }
    }

    void addStandby(String party) {
        ClientId key = group.cards.newReplicaKey(party).id();
        proposalDriver.decide(authority -> authority
                .runBy(party)
                .addStandby(group.freeReplicaId(), key, group.cards.newAddress().toString()));
        start(key);
        finish();
    }

    /** The party's voter signs a false answer. A standby of that party must replace it, and no other may. */
    void convict(String party) {
        ScriptedReplica old = group.voterOf(party);
        // Planned faults may have used up the f replacements that need no approval.
        long replaced = group.oracle.reference().state().faultRecord().convictions().stream()
                .filter(each -> each.replacedBy().isPresent())
                .count();
        boolean isReplaceable = replicasOf(party).size() > 1
                && replaced < group.configuration().size().f();
        group.call(business.operator(group), new Summarize());
        BatchOutcome batch = group.oracle.outcomes().descendingMap().values().stream()
                .map(ConsortiumOracle.Outcome::execution)
                .filter(each -> !each.leaves().isEmpty())
                .findFirst()
                .orElseThrow();
        ByteString accusation = CoreRequests.accuseOfReply(
                old.sign(group.forger.withFalseAnswer(batch, 0), 0), Limits.ACCUSATION_BYTES_MAX);
        group.call(business.operator(group), new RequestedOperation(CoreRequests.TAG, accusation));
        group.pass(TimeUnit.SECONDS.toMicros(1));
        group.await(
                "a standby to take over",
                () -> !isReplaceable || !group.voters().contains(old),
                () -> group.advanceClocks(1));
        finish();
    }

    private void changeParties(
            Consumer<GroupAuthority> change, List<String> approvers, Consumer<Map<String, Identity>> effect) {
        long number = group.configuration().number() + 1;
        proposalDriver.decide(change, approvers);
        if (group.oracle.isPredicting()) {
            business.round(group);
        }
        group.await(
                "configuration " + number,
                () -> group.oracle.reference().state().configuration().number() >= number,
                () -> {});
        SortedMap<String, Identity> next = new TreeMap<>(business.partyKeys);
        effect.accept(next);
        business.follow(next);
        Authority actual = group.configuration().authority().orElseThrow();
        InvariantViolationException.unless(
                actual.keysByParty().equals(Maps.transformValues(next, Identity::id))
                        && actual.threshold() == new GroupSize(next.size()).quorum(),
                CORE_RULES,
                "the authority has passed to %s",
                actual);
    }

    private ScriptedReplica start(ClientId key) {
        group.await(
                "a new member",
                () -> group.oracle.reference().state().configuration().replicaIdOf(key) >= 0,
                () -> {});
        for (ScriptedReplica added : group.addMachines(group.config().chain())) {
            added.start();
        }
        return group.machine(group.configuration().replicaIdOf(key)).orElseThrow();
    }

    /** Starts a new replica. A client keeps calling until that replica votes, and once more afterwards. */
    private void awaitVote(ClientId key, Runnable meanwhile) {
        boolean isBudgetFree = group.machines.stream().allMatch(ScriptedReplica::isRunning);
        ScriptedReplica successor = start(key);
        if (isBudgetFree) {
            group.beginFaults();
        }
        group.await(
                "the new replica of " + successor.party + " to vote",
                () -> successor.isVoting()
                        && group.oracle.reference().state().configuration().votes(successor.replicaId),
                () -> {
                    meanwhile.run();
                    group.call(business.operator(group), new Summarize());
                });
        group.call(business.operator(group), new Summarize());
    }

    /** The silent parties return. Once the members are at rest, the former replicas are switched off. */
    private void finish() {
        group.awaitRest();
        group.receipts.check(group.config().chain());
        InvariantViolationException.unless(
                group.voters().size() == business.partyKeys.size(),
                ONE_VOTE,
                "a party has no vote among %s",
                group.voters());
    }

    private Set<ClientId> replicasOf(String party) {
        return group.configuration().members().values().stream()
                .map(Configuration.Member::key)
                .filter(key -> group.cards.holderOf(key).party().equals(party))
                .collect(ImmutableSet.toImmutableSet());
    }

    private void requireReplicasOf(PartyCard card) {
        Set<ClientId> expected = new TreeSet<>(List.of(card.replicaKey()));
        card.standby().ifPresent(standby -> expected.add(standby.key()));
        InvariantViolationException.unless(
                replicasOf(card.party()).equals(expected),
                CORE_RULES,
                "%s has other replicas than its card",
                card.party());
    }
}
