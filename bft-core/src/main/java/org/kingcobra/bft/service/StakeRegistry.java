package org.kingcobra.bft.service;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * Implemented by a service that knows the stakes of clients, such as their money. Keys cost nothing, so a full
 * {@link LeasedMap} prefers the clients with the highest stake. A service asks the nearest registry that is mounted below it.
 */
@API(status = API.Status.EXPERIMENTAL)
public interface StakeRegistry {
    /**
     * Returns a client's stake at the current command.
     *
     * @param client the client's id
     * @return a number that is never negative. Splitting a stake among several keys must not raise the sum
     */
    long stake(ClientId client);
}
