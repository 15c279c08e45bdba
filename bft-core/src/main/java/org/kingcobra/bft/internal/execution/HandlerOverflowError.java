package org.kingcobra.bft.internal.execution;

import org.kingcobra.bft.status.Breaker;

/**
 * A handler has overflowed the stack within a batch. That depends on the JIT compiler, so it is no result. The batch is half
 * executed, and the executor must be thrown away.
 */
public final class HandlerOverflowError extends StackOverflowError {
    private static final long serialVersionUID = 1;

    private final transient Breaker run;

    HandlerOverflowError(Breaker run, StackOverflowError cause) {
        super("the handler " + run.describe() + ", has overflowed the stack in batch " + run.batch());
        this.run = run;
        initCause(cause);
    }

    /** The circuit breaker that would keep the handler from running. */
    public Breaker run() {
        return run;
    }
}
