package org.kingcobra.sim.junit;

import org.apiguardian.api.API;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;

/**
 * A condition that must hold after every operation, under any faults. It inspects a state machine that executes the
 * group's operations once and in order. The simulator itself checks that the replicas agree with that machine.
 *
 * @param <M> the state machine of the test
 */
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface Invariant<M> {
    /**
     * Throws an {@link AssertionError} if the condition does not hold. It must change nothing.
     *
     * @param command the operation that was executed last
     * @param reply the reply to it
     */
    void check(M machine, Ordered command, Reply reply);
}
