package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.OperationId;

/**
 * Thrown when a command was executed, but the group no longer stores its result. This can happen on a late retry,
 * because replicas have limited memory for results. Use {@link #effective} to learn whether the command took effect,
 * and a query to read the state.
 */
@API(status = API.Status.STABLE)
public final class ResultForgottenException extends ClientException {
    private final transient OperationId operation;
    private final boolean effective;

    /**
     * Creates the exception.
     *
     * @param operation the id of the executed command
     * @param effective whether the command took effect
     */
    @API(status = API.Status.INTERNAL)
    public ResultForgottenException(OperationId operation, boolean effective) {
        super("operation " + operation.number() + " was executed " + (effective ? "with" : "without")
                + " effect, but its result is no longer kept");
        this.operation = operation;
        this.effective = effective;
    }

    /**
     * Identifies the command that was executed.
     *
     * @return the operation id
     */
    public OperationId operation() {
        return operation;
    }

    /**
     * Returns whether the command took effect.
     *
     * @return {@code true} if its changes were kept
     */
    public boolean effective() {
        return effective;
    }
}
