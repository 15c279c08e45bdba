package org.kingcobra.sim.service;

import java.util.List;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;

/** All services of a test, between two commands. A check looks at them and must change nothing. */
public interface ServiceView {
    /**
     * The mounted service of this class.
     *
     * @throws IllegalStateException if there is none
     */
    <T> T service(Class<T> type);

    /**
     * The answer of the service that handles this query.
     *
     * @throws org.kingcobra.bft.RefusedException if it refuses
     */
    <R> R ask(Query<R> query);

    /** The clients of this schedule, without the operator. A Byzantine client may also send commands under other keys. */
    List<ClientId> clients();

    /** Agreed time, in microseconds. It begins at 0. */
    long nowMicros();
}
