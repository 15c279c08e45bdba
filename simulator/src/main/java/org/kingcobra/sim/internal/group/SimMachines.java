package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;

import com.google.common.base.Throwables;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import java.util.BitSet;
import java.util.Optional;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.node.replica.StaleExecutionException;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Failed;
import org.kingcobra.sim.internal.event.SimEvent.Restarted;
import org.kingcobra.sim.internal.event.SimEvent.VersionMissing;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.report.Mark;

/** The machines of a group's replicas. This class switches them on and off, and starts, guards and ends their processes. */
public final class SimMachines {
    /** A start after damage finds all of it, and no plan damages a disk this often. */
    private static final int REBOOTS_MAX = 32;

    private final SimGroup group;
    private final EventQueue queue;
    private final RuntimeSignals signals;
    private final Optional<GroupBoots> boots;
    private final BitSet off = new BitSet();
    private final Multiset<Integer> reboots = TreeMultiset.create();
    private HandlerFaults handlerFaults = HandlerFaults.NONE;
    private boolean hasSlowInstalls;

    SimMachines(SimGroup group, EventQueue queue) {
        this.group = group;
        this.queue = queue;
        this.signals = new RuntimeSignals(group);
        this.boots = group.deployment().pollsBoots() ? Optional.of(new GroupBoots(group)) : Optional.empty();
        off.set(group.replicaCount() - group.deployment().spareReplicas(), group.replicaCount());
    }

    /** A replica on a new machine. Its disk is empty if the group starts from empty folders. */
    SimReplica newReplica(int replicaId) {
        String name = "disk " + replicaId;
        SimDisk disk = boots.isPresent() ? new SimDisk(queue, group.random(name)) : newDisk(name);
        return new SimReplica(group, replicaId, new SimClock(queue), disk);
    }

    /** A disk that is prepared for a replica's first start. */
    public SimDisk newDisk(String name) {
        SimDisk disk = new SimDisk(queue, group.random(name));
        FirstBoot.init(disk);
        disk.settle();
        return disk;
    }

    /** Empty unless the group starts from empty folders. */
    Optional<GroupBoots> boots() {
        return boots;
    }

    HandlerFaults handlerFaults() {
        return handlerFaults;
    }

    public void setHandlerFaults(HandlerFaults faults) {
        handlerFaults = faults;
    }

    /** Starts the replicas at the beginning of a run. */
    void start() {
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            if (boots.isPresent()) {
                boots.get().switchOn(replicaId);
            } else {
                startReplica(replicaId);
            }
        }
    }

    public boolean isOn(int replicaId) {
        return !off.get(replicaId);
    }

    public void switchOn(int replicaId, DiskOutcome found) {
        off.clear(replicaId);
        restart(replicaId, found);
    }

    /** No fault starts the machine again. */
    public void switchOff(int replicaId) {
        off.set(replicaId);
        crash(replicaId);
    }

    /** As {@link #switchOff}, and the peers see their links close. */
    public void kill(int replicaId) {
        switchOff(replicaId);
        signals.closeLinksOf(replicaId);
    }

    /** Starts a replica with its folder as it is, as soon as its machine is not paused. */
    public void startReplica(int replicaId) {
        group.replica(replicaId)
                .clock()
                .run(() -> guard(replicaId, group.replica(replicaId), group.replica(replicaId)::start));
    }

    /** Runs an action of a replica. Any exception stops that replica, and does not reach the caller. */
    @SuppressWarnings("IllegalCatch") // Any exception stops only that replica, and the run must continue.
    public void guard(int replicaId, SimReplica replica, Runnable action) {
        try {
            action.run();
        } catch (LostPageException lost) {
            if (reboots.count(replicaId) >= REBOOTS_MAX && !replica.isCrashed()) {
                stop(replicaId, replica, "starts again and again, and does not repair its files: " + lost);
            } else if (replica == group.replica(replicaId) && replica.stopForRestart()) {
                group.marks().reach(Mark.PAGE_DAMAGED);
                reboot(replicaId);
            } else if (!replica.isCrashed()) { // The rest of a step goes on after a crash, and may miss unsynced pages.
                stop(replicaId, replica, lost.toString());
            }
        } catch (HandlerFaults.Exceeded givenUp) {
            handlerFaults.gaveUp(replicaId);
        } catch (StaleExecutionException stale) {
            if (replica == group.replica(replicaId) && !replica.isCrashed()) {
                replica.node().stop();
                reboot(replicaId);
            }
        } catch (BrokenInvariantError bug) {
            stop(replicaId, replica, String.valueOf(bug.getMessage()));
        } catch (RuntimeException | AssertionError | StackOverflowError | MachineFailure bug) {
            if (Throwables.getRootCause(bug) instanceof IncompatibleServicesException incompatible) {
                stopIncompatible(replicaId, replica, incompatible);
            } else {
                stop(replicaId, replica, bug.toString());
            }
        }
    }

    /** An old release may lack a version, or halt for a switch. Any other misfit shows a change without a version, or services that are not deterministic. */
    private void stopIncompatible(int replicaId, SimReplica replica, IncompatibleServicesException incompatible) {
        if (replica == group.replica(replicaId) && group.releases().halts(replicaId)) {
            replica.node().stop();
        } else if (group.workload().isUpgraded()
                && incompatible.lacksVersion()
                && !group.services().isUpgraded(replicaId)) {
            group.log().publish(new VersionMissing(group.nowMicros(), replicaId));
        } else if (group.workload().isUpgraded() && !group.faultBudget().isByzantine(replicaId)) {
            group.log()
                    .violate(Violation.ofIncompatibleRelease(
                            group.nowMicros(), replicaId, replica.executed(), incompatible.getMessage()));
        } else if (!group.faultBudget().isByzantine(replicaId)) {
            group.log()
                    .violate(new Violation(
                            AGREEMENT,
                            group.nowMicros(),
                            replicaId,
                            replica.executed(),
                            "it stops: " + incompatible.getMessage()));
        }
        if (replica == group.replica(replicaId)) {
            crash(replicaId);
        }
        replica.crash();
    }

    private void stop(int replicaId, SimReplica replica, String bug) {
        replica.crash();
        group.log().publish(new Failed(group.nowMicros(), replicaId, bug));
    }

    public void crash(int replicaId) {
        if (!group.replica(replicaId).isCrashed()) {
            boots.ifPresent(polled -> polled.crashed(replicaId));
            group.transport().connections().close(replicaId);
        }
        endReplica(replicaId, group.deployment().forgets());
    }

    /** Ends a replica within its process, and starts it as a new incarnation. The reason can follow "because". */
    void quarantineFiles(int replicaId, String reason) {
        endReplica(replicaId, group.deployment().forgets());
        group.replica(replicaId).disk().apply(DiskOutcome.KILLED);
        setAmnesiac(replicaId);
        group.replica(replicaId).start(Optional.of(reason));
        group.log().publish(new Restarted(group.nowMicros(), replicaId, DiskOutcome.KILLED));
    }

    /** The replica has closed its log in good order, and starts again within its process. */
    private void reboot(int replicaId) {
        reboots.add(replicaId);
        endReplica(replicaId, /* losesVotes= */ false);
        group.replica(replicaId).disk().settle();
        group.replica(replicaId).disk().apply(DiskOutcome.KILLED);
        group.after(0, () -> {
            if (group.replica(replicaId).isCrashed()) {
                startReplica(replicaId);
                group.log().publish(new Restarted(group.nowMicros(), replicaId, DiskOutcome.KILLED));
            }
        });
    }

    private void endReplica(int replicaId, boolean losesVotes) {
        if (!group.replica(replicaId).isCrashed()) {
            group.replica(replicaId).crash();
            group.replica(replicaId).disk().halt();
            group.replica(replicaId).clock().forget();
            if (losesVotes && isOn(replicaId)) {
                setAmnesiac(replicaId);
            }
            group.log().publish(new Crashed(group.nowMicros(), replicaId));
        }
    }

    /**
     * Restarts a crashed replica from its disk. If it may have lost votes, it counts against f until a new incarnation
     * is a durable member. Without durable votes it counts from its crash on.
     */
    public void restart(int replicaId, DiskOutcome found) {
        if (!group.replica(replicaId).isCrashed() || !isOn(replicaId)) {
            return;
        }
        group.log().restarts(replicaId, found);
        group.replica(replicaId).disk().apply(found);
        if (found.forgetsVotes()) {
            handlerFaults.forgets(replicaId);
            setAmnesiac(replicaId);
        }
        if (found.deceives()) {
            group.faultBudget().isDeceived(replicaId);
        }
        boots.ifPresentOrElse(polled -> polled.restart(replicaId, found), () -> startReplica(replicaId));
        group.log().publish(new Restarted(group.nowMicros(), replicaId, found));
    }

    /** The replica counts against f until a new incarnation is a durable member. */
    public void setAmnesiac(int replicaId) {
        group.faultBudget().forgets(replicaId, group.replica(replicaId).latestIncarnation());
    }

    /** From now on, some installs of a state take several leader timeouts. Such a replica is as absent as a paused one. */
    public void slowDownInstalls() {
        hasSlowInstalls = true;
    }

    boolean hasSlowInstalls() {
        return hasSlowInstalls;
    }
}
