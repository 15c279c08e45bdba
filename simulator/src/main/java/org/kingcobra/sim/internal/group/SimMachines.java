package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.VOTERS_ARE_CONSISTENT;

import com.google.common.collect.Sets;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** The machines of a group: which of them run, with which release, and which links their transports allow. */
final class SimMachines {
    /** No dial to this address arrives. */
    static final String WRONG_ADDRESS = "wrong:1";

    private final SimGroup group;
    private final RuntimeSignals signals;
    private final BitSet off = new BitSet();
    private final BitSet upgraded = new BitSet();
    private final Map<Integer, Map<Integer, Member>> tables = new TreeMap<>();

    SimMachines(SimGroup group) {
        this.group = group;
        this.signals = new RuntimeSignals(group);
        off.set(group.replicaCount() - group.deployment().spareReplicas(), group.replicaCount());
    }

    /** Whether the replica's next start runs the newest release of the services. */
    boolean isUpgraded(int replicaId) {
        return upgraded.get(replicaId);
    }

    void setUpgraded(int replicaId, boolean isSo) {
        upgraded.set(replicaId, isSo);
    }

    boolean isOn(int replicaId) {
        return !off.get(replicaId);
    }

    void switchOn(int replicaId, DiskOutcome found) {
        off.clear(replicaId);
        group.restart(replicaId, found);
    }

    /** No fault starts the machine again. */
    void switchOff(int replicaId) {
        off.set(replicaId);
        group.crash(replicaId);
    }

    /** As {@link #switchOff}, and the peers see their links close. */
    void kill(int replicaId) {
        switchOff(replicaId);
        signals.closeLinksOf(replicaId);
    }

    /**
     * Checks {@code voters-are-consistent}: each configuration in a state is proven from the genesis, and no number has
     * two. No correct replica gets a vote under a wrong address.
     */
    void verify(int replicaId, ConfigurationChain chain) {
        if (!group.identities().learn(chain)) {
            group.violate(VOTERS_ARE_CONSISTENT, replicaId, "the genesis does not lead to " + chain.newest());
        }
        chain.newest().members().forEach((id, member) -> {
            if (member.votes() && member.address().equals(WRONG_ADDRESS)) {
                group.violate(VOTERS_ARE_CONSISTENT, id, "it votes, although nobody can reach its address");
            }
        });
    }

    /** Whether the test of an address reaches its member. A Byzantine voter vouches for each wrong address, and for no right one. */
    boolean arrives(int dialer, int peer, Member member) {
        return member.key().equals(group.identities().replica(peer).id())
                && member.address().equals(WRONG_ADDRESS) == (group.isByzantine(dialer) && group.isFaulty(dialer));
    }

    /**
     * Checks {@code voters-are-consistent}: an honest replica or a client believes only configurations that some
     * replica's state has reached.
     */
    void verifyLearned(int node, ConfigurationChain chain) {
        Configuration newest = chain.newest();
        if (newest.number() > 0
                && !group.isByzantine(node)
                && !group.identities()
                        .membership()
                        .chain()
                        .numbered(newest.number())
                        .equals(Optional.of(newest))) {
            group.violate(
                    VOTERS_ARE_CONSISTENT, node, "it believes in " + newest + ", which the group has not ordered");
        }
    }

    void configured(int replicaId, Map<Integer, Member> peers) {
        Sets.difference(tables.getOrDefault(replicaId, Map.of()).keySet(), peers.keySet())
                .forEach(gone -> group.after(0, () -> closeUnlessKnown(replicaId, gone)));
        tables.put(replicaId, peers);
        group.clients().forEach(client -> update(client, replicaId));
    }

    /** A transport closes its link to a peer that has left the table, and signals that to its replica. */
    private void closeUnlessKnown(int replicaId, int peer) {
        if (!tables.getOrDefault(replicaId, Map.of()).containsKey(peer)) {
            signals.close(replicaId, peer);
        }
    }

    /** Whether a message reaches a replica. Each of two replicas must have the other's key in its table. */
    boolean admits(int from, int replicaId) {
        if (!group.deployment().reconfigures()) {
            return true;
        }
        if (!group.isReplica(from)) {
            update(group.clients().get(from - group.replicaCount()), replicaId);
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
                .ifPresent(chain -> group.send(
                        replicaId,
                        client.node(),
                        new SimMessage.Transfer(new TransferMessage.FoundLinks(chain.linksAfter(known)))));
    }
}
