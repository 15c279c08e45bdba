package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.SAFE_START;

import com.google.common.collect.Streams;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.start.BootFolder;
import org.kingcobra.sim.internal.start.BootMachines;
import org.kingcobra.sim.internal.start.SimBoots;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * The start of a simulated group from empty folders. Machines are switched on at random times, and {@link SimBoots}
 * starts their replicas. The invariant {@code safe-start} demands a single history here, so the replicas sign under the
 * group's id as in any other run.
 */
final class GroupBoots implements BootMachines {
    private static final int ONE_IN_LATE = 4;

    /**
     * A copy of a machine's folder, whose files are with its {@link SimDisk}.
     *
     * @param logEnd no vote in the copy has a higher sequence
     */
    private record Copy(BootFolder folder, long logEnd) {}

    private final SimGroup group;
    private final RandomStream random;
    private final SimBoots boots;
    private final BitSet switchedOn = new BitSet();
    private final Map<Integer, Copy> copies = new TreeMap<>();

    /** The copy that each replica has started from, until it has another folder or another incarnation. */
    private final Map<Integer, Copy> restored = new TreeMap<>();

    GroupBoots(SimGroup group) {
        this.group = group;
        this.random = group.random("boots");
        this.boots = new SimBoots(this, random);
    }

    /** Switches a machine on for the first time, unless a restart does so earlier. Its folder is copied some time later. */
    void switchOn(int replicaId) {
        long timeoutMicros = group.settings().leaderTimeoutMicros();
        long onMicros = random.below(ONE_IN_LATE) == 0 ? random.exponential(2 * timeoutMicros) : 0;
        group.after(onMicros, () -> {
            if (!switchedOn.get(replicaId)) {
                switchedOn.set(replicaId);
                boots.start(replicaId);
            }
        });
        group.after(onMicros + random.exponential(2 * timeoutMicros), () -> copy(replicaId));
    }

    private void copy(int replicaId) {
        long logEnd =
                group.replica(replicaId).order().map(OrderingReplica::logEnd).orElse(Long.MAX_VALUE);
        copies.put(replicaId, new Copy(boots.folder(replicaId).copy(), logEnd));
        group.replica(replicaId).disk().keepCopy();
    }

    /** Starts a new process. The disk has had this outcome already. */
    void restart(int replicaId, DiskOutcome found) {
        Copy copy = copies.get(replicaId);
        if (found == DiskOutcome.LOST_DIRECTORY) {
            boots.mount(replicaId, BootFolder.EMPTY);
            restored.remove(replicaId);
        } else if (found == DiskOutcome.OLD_COPY && copy != null) {
            boots.mount(replicaId, copy.folder());
            restored.put(replicaId, copy);
        } else {
            restored.remove(replicaId);
        }
        switchedOn.set(replicaId);
        boots.start(replicaId);
    }

    void crashed(int replicaId) {
        boots.end(replicaId);
    }

    /** Whether the transport of a correct replica passes this message to a peer, or takes it from that peer. */
    boolean passes(int replicaId, int peer, SimMessage message) {
        boolean isOfPeers = group.isReplica(replicaId)
                && group.isReplica(peer)
                && (message instanceof SimMessage.Ordering || message instanceof SimMessage.Transfer);
        return !isOfPeers || group.faultBudget().isByzantine(replicaId) || boots.ordersWith(replicaId, peer);
    }

    @Override
    public int machines() {
        return group.replicaCount();
    }

    @Override
    public Startup.Settings settings(int replicaId) {
        return new Startup.Settings(
                group.identities().genesis(),
                replicaId,
                group.identities().replica(replicaId),
                group.identities().keys(),
                group.settings(),
                SimBoots.graceMicros(group.settings()),
                Optional.empty());
    }

    @Override
    public Configuration configuration() {
        return group.identities().membership().chain().newest();
    }

    @Override
    public boolean isByzantine(int replicaId) {
        return group.faultBudget().isByzantine(replicaId);
    }

    /** A run beyond the budget is judged like any other. */
    @Override
    public boolean isWithinBudget() {
        return true;
    }

    @Override
    public long nowMicros(int replicaId) {
        return group.replica(replicaId).clock().nowMicros();
    }

    @Override
    public void after(long delayMicros, Runnable action) {
        group.after(delayMicros, action);
    }

    @Override
    public void run(int replicaId, Runnable step) {
        group.replica(replicaId).clock().run(() -> group.machines().guard(replicaId, group.replica(replicaId), step));
    }

    @Override
    public boolean reaches(int from, int to) {
        return group.network().reaches(from, to);
    }

    @Override
    public boolean takesWrite(int replicaId) {
        return group.replica(replicaId).disk().takesWrites();
    }

    @Override
    public boolean hasGroupRun(Iterable<Integer> peers) {
        return Streams.stream(peers)
                        .filter(peer -> group.replica(peer).executed() > 0)
                        .count()
                > configuration().size().f();
    }

    @Override
    public void setFirstBoot(int replicaId, boolean isFirst) {
        SimDisk disk = group.replica(replicaId).disk();
        disk.delete(FirstBoot.TOKEN);
        if (isFirst) {
            FirstBoot.init(disk);
        } else {
            group.machines().setAmnesiac(replicaId);
        }
        disk.settle();
        group.marks().reach(isFirst ? Mark.FIRST_BOOT_CONFIRMED : Mark.LATER_BOOT_RECOGNIZED);
    }

    @Override
    public boolean start(int replicaId) {
        group.replica(replicaId).start();
        return !group.replica(replicaId).isCrashed();
    }

    @Override
    public void beginOrdering(int replicaId) {
        IntStream.range(0, machines())
                .filter(peer -> peer != replicaId)
                .forEach(peer -> group.replica(replicaId).handle((node, now) -> node.linked(peer, now)));
    }

    @Override
    public Optional<Certificate> newestSignedBy(int replicaId, int peer) {
        return group.replica(replicaId).order().flatMap(order -> order.newestSignedBy(peer));
    }

    /**
     * Checks {@code safe-start}: only a replica that has lost votes finds one missing, and an old copy finds each vote
     * beyond its log.
     */
    @Override
    public boolean hasForgotten(int replicaId, Certificate vote) {
        SimReplica replica = group.replica(replicaId);
        boolean hasForgotten = replica.hasForgotten(vote);
        if (hasForgotten && !group.faultBudget().isFaulty(replicaId)) {
            violate(replicaId, "it takes its files for outdated, and they hold all its votes");
        }
        Copy copy = restored.get(replicaId);
        boolean isBeyondCopy = copy != null
                && vote.sequence() > copy.logEnd()
                && replica.takesPart()
                && replica.order()
                        .filter(order -> vote.sequence() > order.lastAccepted()
                                && order.membership()
                                        .isSignedBy(
                                                vote,
                                                replicaId,
                                                settings(replicaId).identity().id()))
                        .isPresent();
        if (isBeyondCopy && !hasForgotten && !group.faultBudget().isByzantine(replicaId)) {
            violate(replicaId, "it trusts an old copy, although a peer shows its vote on batch " + vote.sequence());
        }
        return hasForgotten;
    }

    @Override
    public boolean quarantineFiles(int replicaId, Certificate vote) {
        restored.remove(replicaId);
        group.marks().reach(Mark.OUTDATED_FOLDER_QUARANTINED);
        group.machines().quarantineFiles(replicaId, "its files lack its vote on batch " + vote.sequence());
        return !group.replica(replicaId).isCrashed();
    }

    @Override
    public void ended(int replicaId) {
        group.machines().crash(replicaId);
    }

    @Override
    public void violate(int replicaId, String what) {
        group.log().violate(SAFE_START, replicaId, what);
    }

    @Override
    public void reach(Mark mark) {
        group.marks().reach(mark);
    }
}
