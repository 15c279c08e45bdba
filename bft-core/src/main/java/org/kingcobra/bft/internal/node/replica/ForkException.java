package org.kingcobra.bft.internal.node.replica;

/**
 * Signals a fork: a quorum has certified a state that conflicts with this replica's own history. The replica stops and
 * leaves its files intact.
 */
public final class ForkException extends RuntimeException {
    ForkException(long fork, long executed) {
        super("its folder reaches batch " + executed + ", but a quorum has ordered other batches from batch " + fork
                + " on, or earlier: replicas were started from old copies of their folders. Its files are"
                + " kept. If this folder is the correct one: stop the others, and run 'kingcobra recover'"
                + " on it. Otherwise move it away");
    }
}
