package org.kingcobra.bft.internal.node.replica;

/**
 * The replica has executed a batch without the group's circuit breaker, or only a part of one. Its shell must stop it, and start it
 * again from its disk.
 */
public final class StaleExecutionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param reason a clause that can follow "because" */
    StaleExecutionException(String reason) {
        super(reason);
    }
}
