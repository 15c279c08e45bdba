package org.kingcobra.bft.testing;

import java.util.Set;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Identity;

/**
 * The clients of one group, by name. Code that acts in several roles, such as a buyer and a seller, takes its clients from here.
 *
 * <p>Implementations are thread-safe.
 */
@API(status = API.Status.STABLE)
public interface NamedClients {
    /**
     * Returns the client of a role.
     *
     * @param name one of the {@link #names}
     * @return the same client on each call. Its owner closes it, so the caller must not
     * @throws IllegalArgumentException if the name is unknown
     */
    Client client(String name);

    /**
     * Returns the key pair with which a client signs.
     *
     * @param name one of the {@link #names}
     * @return the key pair
     * @throws IllegalArgumentException if the name is unknown
     */
    Identity identity(String name);

    /**
     * Lists the clients.
     *
     * @return an unmodifiable set of their names
     */
    Set<String> names();
}
