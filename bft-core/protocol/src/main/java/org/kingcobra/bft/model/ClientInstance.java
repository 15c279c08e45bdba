package org.kingcobra.bft.model;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * One running client of an identity. Each instance has its own operation numbers and floor, so several processes can
 * use one key at the same time (docs/internals/clients.md, "Instances").
 *
 * @param id 64 bits that the client chooses at random when it starts. Replicas use 0
 */
public record ClientInstance(ClientId client, long id) implements Comparable<ClientInstance> {
    /** Instance 0, for a signer that keeps track of its key's numbers alone. */
    public static ClientInstance sole(ClientId client) {
        return new ClientInstance(client, 0);
    }

    @Override
    public int compareTo(ClientInstance other) {
        int byClient = client.compareTo(other.client);
        return byClient != 0 ? byClient : Long.compare(id, other.id);
    }

    /** Written by hand, as in {@link ClientId}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClientInstance that && id == that.id && client.equals(that.client);
    }

    @Override
    public int hashCode() {
        return 31 * client.hashCode() + Long.hashCode(id);
    }

    @Override
    public String toString() {
        return id == 0
                ? client.toString()
                : client + " (instance " + HexFormat.of().toHexDigits(id) + ")";
    }
}
