package org.kingcobra.bft.internal.node.client;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;

/**
 * Learns the id of a key's client from the replicas' reports. A key is its own id until it replaces another, and then has that
 * client's id for good. So f+1 equal reports of another id are final. A complete {@link FirstOperationPoll} includes f+1 correct
 * replicas that have executed each earlier replacement. It is thread-safe.
 */
public final class ClientIdPoll {
    private final ClientId key;
    private final Map<ClientId, ByteString> byVoter = new TreeMap<>();
    private ClientId id;

    public ClientIdPoll(ClientId key) {
        this.key = key;
        this.id = key;
    }

    public synchronized void add(Configuration newest, int replica, ByteString reported) {
        if (id.equals(key) && reported.size() == ClientId.BYTES) {
            newest.key(replica).ifPresent(voter -> byVoter.put(voter, reported));
            byVoter.keySet().removeIf(voter -> !newest.votes(newest.replicaIdOf(voter)));
            if (Collections.frequency(byVoter.values(), reported)
                    >= newest.size().oneCorrect()) {
                id = new ClientId(reported);
            }
        }
    }

    public synchronized ClientId result() {
        return id;
    }
}
