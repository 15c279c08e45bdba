package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.Split;

/**
 * Thrown when every replica has answered, but too few answers match for the client to trust any of them. Either a
 * service is not deterministic, or more replicas are faulty than the group tolerates. The command may have taken
 * effect.
 */
@API(status = API.Status.STABLE)
public final class NoQuorumReplyException extends ClientException {
    /**
     * Creates the exception.
     *
     * @param operation the id of the operation
     * @param replies the number of replicas that answered
     */
    @API(status = API.Status.INTERNAL)
    public NoQuorumReplyException(OperationId operation, int replies) {
        super("all " + replies + " replicas answered operation " + operation.number() + " and no f+1 answers are equal:"
                + " more than f replicas are faulty, or a service is not deterministic: see " + Split.PAGE);
    }
}
