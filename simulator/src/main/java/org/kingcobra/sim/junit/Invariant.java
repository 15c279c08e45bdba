package org.kingcobra.sim.junit;

import org.apiguardian.api.API;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;

/**
 * A condition that a state machine must satisfy after every operation, whatever faults occur. Pass it to
 * {@link Sim#stateMachine}. It inspects a reference instance, which executes the group's operations once and in order.
 * The simulator separately checks that the replicas agree with that instance.
 *
 * <p>Implementations should be stateless, which makes them thread-safe and keeps the runs of a test independent.
 *
 * @param <M> the type of the state machine under test
 */
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface Invariant<M> {
    /**
     * Checks the condition after one operation.
     *
     * @param machine the reference instance, which the check must not modify
     * @param command the operation that has just been executed
     * @param reply the state machine's reply to that operation
     * @throws AssertionError if the condition is violated
     */
    void check(M machine, Ordered command, Reply reply);
}
