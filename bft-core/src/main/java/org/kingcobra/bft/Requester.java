package org.kingcobra.bft;

import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/** The authenticated client behind a command, a query or a subscription. */
@API(status = API.Status.STABLE)
public interface Requester {
    /** The client's public key. */
    ClientId client();

    /** The party that holds this key or has permitted it. It is empty for any other key, and in a group of one owner. */
    Optional<String> party();

    /** Whether the client belongs to this party. */
    default boolean isOf(String party) {
        return party().filter(party::equals).isPresent();
    }

    /** A requester with these values. */
    static Requester of(ClientId client, Optional<String> party) {
        record Known(ClientId client, Optional<String> party) implements Requester {}
        return new Known(client, party);
    }
}
