package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The operation was executed, but the group no longer keeps its result. Only whether it took effect is known. */
@API(status = API.Status.STABLE)
public final class ResultForgottenException extends ClientException {
    private final transient OperationId operation;
    private final boolean effective;

    /** Creates the exception for an operation that was executed with or without effect. */
    @API(status = API.Status.INTERNAL)
    public ResultForgottenException(OperationId operation, boolean effective) {
        super("operation " + operation.number() + " was executed " + (effective ? "with" : "without")
                + " effect, but its result is no longer kept");
        this.operation = operation;
        this.effective = effective;
    }

    /** The id of the executed operation. */
    public OperationId operation() {
        return operation;
    }

    /** Whether the operation took effect. */
    public boolean effective() {
        return effective;
    }
}
