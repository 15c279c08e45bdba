package org.kingcobra.market;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.TopicLog.Topic;

/** The records of all topics. One that a service has declared takes no lease, so no client can displace it. */
final class TopicTable {
    private record DeclaredTopic(ClientId owner, Topic topic) {}

    private final LeasedMap<String, Topic> created;
    private final ServiceMap<String, DeclaredTopic> declared;

    TopicTable(Definition service, LeasedMap<String, Topic> created) {
        this.created = created;
        declared = service.since(3).map("declared-topics", String.class, DeclaredTopic.class);
    }

    void declare(String name, ClientId owner) {
        declared.put(name, new DeclaredTopic(owner, Topic.startingAt(1)));
    }

    Optional<Topic> get(String name) {
        return Destination.isDeclared(name) ? declared.get(name).map(DeclaredTopic::topic) : created.get(name);
    }

    Optional<ClientId> owner(String name) {
        return Destination.isDeclared(name) ? declared.get(name).map(DeclaredTopic::owner) : created.owner(name);
    }

    void replace(String name, Topic topic) {
        if (Destination.isDeclared(name)) {
            declared.put(name, new DeclaredTopic(owner(name).orElseThrow(), topic));
        } else {
            created.replace(name, topic);
        }
    }
}
