package org.kingcobra.sim.service;

import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Requester;

/**
 * One command or query that the group has answered. A check of {@link ServiceSim#after} gets it, and must not keep it.
 *
 * @param <Q> the class of the request
 * @param <R> the class of its answer
 */
@API(status = API.Status.STABLE)
public interface Call<Q, R> {
    /** The client and its party. A governed command that has its approvals comes from {@code ClientId.AUTHORITY}, without a party. */
    Requester caller();

    /** The command or query. */
    Q request();

    /** The value, or the refusal. */
    Answer<R> answer();

    /** The services as the request found them. The first use rebuilds that state, so ask only where the check needs it. */
    ServiceView before();

    /** The services as the request left them. */
    ServiceView after();
}
