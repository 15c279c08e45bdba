package org.kingcobra.sim.internal.group;

import com.google.common.collect.Sets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;

/** The transports of a group's nodes. They decide which messages enter the network, and which ones reach a replica. */
public final class SimTransport {
    /** No dial to this address arrives. */
    public static final String WRONG_ADDRESS = "wrong:1";

    private final SimGroup group;
    private final SimConnections connections;
    private final RuntimeSignals signals;
    private final Map<Integer, Map<Integer, Member>> tables = new TreeMap<>();
    private BiConsumer<Integer, SimMessage> afterSending = (from, message) -> {};

    SimTransport(SimGroup group, EventQueue queue) {
        this.group = group;
        this.connections = new SimConnections(queue, group.deployment().geography(), group.replicaCount());
        this.signals = new RuntimeSignals(group);
        SimNetwork<SimMessage> network = group.network();
        if (!group.deployment().geography().isNone()) {
            network.setCarrier(connections);
        }
        network.setKeys(
                node -> group.isReplica(node) ? group.identities().replica(node).id() : node);
        network.setDepartures(
                from -> group.isReplica(from) ? group.replica(from).spentMicros() : 0);
    }

    /** Connects a replica as the next node of the network. */
    void attach(int replicaId) {
        group.network()
                .attach((from, message) ->
                        group.replica(replicaId).offer(from, () -> receive(from, replicaId, message)));
    }

    public SimConnections connections() {
        return connections;
    }

    /** Sets a listener that is called for each sent message, before the message enters the network. */
    public void afterSending(BiConsumer<Integer, SimMessage> listener) {
        afterSending = listener;
    }

    public void send(int from, int to, SimMessage message) {
        if (group.isReplica(from) && group.replica(from).isCrashed()) {
            return; // It has crashed in the middle of a broadcast.
        }
        if (group.isReplica(from)) {
            group.replica(from).costs().sent(message);
        }
        group.log().publish(new Sent(group.nowMicros(), from, to, message));
        afterSending.accept(from, message);
        if (passes(from, to, message)) {
            group.network().send(from, to, message);
        }
    }

    /** Sends a message to all other replicas. */
    public void broadcast(int from, SimMessage message) {
        for (int to = 0; to < group.replicaCount(); to++) {
            if (to != from) {
                send(from, to, message);
            }
        }
    }

    private void receive(int from, int replicaId, SimMessage message) {
        if (!admits(from, replicaId) || !passes(replicaId, from, message)) {
            return;
        }
        if (group.faultBudget().isFaulty(from)) {
            group.log().publish(new ReceivedFromFaulty(group.nowMicros(), replicaId, from, message));
        }
        group.replica(replicaId).receive(from, message);
    }

    /** Whether a replica's release and its start let it exchange this message with a peer. */
    private boolean passes(int replicaId, int peer, SimMessage message) {
        return group.releases().link(replicaId, peer)
                && group.machines()
                        .boots()
                        .map(polled -> polled.passes(replicaId, peer, message))
                        .orElse(true);
    }

    /** Whether the test of an address reaches its member. A Byzantine voter vouches for each wrong address, and for no right one. */
    boolean arrives(int dialer, int peer, Member member) {
        return member.key().equals(group.identities().replica(peer).id())
                && member.address().equals(WRONG_ADDRESS)
                        == (group.faultBudget().isByzantine(dialer)
                                && group.faultBudget().isFaulty(dialer));
    }

    void configured(int replicaId, Map<Integer, Member> peers) {
        Sets.difference(tables.getOrDefault(replicaId, Map.of()).keySet(), peers.keySet())
                .forEach(gone -> group.after(0, () -> closeUnlessKnown(replicaId, gone)));
        tables.put(replicaId, peers);
        group.clients().all().forEach(client -> update(client, replicaId));
    }

    /** A transport closes its link to a peer that has left the table, and signals that to its replica. */
    private void closeUnlessKnown(int replicaId, int peer) {
        if (!tables.getOrDefault(replicaId, Map.of()).containsKey(peer)) {
            signals.close(replicaId, peer);
        }
    }

    /** Whether a message reaches a replica. Each of two replicas must have the other's key in its table. */
    private boolean admits(int from, int replicaId) {
        if (!group.deployment().reconfigures()) {
            return true;
        }
        if (!group.isReplica(from)) {
            update(group.clients().all().get(from - group.replicaCount()), replicaId);
            return true;
        }
        boolean isLinked = knows(from, replicaId) && knows(replicaId, from);
        if (!isLinked) {
            group.replica(replicaId).learnFrom(group.replica(from));
        }
        return isLinked;
    }

    private boolean knows(int replicaId, int peer) {
        Member holder = tables.getOrDefault(replicaId, Map.of()).get(peer);
        return holder != null
                && holder.key().equals(group.identities().replica(peer).id());
    }

    private void update(SimClient client, int replicaId) {
        long known = client.configuration().number();
        group.replica(replicaId)
                .configurations()
                .filter(chain -> chain.newest().number() > known)
                .ifPresent(chain -> send(
                        replicaId,
                        client.node(),
                        new SimMessage.Transfer(new TransferMessage.FoundLinks(chain.linksAfter(known)))));
    }
}
