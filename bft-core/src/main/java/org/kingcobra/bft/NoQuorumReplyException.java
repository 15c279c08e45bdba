package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Every replica answered, but no f+1 answers are equal. More than f replicas are faulty, or a service is not
 * deterministic.
 */
@API(status = API.Status.STABLE)
public final class NoQuorumReplyException extends ClientException {
    /** Creates the exception for an operation that got this number of differing replies. */
    @API(status = API.Status.INTERNAL)
    public NoQuorumReplyException(OperationId operation, int replies) {
        super("all " + replies + " replicas answered operation " + operation.number() + " and no f+1 answers are equal:"
                + " more than f replicas are faulty, or a service is not deterministic: see " + Split.PAGE);
    }
}
