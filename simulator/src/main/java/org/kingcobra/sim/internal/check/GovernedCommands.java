package org.kingcobra.sim.internal.check;

import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.sim.internal.model.CoreModel;

/** A governed command travels inside each of its approvals, and only the last approval gets the command's answer. */
public final class GovernedCommands {
    private GovernedCommands() {}

    /** The command that this reply answers, if the operation is the last approval by a key of the authority. */
    public static Optional<RequestedOperation> decidedBy(RequestedOperation operation, Reply reply) {
        if (operation.service() != CoreRequests.TAG) {
            return Optional.empty();
        }
        AuthorityCommandProto approval = CoreModel.parse(operation.payload()).getAuthority();
        boolean hasExpired = approval.getProposal() != 0 && reply.is(CoreStatus.PROPOSAL_REFUSED);
        return approval.hasRequest() && !hasExpired && !reply.is(CoreStatus.APPROVAL_RECORDED)
                ? Optional.of(new RequestedOperation(NamedRequest.TAG, approval.getRequest()))
                : Optional.empty();
    }
}
