package org.kingcobra.sim.internal.check;

import java.util.Map;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;

/** Is told the outcome of each request in a sequence that has passed. Simulated participants count as set-up. */
@FunctionalInterface
public interface OutcomeListener {
    void answered(Object request, RequestedOperation operation, Reply reply, boolean isSetUp);

    /** Receives the active services after the sequence, by their names. */
    default void ended(Map<String, Service> services) {}
}
