package org.kingcobra.sim;

import com.google.common.collect.Sets;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.SeatHolder;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;

/** Which seats have a running machine, and which links their transports allow. */
final class SimMachines {
    private final SimGroup group;
    private final ShellHints hints;
    private final BitSet off = new BitSet();
    private final BitSet upgraded = new BitSet();
    private final Map<Integer, Map<Integer, SeatHolder>> tables = new TreeMap<>();

    SimMachines(SimGroup group) {
        this.group = group;
        this.hints = new ShellHints(group);
        off.set(group.seats() - group.deployment().spareSeats(), group.seats());
    }

    /** Whether the seat's next start runs the newest release of the services. */
    boolean isUpgraded(int seat) {
        return upgraded.get(seat);
    }

    void setUpgraded(int seat, boolean isSo) {
        upgraded.set(seat, isSo);
    }

    boolean isOn(int seat) {
        return !off.get(seat);
    }

    void switchOn(int seat, DiskOutcome found) {
        off.clear(seat);
        group.restart(seat, found);
    }

    /** No fault starts the machine again. */
    void switchOff(int seat) {
        off.set(seat);
        group.crash(seat);
    }

    /** I18: each configuration in a state is proven from the genesis, and no number has two. */
    void verify(int seat, ConfigurationChain chain) {
        if (!group.parties().learn(chain)) {
            group.violate(
                    new Violation("I18", group.nowMicros(), seat, 0, "the genesis does not lead to " + chain.newest()));
        }
    }

    /** I18: an honest replica or a client believes only configurations that some replica's state has reached. */
    void verifyLearnt(int node, ConfigurationChain chain) {
        Configuration newest = chain.newest();
        if (newest.number() > 0
                && !group.isByzantine(node)
                && !group.parties()
                        .membership()
                        .chain()
                        .numbered(newest.number())
                        .equals(Optional.of(newest))) {
            group.violate(new Violation(
                    "I18",
                    group.nowMicros(),
                    node,
                    0,
                    "it believes in " + newest + ", which the group has not ordered"));
        }
    }

    void configured(int seat, Map<Integer, SeatHolder> peers) {
        Sets.difference(tables.getOrDefault(seat, Map.of()).keySet(), peers.keySet())
                .forEach(gone -> group.after(0, () -> closeUnlessKnown(seat, gone)));
        tables.put(seat, peers);
        group.clients().forEach(client -> update(client, seat));
    }

    /** A transport closes its link to a seat that has left the table, and says so. */
    private void closeUnlessKnown(int seat, int peer) {
        if (!tables.getOrDefault(seat, Map.of()).containsKey(peer)) {
            hints.close(seat, peer);
        }
    }

    /** Whether a message reaches a replica. Each of two replicas must have the other's key in its table. */
    boolean admits(int from, int seat) {
        if (!group.deployment().reconfigures()) {
            return true;
        }
        if (!group.isReplica(from)) {
            update(group.clients().get(from - group.seats()), seat);
            return true;
        }
        boolean isLinked = knows(from, seat) && knows(seat, from);
        if (!isLinked) {
            group.replica(seat).learnFrom(group.replica(from));
        }
        return isLinked;
    }

    private boolean knows(int seat, int peer) {
        SeatHolder holder = tables.getOrDefault(seat, Map.of()).get(peer);
        return holder != null
                && holder.key().equals(group.parties().replica(peer).id());
    }

    private void update(SimClient client, int seat) {
        long known = client.configuration().number();
        group.replica(seat)
                .configurations()
                .filter(chain -> chain.newest().number() > known)
                .ifPresent(chain -> group.send(
                        seat,
                        client.node(),
                        new SimMessage.Transfer(new TransferMessage.FoundLinks(chain.linksAfter(known)))));
    }
}
