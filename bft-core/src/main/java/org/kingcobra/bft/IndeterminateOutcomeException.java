package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.OperationId;

/**
 * Thrown when a command was sent, but the client does not know whether it has taken effect or still will. The typical
 * cause is a timeout.
 *
 * <p>Do not send the command again as a new call, because it could then execute twice. Pass {@link #operation} to
 * {@link Client#retry(OperationId, Command)}, which executes it at most once. If the command has a request id, repeat
 * it with the same id instead. {@code retry} cannot help once the client is closed or the group has forgotten the
 * command. Without a request id, you must then read the state to learn the outcome.
 */
@API(status = API.Status.STABLE)
public final class IndeterminateOutcomeException extends ClientException {
    private final transient OperationId operation;

    private IndeterminateOutcomeException(OperationId operation, String message) {
        super(message);
        this.operation = operation;
    }

    /**
     * Reports that a command timed out after it was sent.
     *
     * @param operation the id of the command
     * @param waitedMillis how long the client waited, in milliseconds
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException unanswered(OperationId operation, long waitedMillis) {
        return new IndeterminateOutcomeException(
                operation,
                "operation " + operation.number() + " timed out after " + waitedMillis
                        + " ms without f+1 matching replies: it may or may not take effect; retry with the same id");
    }

    /**
     * Reports that a command timed out while f+1 replicas were answering BUSY.
     *
     * @param operation the id of the command
     * @param waitedMillis how long the client waited, in milliseconds
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException overloaded(OperationId operation, long waitedMillis) {
        return new IndeterminateOutcomeException(
                operation,
                "the group is overloaded and left operation " + operation.number() + " unanswered for " + waitedMillis
                        + " ms: it may or may not take effect; reduce the load, and retry with the same id");
    }

    /**
     * Reports that the calling thread was interrupted after the command was sent.
     *
     * @param operation the id of the command
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException interrupted(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "interrupted while waiting for the reply to operation " + operation.number()
                        + ": it may or may not take effect; retry with the same id");
    }

    /**
     * Reports that the call was cancelled after the command was sent.
     *
     * @param operation the id of the command
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException cancelled(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "the call was cancelled after operation " + operation.number()
                        + " was sent: it may or may not take effect; retry with the same id");
    }

    /**
     * Reports that the client was closed after the command was sent. A closed client cannot retry the command.
     *
     * @param operation the id of the command
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException closed(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "the client was closed after operation " + operation.number()
                        + " was sent: it may or may not take effect; repeat it under its request id, or read the state");
    }

    /**
     * Reports that the group no longer remembers whether it executed a command, and will not execute it in the future.
     *
     * @param operation the id of the command
     * @return a new exception
     */
    @API(status = API.Status.INTERNAL)
    public static IndeterminateOutcomeException forgotten(OperationId operation) {
        return new IndeterminateOutcomeException(
                operation,
                "operation " + operation.number() + " is too old: the group has forgotten whether it took effect");
    }

    /**
     * Returns the id of the command whose outcome is unknown.
     *
     * @return the id to pass to {@link Client#retry(OperationId, Command)}
     */
    public OperationId operation() {
        return operation;
    }
}
