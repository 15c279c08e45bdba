package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.VERSION_SWITCH;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.VersionMissing;
import org.kingcobra.sim.internal.group.RuntimeSignals;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * The operator of a rolling upgrade. It restarts each replica with the new release, and rolls some back for a while. It
 * orders the switch where a replica holds it up. Byzantine replicas announce random versions meanwhile.
 *
 * <p>It checks {@code version-switch}: a service switches only if all correct voters have had the new release, or a
 * quorum and the authority has ordered it. A correct replica stops only for such a switch.
 */
final class SimUpgrade extends OperatorScript {
    private static final int POLLS_PER_TIMEOUT = 4;
    private static final int POLLS_WITHOUT_BUDGET_MAX = 64;
    private static final int CLAIMED_VERSION_MAX = 3;

    private final RandomStream random;
    private final RuntimeSignals signals;
    private final BitSet everUpgraded = new BitSet();
    private final BitSet stopped = new BitSet();
    private final List<ServiceStatus> first;
    private long healAtMicros;
    private long operation;
    private int pollsWithoutBudget;
    private boolean hasOrdered;
    private boolean hasSwitched;

    SimUpgrade(SimGroup group) {
        super(group);
        this.random = group.random("upgrade");
        this.signals = new RuntimeSignals(group);
        this.first = group.services()
                .newExecutor(group.session().earlierMounts(), group.services().executorOptions())
                .state()
                .services();
    }

    /** Generates the script, most of which runs while there are faults. */
    void start(long faultsEndMicros) {
        healAtMicros = faultsEndMicros;
        List<Integer> order = new ArrayList<>();
        IntStream.range(0, group.replicaCount())
                .forEach(replicaId -> order.add(random.below(order.size() + 1), replicaId));
        boolean mayStop = !group.deployment().forgets(); // A replica that stops must not cost the group its votes.
        int rolledBack = mayStop && random.below(2) == 0 ? random.below(order.size()) : -1;
        boolean ordersEarly = mayStop && random.below(3) == 0;
        steps.add(new Step("the first services", each -> each.state().hasServices()));
        for (int i = 0; i < order.size(); i++) {
            if (ordersEarly && i == order.size() - 1) {
                steps.add(new Step("an early order", this::order));
            }
            install(order.get(i), true);
            if (i == rolledBack) {
                install(order.get(random.below(i + 1)), false);
            }
        }
        order.forEach(replicaId -> install(replicaId, true));
        steps.add(new Step(
                "the new versions to become active",
                executor -> isComplete(executor.state()) || (isHeldUp() && !order(executor))));
        pollLater();
    }

    private void install(int replicaId, boolean isNew) {
        steps.add(new Step(
                "replica " + replicaId + " to get the " + (isNew ? "new" : "old") + " release",
                executor -> tryInstall(replicaId, isNew)));
    }

    /** If a restart costs the votes, it waits for the fault budget. If that stays used up, the replica keeps its release. */
    private boolean tryInstall(int replicaId, boolean isNew) {
        int f = group.identities().genesis().size().f();
        boolean runs = !group.replica(replicaId).isCrashed();
        if (group.services().isUpgraded(replicaId) == isNew) {
            return true;
        } else if (runs
                && group.deployment().forgets()
                && !group.faultBudget().isFaulty(replicaId)
                && group.faultBudget().count(group.replicaCount()) >= f) {
            return group.nowMicros() >= healAtMicros && ++pollsWithoutBudget > POLLS_WITHOUT_BUDGET_MAX;
        }
        group.services().setUpgraded(replicaId, isNew);
        everUpgraded.set(replicaId);
        if (!isNew) {
            group.marks().reach(Mark.RELEASE_ROLLED_BACK);
        }
        if (runs) {
            group.machines().crash(replicaId);
            signals.crashed(replicaId);
        }
        if (runs || stopped.get(replicaId)) {
            group.after(
                    random.exponential(1 + healAtMicros / 100),
                    () -> group.machines().restart(replicaId, DiskOutcome.SYNCED_PREFIX));
        }
        return true;
    }

    private boolean isComplete(GroupState state) {
        return state.services().stream()
                        .filter(service -> service.activeVersion() == service.newestVersion())
                        .count()
                == group.session().mounts().size();
    }

    private boolean isHeldUp() {
        return IntStream.range(0, group.replicaCount())
                .anyMatch(replicaId -> group.faultBudget().isByzantine(replicaId)
                        || !group.services().isUpgraded(replicaId));
    }

    /** Orders every switch, unless a correct replica would stop and lose its votes. Returns whether it did. */
    private boolean order(BatchExecutor executor) {
        if (group.deployment().forgets()
                && IntStream.range(0, group.replicaCount())
                        .anyMatch(replicaId -> !group.faultBudget().isByzantine(replicaId)
                                && !group.services().isUpgraded(replicaId))) {
            return false;
        }
        hasOrdered = true;
        group.identities().approvers().forEach(key -> approveSwitches(key, executor.state()));
        return true;
    }

    private void approveSwitches(Identity authority, GroupState state) {
        operation = Math.max(operation + group.session().mounts().size(), state.firstFreeOperation(authority.id()));
        List<RequestedOperation> orders = group.session().mounts().stream()
                .map(mount -> new RequestedOperation(
                        CoreRequests.TAG,
                        AuthorityCommands.upgrade(mount.tag(), mount.newestVersion())
                                .in(state.configurations().newest().number())))
                .toList();
        send(sign(authority, operation, orders, state));
    }

    private void pollLater() {
        long delayMicros = group.nowMicros() < healAtMicros
                ? random.exponential(1 + healAtMicros / (3L * group.replicaCount()))
                : group.settings().leaderTimeoutMicros() / POLLS_PER_TIMEOUT;
        group.after(delayMicros, this::poll);
    }

    private void poll() {
        group.progress()
                .newestState(replicaId -> !group.faultBudget().isByzantine(replicaId))
                .ifPresent(this::proceed);
        if (!steps.isEmpty()) {
            pollLater();
        }
    }

    private void proceed(BatchExecutor executor) {
        if (group.nowMicros() < healAtMicros) {
            IntStream.range(0, group.replicaCount())
                    .filter(group.faultBudget()::isByzantine)
                    .forEach(replicaId -> announceFalsely(replicaId, executor.state()));
        }
        if (steps.element().attempt().test(executor)) {
            steps.remove();
            progressMicros = group.nowMicros();
        }
    }

    /** It claims random versions of some services, which its code may lack. */
    private void announceFalsely(int replicaId, GroupState state) {
        List<Mount> claimed = group.session().mounts().stream()
                .filter(mount -> random.below(4) > 0)
                .map(mount -> {
                    int newest = 1 + random.below(CLAIMED_VERSION_MAX);
                    return mount.withVersions(1 + random.below(newest), newest);
                })
                .toList();
        Identity key = group.identities().replica(replicaId);
        long number = state.firstFreeOperation(key.id());
        ByteString announcement = group.services()
                .newExecutor(claimed, group.services().executorOptions())
                .announcement();
        group.transport()
                .broadcast(replicaId, new SimMessage.Request(group.identities().sign(replicaId, number, announcement)));
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            onExecuted(executed);
        } else if (event instanceof VersionMissing missing) {
            stopped.set(missing.replicaId());
            group.marks().reach(Mark.STOPPED_WITHOUT_VERSION);
        }
    }

    private void onExecuted(Executed event) {
        int replicaId = event.replicaId();
        if (group.faultBudget().isByzantine(replicaId)) {
            return;
        }
        BatchExecutor executor = group.replica(replicaId).executor().orElseThrow();
        for (ServiceStatus service : executor.switched()) {
            if (first.stream()
                    .noneMatch(old -> old.tag() == service.tag() && old.newestVersion() >= service.activeVersion())) {
                hasSwitched = true;
                judge(replicaId, event.sequence(), executor.state().configuration(), service);
            }
        }
    }

    private void judge(int replicaId, long sequence, Configuration configuration, ServiceStatus service) {
        long able = configuration.voters().stream()
                .filter(voter -> everUpgraded.get(voter) || group.faultBudget().isByzantine(voter))
                .count();
        int needed = hasOrdered
                ? configuration.size().quorum()
                : configuration.size().n();
        group.marks().reach(able < configuration.size().n() ? Mark.VERSION_ORDERED : Mark.VERSION_SWITCHED);
        if (able < needed) {
            group.log()
                    .violate(new Violation(
                            VERSION_SWITCH,
                            group.nowMicros(),
                            replicaId,
                            sequence,
                            service.name() + " switches to version " + service.activeVersion() + " although " + able
                                    + " voters can have announced it, and " + needed + " must"));
        }
    }

    /** To be called when the run is over. */
    void end() {
        stopped.stream()
                .filter(replicaId -> !hasSwitched && !group.faultBudget().isByzantine(replicaId))
                .forEach(replicaId -> group.log()
                        .violate(VERSION_SWITCH, replicaId, "it has stopped for a version that never came into force"));
    }
}
