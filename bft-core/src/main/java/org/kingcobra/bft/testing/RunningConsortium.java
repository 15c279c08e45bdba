package org.kingcobra.bft.testing;

import java.util.Set;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.model.Identity;

/**
 * An embedded group that {@link ConsortiumSetup#start()} has started and set up. It has a client for the operator, for each
 * party, for each named client and for each key of the simulated participants, such as {@code arbiter 0}.
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class RunningConsortium implements NamedClients, AutoCloseable {
    private final ReplicaGroup group;
    private final NamedClients clients;
    private final Client.Subscription participants;

    RunningConsortium(ReplicaGroup group, NamedClients clients, Client.Subscription participants) {
        this.group = group;
        this.clients = clients;
        this.participants = participants;
    }

    /**
     * Returns the replicas, for example to crash one.
     *
     * @return the group, in which each party runs one replica
     */
    public ReplicaGroup group() {
        return group;
    }

    @Override
    public Client client(String name) {
        return clients.client(name);
    }

    @Override
    public Identity identity(String name) {
        return clients.identity(name);
    }

    @Override
    public Set<String> names() {
        return clients.names();
    }

    /** Stops the participants, the clients and the replicas. */
    @Override
    public void close() {
        try (group) {
            participants.close();
        }
    }
}
