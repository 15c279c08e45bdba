package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.LIVENESS;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Governance;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UntypedClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;

/** The parties make a decision: one proposes, and the others approve that proposal in turn. A silent party approves nothing. */
record ProposalDriver(GroupDriver group, PartyTraffic business) {
    /** The shipped facade, with the key of an honest party. */
    GroupAuthority authority() {
        return authorityOf(business.honestParties(group).get(0));
    }

    GroupAuthority authorityOf(String party) {
        return new GroupAuthority(new BlockingClient(group, business.keyOf(party)));
    }

    /** The parties in a random order. */
    List<String> parties() {
        List<String> parties = new ArrayList<>();
        business.partyKeys.keySet().forEach(party -> parties.add(group.random.below(parties.size() + 1), party));
        return parties;
    }

    Reply send(String party, AuthorityCommands.Command command) {
        return group.call(business.keyOf(party), business.ofAuthority(command));
    }

    /** The other parties in a random order. */
    List<String> partiesBesides(String absent) {
        return parties().stream().filter(party -> !party.equals(absent)).toList();
    }

    /** Decides the command that the shipped facade computes. */
    void decide(Consumer<GroupAuthority> change) {
        decide(change, parties());
    }

    /** The first honest approver proposes. */
    void decide(Consumer<GroupAuthority> change, List<String> approvers) {
        String proposer = business.honestParties(group).stream()
                .filter(approvers::contains)
                .findFirst()
                .orElseThrow();
        Proposal proposal = propose(proposer, change);
        decide(proposal.command().approving(proposal.number()), approvers);
    }

    /** The open proposal after a party has sent the command that the shipped facade computes. */
    Proposal propose(String party, Consumer<GroupAuthority> change) {
        try {
            change.accept(authorityOf(party));
            throw new InvariantViolationException(CORE_RULES, "one party decides alone");
        } catch (Governance.MoreApprovalsNeededException pending) {
            return authorityOf(party).proposals().stream()
                    .filter(each -> each.number() == pending.proposal())
                    .findFirst()
                    .orElseThrow();
        }
    }

    Reply decide(AuthorityCommands.Command command) {
        return decide(command, parties());
    }

    Reply decide(AuthorityCommands.Command command, List<String> approvers) {
        Reply reply = tryToDecide(command, approvers);
        InvariantViolationException.unless(reply.isDone(), CORE_RULES, "%s cannot %s: %s", approvers, command, reply);
        return reply;
    }

    /** Returns the last reply. The first refusal or outcome ends the round. */
    Reply tryToDecide(AuthorityCommands.Command command, List<String> approvers) {
        Reply reply = Reply.refused(CoreStatus.PROPOSAL_REFUSED);
        AuthorityCommands.Command approval = command;
        for (String party : Iterables.filter(approvers, each -> !group.isSilent(each))) {
            reply = send(party, approval);
            if (!reply.is(CoreStatus.APPROVAL_RECORDED)) {
                break;
            }
            approval = command.approving(proposalOf(reply));
        }
        return reply;
    }

    /** The number of the proposal that has recorded an approval. */
    static long proposalOf(Reply recorded) {
        return recorded.proposal()
                .orElseThrow(() -> new InvariantViolationException(CORE_RULES, "an early approval gets " + recorded));
    }

    /** Lets shipped code such as {@code GroupAuthority} call the simulated group. It orders each request, and waits in virtual time. */
    private record BlockingClient(GroupDriver group, Identity signer) implements UntypedClient {
        @Override
        public ClientId id() {
            return signer.id();
        }

        @Override
        public Digest groupId() {
            return group.id();
        }

        @Override
        public Reply execute(int service, ByteString payload) {
            Reply reply = group.call(signer, new RequestedOperation(service, payload));
            // The caller would poll in real time, although each milestone has awaited the end of its change.
            InvariantViolationException.unless(
                    !reply.is(CoreStatus.RECONFIGURATION_UNDER_WAY), LIVENESS, "an earlier change never ends");
            return reply;
        }

        @Override
        public CompletableFuture<Reply> submit(int service, ByteString payload) {
            return CompletableFuture.completedFuture(execute(service, payload));
        }

        @Override
        public CompletableFuture<Reply> submitRead(int service, ByteString query) {
            return submit(service, query);
        }

        @Override
        public CompletableFuture<Reply> retry(OperationId operation) {
            throw new UnsupportedOperationException("each call has an outcome");
        }

        @Override
        public <E> Subscription on(Class<E> type, String subject, Consumer<? super E> listener) {
            throw new UnsupportedOperationException("the oracle checks the events");
        }

        @Override
        public List<ReplicaFault> faults() {
            return List.of();
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }
}
