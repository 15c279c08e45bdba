package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * It is unknown whether the operation has taken effect, or still will. {@link Client#retry} is safe, because the
 * operation takes effect at most once.
 */
@API(status = API.Status.STABLE)
public final class IndeterminateOutcomeException extends ClientException {
    private final transient OperationId operation;

    private IndeterminateOutcomeException(OperationId operation, String message) {
        super(message);
        this.operation = operation;
    }

    /** The operation had no answer in time. It may still be ordered. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException unanswered(OperationId operation, long waitedMillis) {
        return new IndeterminateOutcomeException(
                operation,
                "operation " + operation.number() + " timed out after " + waitedMillis
                        + " ms without f+1 matching replies: it may or may not take effect; retry with the same id");
    }

    /** f+1 replicas answered BUSY until the timeout. The operation may still be ordered. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException overloaded(OperationId operation, long waitedMillis) {
        return new IndeterminateOutcomeException(
                operation,
                "the group is overloaded and left operation " + operation.number() + " unanswered for " + waitedMillis
                        + " ms: it may or may not take effect; reduce the load, and retry with the same id");
    }

    /** The caller's thread was interrupted while it waited. The operation may still be ordered. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException interrupted(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "interrupted while waiting for the reply to operation " + operation.number()
                        + ": it may or may not take effect; retry with the same id");
    }

    /** The caller has cancelled the call after the operation was sent. It may still be ordered. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException cancelled(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "the call was cancelled after operation " + operation.number()
                        + " was sent: it may or may not take effect; retry with the same id");
    }

    /** The client was closed after the operation was sent. It may still be ordered, but a closed client cannot retry it. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException closed(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "the client was closed after operation " + operation.number()
                        + " was sent: it may or may not take effect; repeat it under its request id, or read the state");
    }

    /** The operation may have been executed. The group has forgotten it, and will not execute it again. */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException forgotten(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "operation " + operation.number() + " is too old: the group has forgotten whether it took effect");
    }

    /** The id to pass to {@link Client#retry}. */
    public OperationId operation() {
        return operation;
    }
}
