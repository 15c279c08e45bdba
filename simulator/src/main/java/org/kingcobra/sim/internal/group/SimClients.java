package org.kingcobra.sim.internal.group;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.random.RandomStream;

/** The clients of a simulated group. Their nodes follow those of the replicas. */
public final class SimClients {
    private static final long SET_UP_POLL_MICROS = 20_000;

    private final List<SimClient> clients = new ArrayList<>();
    private final HashMap<ClientId, Integer> nodes = new HashMap<>(); // never iterated
    private final TreeSet<Integer> notDone = new TreeSet<>();

    void add(SimGroup group, ClientPace pace) {
        int number = clients.size();
        int node = group.replicaCount() + number;
        Identity identity = group.identities().client(number);
        RandomStream random = group.random("client " + node);
        Actor actor = group.session().actor(number, random);
        SimClient client = new SimClient(
                group,
                new SimClient.Role(node, identity, actor, random),
                actor.setsUp() ? pace.withInstances(1) : pace,
                () -> notDone.remove(node));
        actor.wakesBy(() -> {
            if (!client.isDone()) {
                notDone.add(node);
                client.start();
            }
        });
        nodes.put(identity.id(), node);
        clients.add(client);
        group.network().attach(client::receive);
        if (!client.isDone()) {
            notDone.add(node);
        }
    }

    /** Starts the clients that set up, and the others when those are done. */
    void start(SimGroup group) {
        List<SimClient> first = clients.stream()
                .filter(client -> client.setsUp() && !client.isDone())
                .toList();
        clients.forEach(client -> client.setHeldBack(!first.isEmpty() && !client.setsUp()));
        clients.forEach(SimClient::start);
        if (!first.isEmpty()) {
            group.after(SET_UP_POLL_MICROS, () -> start(group));
        }
    }

    public List<SimClient> all() {
        return clients;
    }

    Optional<Integer> nodeOf(ClientId client) {
        return Optional.ofNullable(nodes.get(client));
    }

    public boolean areDone() {
        return notDone.isEmpty();
    }

    /** Lets the first honest client send a final request. */
    public void sendFinalRequest() {
        for (SimClient client : clients) {
            client.askOnceMore();
            if (!client.isDone()) {
                notDone.add(client.node());
                return;
            }
        }
    }
}
