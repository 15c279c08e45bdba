package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.EXACTLY_ONCE;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;

/**
 * Checks {@code exactly-once} for governed commands: the parties agree on equal payments, and each runs once, whoever
 * approves late or approves all that is open.
 */
final class DecisionChecks {
    private static final AuthorityCommands.Command PAY =
            AuthorityCommands.request(NamedRequest.payloadOf(new PersonalDataService.PayBonus()));

    private final PartyTraffic business;

    /** The approval of each payment that the parties have agreed on. */
    private final List<AuthorityCommands.Command> agreed = new ArrayList<>();

    DecisionChecks(PartyTraffic business) {
        this.business = business;
    }

    /** The parties name two payments, each by its number or by an id. Equal commands that name nothing are no agreement. */
    void pay(GroupDriver group) {
        ProposalDriver proposalDriver = new ProposalDriver(group, business);
        for (int payments = 2; payments > 0; payments--) {
            AuthorityCommands.Command command = group.random.below(2) == 0 ? nextById() : PAY;
            long number = ProposalDriver.proposalOf(
                    proposalDriver.send(proposalDriver.parties().get(0), command));
            agree(group, command.id().isEmpty() ? command.approving(number) : command);
            // The model knows the answers to the bare number, and to another command under that number or id.
            proposalDriver.send(
                    proposalDriver.parties().get(0),
                    AuthorityCommands.Command.decode(ByteString.EMPTY).approving(number));
            proposalDriver.send(
                    proposalDriver.parties().get(0),
                    AuthorityCommands.resume().withId(command.id()).approving(number));
        }
        sendByAllHonest(group, PAY);
        checkPayments(group);
        fillShare(group);
    }

    private AuthorityCommands.Command nextById() {
        return PAY.withId("bonus-" + agreed.size());
    }

    /** A payment gets all approvals but the last. Another command tries to occupy its id. */
    void open(GroupDriver group) {
        ProposalDriver proposalDriver = new ProposalDriver(group, business);
        List<String> parties = proposalDriver.parties();
        proposalDriver.send(
                parties.get(0),
                AuthorityCommands.request(NamedRequest.payloadOf(new PersonalDataService.Strike("nobody")))
                        .withId(nextById().id()));
        proposalDriver.tryToDecide(
                nextById(), parties.subList(1, group.configuration().size().quorum()));
        checkPayments(group);
    }

    /** All honest parties approve the open payment again, because a recovery may have dropped its approvals. */
    void close(GroupDriver group) {
        agree(group, nextById());
    }

    private void agree(GroupDriver group, AuthorityCommands.Command approval) {
        agreed.add(approval);
        Reply last = sendByAllHonest(group, approval);
        checkPayments(group);
        InvariantViolationException.unless(
                last.isDone()
                        && NamedRequest.answer(new PersonalDataService.PayBonus(), last)
                                        .orThrow()
                                == agreed.size(),
                EXACTLY_ONCE,
                "a late approval gets %s instead of the outcome",
                last);
    }

    private Reply sendByAllHonest(GroupDriver group, AuthorityCommands.Command approval) {
        ProposalDriver proposalDriver = new ProposalDriver(group, business);
        Reply last = Reply.DONE;
        for (String party : business.honestParties(group)) {
            last = proposalDriver.send(party, approval);
            approveAllOpen(proposalDriver);
        }
        return last;
    }

    /** One party tries invalid ids, opens too many proposals, repeats one, and takes them back. The model knows each answer. */
    private void fillShare(GroupDriver group) {
        List<AuthorityCommands.Command> commands = new ArrayList<>();
        String longest = "x".repeat(PartyModel.ID_CHARACTERS_MAX);
        Stream.of(longest, longest + "x", "two words").map(PAY::withId).forEach(commands::add);
        IntStream.rangeClosed(0, PartyModel.OPEN_APPROVALS_MAX)
                .forEach(number -> commands.add(PAY.withId("junk-" + number)));
        commands.add(commands.get(0));
        Identity key = business.operator(group);
        group.order(List.of(group.sign(key, Lists.transform(commands, business::ofAuthority))));
        group.call(key, new RequestedOperation(AuthorityCommands.TAG, AuthorityCommands.proposalsAfter(0)));
        group.call(key, business.ofAuthority(AuthorityCommands.retract()));
    }

    private void approveAllOpen(ProposalDriver proposalDriver) {
        GroupDriver group = proposalDriver.group();
        for (Proposal open :
                group.oracle.parties.open(group.oracle.reference().state().agreedTimeMicros())) {
            group.forger.parties.stream()
                    .filter(party -> business.partyKeys.containsKey(party)
                            && open.command().request().equals(PAY.request())
                            && !open.approvers().contains(business.keyOf(party).id()))
                    .forEach(party -> proposalDriver.send(party, open.command().approving(open.number())));
        }
    }

    /** All parties repeat all approvals, after whatever erasures, rotations and recoveries the run has had. */
    void check(GroupDriver group) {
        if (!agreed.isEmpty()) {
            group.order(business.partyKeys.values().stream()
                    .map(key -> group.sign(key, Lists.transform(agreed, business::ofAuthority)))
                    .toList());
            checkPayments(group);
        }
    }

    private void checkPayments(GroupDriver group) {
        long paid = group.call(business.operator(group), new PersonalDataService.ShowBonuses())
                .payments();
        InvariantViolationException.unless(
                paid == agreed.size(),
                EXACTLY_ONCE,
                "the parties have agreed on %s payments, and the group has made %s",
                agreed.size(),
                paid);
    }
}
