package org.kingcobra.bft.internal.node.replica;

/** The replica has executed a batch without the group's circuit breaker. Its shell must stop it, and start it again from its disk. */
public final class StaleExecutionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    StaleExecutionException(long batch) {
        super("it has executed batch " + batch
                + " before it heard of the circuit breaker that the group has opened there");
    }
}
