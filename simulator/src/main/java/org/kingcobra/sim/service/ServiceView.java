package org.kingcobra.sim.service;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;

/** All services of a test, between two commands. A check looks at them and must change nothing. */
@API(status = API.Status.STABLE)
public interface ServiceView {
    /**
     * The mounted service of this class.
     *
     * @throws IllegalStateException if there is none
     */
    <T> T service(Class<T> type);

    /**
     * The answer of the service that handles this query. The reader is {@link ClientId#AUTHORITY}, which has no party.
     *
     * @throws org.kingcobra.bft.RefusedException if it refuses
     */
    default <R> R ask(Query<R> query) {
        return askAs(ClientId.AUTHORITY, query).orThrow();
    }

    /** The value or the refusal that the service gives to this reader. */
    <R> Answer<R> askAs(ClientId reader, Query<R> query);

    /** The party of a client or of the operator. It is empty in a group of one owner. */
    Optional<String> partyOf(ClientId client);

    /** The clients of this schedule, without the operator. A Byzantine client may also send commands under other keys. */
    List<ClientId> clients();

    /**
     * Returns the current agreed time, which is the time that services see.
     *
     * @return the agreed time, which starts at {@link Instant#EPOCH}
     */
    default Instant now() {
        return Instant.EPOCH.plus(nowMicros(), ChronoUnit.MICROS);
    }

    /** Agreed time, in microseconds. It begins at 0. */
    @API(status = API.Status.INTERNAL)
    long nowMicros();
}
