package org.kingcobra.sim.service;

import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Requester;

/**
 * A completed command or query, as a postcondition of {@link ServiceSim#after} sees it.
 *
 * <p>A call is not thread-safe, and is valid only inside the check that receives it.
 *
 * @param <Q> the type of the request
 * @param <R> the type of its answer
 */
@API(status = API.Status.STABLE)
public interface Call<Q, R> {
    /**
     * Returns the sender of the request.
     *
     * @return the client and its party; for a command that the parties have approved, {@code ClientId.AUTHORITY}
     *     without a party
     */
    Requester caller();

    /**
     * Returns the request that was executed.
     *
     * @return the command or query, as the service received it
     */
    Q request();

    /**
     * Returns the outcome of the request.
     *
     * @return the result, or the reason for the refusal
     */
    Answer<R> answer();

    /**
     * Returns the state directly before the request. The first use rebuilds that state, so call this only if the check
     * requires it.
     *
     * @return a read-only view of all services
     */
    ServiceView before();

    /**
     * Returns the state directly after the request.
     *
     * @return a read-only view of all services
     */
    ServiceView after();
}
