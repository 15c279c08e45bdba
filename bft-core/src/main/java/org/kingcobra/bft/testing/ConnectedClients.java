package org.kingcobra.bft.testing;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.Identity;

/** Connects each named key at its first use, because a group of parties serves a key only after its permit. It is thread-safe. */
@API(status = API.Status.INTERNAL)
public final class ConnectedClients implements NamedClients {
    private final ImmutableMap<String, Identity> keys;
    private final Function<Identity, Client> connector;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    /** @param connector opens a client, and is also responsible for closing it */
    public ConnectedClients(Map<String, Identity> keys, Function<Identity, Client> connector) {
        this.keys = ImmutableMap.copyOf(keys);
        this.connector = connector;
    }

    @Override
    public Client client(String name) {
        return clients.computeIfAbsent(name, _ -> connector.apply(identity(name)));
    }

    @Override
    public Identity identity(String name) {
        checkArgument(keys.containsKey(name), "there is no client %s: expected one of %s", name, names());
        return requireNonNull(keys.get(name));
    }

    @Override
    public Set<String> names() {
        return keys.keySet();
    }
}
