package org.kingcobra.sim.internal.script;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.event.SimEvent.CrashInjected;
import org.kingcobra.sim.internal.event.SimEvent.Healed;
import org.kingcobra.sim.internal.group.RuntimeSignals;
import org.kingcobra.sim.internal.group.SimClient;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/** Injects the faults of a plan into a group, until {@link #heal} is called. */
final class FaultInjector {
    private record Condition(String what, int replicaId) {}

    private final SimGroup group;
    private final boolean beyondBudget;
    private final ByzantineReplicas byzantine;
    private final List<Fault.Partition> partitions = new ArrayList<>();
    private final List<Fault.OneWay> oneWays = new ArrayList<>();
    private final List<LinkPolicy> policies = new ArrayList<>();
    private final List<Fault.Clog> clogs = new ArrayList<>();
    private final TreeMap<FaultKind, Long> counts = new TreeMap<>();
    private final TreeMap<Integer, CrashPoint> crashPoints = new TreeMap<>();
    private final Map<Condition, Integer> conditions = new HashMap<>(); // never iterated
    private final Set<Integer> rotting = new TreeSet<>();
    private final Set<Integer> refusingWrites = new TreeSet<>();
    private final CrashPointMapper occasions = new CrashPointMapper();
    private final RuntimeSignals signals;
    private IntPredicate isSilent = node -> false;
    private int healings;

    FaultInjector(SimGroup group, boolean beyondBudget) {
        this.group = group;
        this.beyondBudget = beyondBudget;
        this.byzantine = new ByzantineReplicas(group);
        this.signals = new RuntimeSignals(group);
    }

    ByzantineReplicas byzantine() {
        return byzantine;
    }

    /** Drops the messages of each node while it meets this condition, also after {@link #heal}. */
    void setSilent(IntPredicate condition) {
        isSilent = condition;
    }

    /** The times of the faults count from now. */
    void schedule(List<Fault> faults) {
        faults.forEach(this::schedule);
        group.network().setReachability(this::reaches);
        group.transport().afterSending(this::crashIfPlanned);
    }

    private void crashIfPlanned(int from, SimMessage message) {
        if (!crashPoints.isEmpty() && crashPoints.containsKey(from)) {
            crashAt(from, occasions.of(message));
        }
    }

    private void crashAt(int replicaId, CrashPoint when) {
        if (crashPoints.remove(replicaId, when) && crash(replicaId, when)) {
            count(FaultKind.CRASH);
        }
    }

    /** Ends all faults except Byzantine behavior, and restarts each crashed replica. */
    void heal() {
        healings++;
        conditions.clear();
        group.log().publish(new Healed(group.nowMicros()));
        crashPoints.clear();
        partitions.clear();
        oneWays.clear();
        policies.clear();
        applyPolicies();
        clogs.forEach(this::unclog);
        clogs.clear();
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            group.replica(replicaId).disk().setFull(false);
            group.replica(replicaId).disk().setFailing(false);
            group.replica(replicaId).disk().setSlow(false);
            group.replica(replicaId).disk().setStalling(false);
            group.replica(replicaId).disk().setHung(false);
            group.replica(replicaId).clock().repair();
            group.replica(replicaId).clock().resume();
            group.machines().restart(replicaId, DiskOutcome.SYNCED_PREFIX);
        }
    }

    /** The number of faults that have begun, by kind. A crash at a protocol step counts once the step was taken. */
    SortedMap<FaultKind, Long> counts() {
        return counts;
    }

    /** How often each Byzantine behavior took effect. */
    SortedMap<Behavior, Long> behaviors() {
        return byzantine.effects();
    }

    private boolean reaches(int from, int to) {
        for (Fault.Partition partition : partitions) {
            if (partition.cuts(from, to)) {
                group.marks().reach(Mark.MESSAGE_CUT_OFF);
                return false;
            }
        }
        for (Fault.OneWay oneWay : oneWays) {
            if (oneWay.senders().contains(from) && oneWay.receivers().contains(to)) {
                group.marks().reach(Mark.MESSAGE_CUT_OFF);
                return false;
            }
        }
        return !isSilent.test(from);
    }

    /** Runs an action after a delay, unless {@link #heal} comes first. */
    void unlessHealed(long delayMicros, Runnable action) {
        int before = healings;
        group.after(delayMicros, () -> {
            if (healings == before) {
                action.run();
            }
        });
    }

    private void unclog(Fault.Clog clog) {
        group.network().unclog(clog.from(), clog.to());
        signals.open(clog.to(), clog.from());
    }

    private void applyPolicies() {
        group.network().setPolicy(policies.stream().reduce(LinkPolicy.RELIABLE, LinkPolicy::and));
    }

    private void count(FaultKind kind) {
        counts.merge(kind, 1L, Math::addExact);
    }

    /** @param begin starts the fault, and returns whether it has had an effect */
    private void at(Fault fault, BooleanSupplier begin) {
        unlessHealed(fault.during().fromMicros(), () -> {
            if (begin.getAsBoolean()) {
                count(fault.kind());
            }
        });
    }

    private void during(Fault fault, Runnable begin, Runnable end) {
        at(fault, () -> {
            begin.run();
            return true;
        });
        if (fault.during().untilMicros() < TimeSpan.EVER_MICROS) {
            unlessHealed(fault.during().untilMicros(), end);
        }
    }

    /** Keeps a replica in a condition until the last of the overlapping faults that cause it has ended. */
    private void applyDuring(Fault fault, Condition condition, Runnable begin, Runnable end) {
        during(
                fault,
                () -> {
                    conditions.merge(condition, 1, Math::addExact);
                    begin.run();
                },
                () -> {
                    if (conditions.merge(condition, -1, Math::addExact) == 0) {
                        end.run();
                    }
                });
    }

    /** Crashes the replica, and returns whether it did. If a crash loses votes, the fault budget must allow it. */
    private boolean crash(int replicaId, CrashPoint when) {
        boolean crashes =
                !group.replica(replicaId).isCrashed() && (!group.deployment().forgets() || mayBecomeFaulty(replicaId));
        if (crashes) {
            group.log().publish(new CrashInjected(group.nowMicros(), replicaId, when));
            group.machines().crash(replicaId);
            signals.crashed(replicaId);
        }
        return crashes;
    }

    /**
     * Whether the fault budget allows this replica to become faulty. One that has just got a new key counts as amnesiac without the
     * budget's consent, so it may fail only if the others leave room for it.
     */
    private boolean mayBecomeFaulty(int replicaId) {
        int others = group.faultBudget().count(group.replicaCount())
                - (group.faultBudget().isFaulty(replicaId) ? 1 : 0);
        return beyondBudget
                || (group.faultBudget().isByzantine(replicaId)
                        && group.faultBudget().isFaulty(replicaId))
                || others < group.identities().membership().size().f();
    }

    private void schedule(Fault fault) {
        if (fault instanceof Fault.OfReplica local && !group.isReplica(local.replicaId())) {
            return; // The shrinker keeps the plan when it tries a smaller group.
        }
        switch (fault) {
            case Fault.Crash crash -> at(crash, () -> planCrash(crash));
            case Fault.Partition partition ->
                during(partition, () -> partitions.add(partition), () -> partitions.remove(partition));
            case Fault.OneWay oneWay -> during(oneWay, () -> oneWays.add(oneWay), () -> oneWays.remove(oneWay));
            case Fault.Links links -> during(links, () -> beginLinks(links.policy()), () -> endLinks(links.policy()));
            case Fault.Clog clog -> during(clog, () -> beginClog(clog), () -> endClog(clog));
            case Fault.Restart restart -> scheduleRestart(restart);
            case Fault.Pause pause -> schedulePause(pause);
            case Fault.Skew skew -> scheduleSkew(skew);
            case Fault.DiskFault disk -> scheduleDisk(disk);
            case Fault.Byzantine misbehavior -> scheduleByzantine(misbehavior);
            case Fault.Twins twins -> scheduleTwins(twins);
            case Fault.ClientFault client -> scheduleClient(client);
        }
    }

    private boolean planCrash(Fault.Crash fault) {
        if (fault.when() == CrashPoint.AT_ONCE) {
            return crash(fault.replicaId(), fault.when());
        }
        crashPoints.put(fault.replicaId(), fault.when());
        if (fault.when() == CrashPoint.HANDS_OVER) {
            signals.handOver(fault.replicaId(), () -> crashAt(fault.replicaId(), CrashPoint.HANDS_OVER));
        }
        return false; // The crash comes later.
    }

    private void scheduleRestart(Fault.Restart fault) {
        if (fault.found() == DiskOutcome.FULL) {
            refusingWrites.add(fault.replicaId());
        }
        at(fault, () -> restart(fault.replicaId(), fault.found()));
    }

    /** If the budget does not allow another amnesiac replica, the disk keeps the votes. */
    private boolean restart(int replicaId, DiskOutcome found) {
        if (!group.replica(replicaId).isCrashed()) {
            return false;
        }
        boolean allowed = !found.forgetsVotes() || mayBecomeFaulty(replicaId);
        group.machines().restart(replicaId, allowed ? found : DiskOutcome.SYNCED_PREFIX);
        group.replica(replicaId).disk().setFull(found == DiskOutcome.FULL);
        return true;
    }

    private void schedulePause(Fault.Pause fault) {
        SimClock clock = group.replica(fault.replicaId()).clock();
        applyDuring(fault, new Condition("paused", fault.replicaId()), () -> pause(fault.replicaId()), clock::resume);
    }

    private void pause(int replicaId) {
        if (!group.replica(replicaId).isCrashed()) {
            group.marks().reach(Mark.PAUSED);
            group.replica(replicaId).clock().pause();
        }
    }

    private void scheduleSkew(Fault.Skew fault) {
        SimClock clock = group.replica(fault.replicaId()).clock();
        applyDuring(fault, new Condition("skewed", fault.replicaId()), () -> skewClock(fault), clock::repair);
    }

    private void skewClock(Fault.Skew fault) {
        group.marks().reach(Mark.SKEWED);
        SimClock clock = group.replica(fault.replicaId()).clock();
        boolean isWrongDate = fault.jumpMicros() >= Fault.Skew.WRONG_DATE_MICROS;
        clock.skew(fault.ratePpm(), isWrongDate ? 0 : fault.jumpMicros());
        if (isWrongDate) {
            clock.setDateErrorMicros(fault.jumpMicros());
        }
    }

    private void beginLinks(LinkPolicy policy) {
        policies.add(policy);
        applyPolicies();
    }

    private void endLinks(LinkPolicy policy) {
        policies.remove(policy);
        applyPolicies();
    }

    private void beginClog(Fault.Clog fault) {
        group.marks().reach(Mark.MESSAGE_CLOGGED);
        clogs.add(fault);
        group.network().clog(fault.from(), fault.to());
        signals.close(fault.to(), fault.from());
    }

    private void endClog(Fault.Clog fault) {
        clogs.remove(fault);
        if (clogs.stream().noneMatch(other -> other.from() == fault.from() && other.to() == fault.to())) {
            unclog(fault);
        }
    }

    private void scheduleDisk(Fault.DiskFault fault) {
        if (fault.what() == FaultKind.DiskFaultKind.FULL || fault.what() == FaultKind.DiskFaultKind.FAILING) {
            refusingWrites.add(fault.replicaId());
        }
        applyDuring(
                fault,
                new Condition("disk " + fault.what(), fault.replicaId()),
                () -> setDisk(fault, true),
                () -> setDisk(fault, false));
    }

    private void setDisk(Fault.DiskFault fault, boolean isSo) {
        SimDisk disk = group.replica(fault.replicaId()).disk();
        switch (fault.what()) {
            case FULL -> disk.setFull(isSo);
            case FAILING -> disk.setFailing(isSo);
            case SLOW -> disk.setSlow(isSo);
            case STALLING -> disk.setStalling(isSo);
            case HUNG -> disk.setHung(isSo);
            case ROTTING -> rot(fault.replicaId());
        }
    }

    /** Such a replica keeps its votes, so it does not count against f. Some correct peer must still have each page. */
    private void rot(int replicaId) {
        if (group.deployment().forgets() && refusingWrites.contains(replicaId)) {
            return; // In mode ASYNC a restart keeps the votes only if the disk takes the record of a clean stop.
        }
        List<Page> pages = new ArrayList<>();
        group.replica(replicaId)
                .executor()
                .ifPresent(executor -> executor.state().forEachStoredPage(pages::add));
        if (!pages.isEmpty()
                && (rotting.contains(replicaId)
                        || rotting.size()
                                < group.identities().membership().size().f())) {
            rotting.add(replicaId);
            group.replica(replicaId).disk().rotPage(Lists.transform(pages, Page::digest));
        }
    }

    /** The replica counts as faulty from the start of the run, so no invariant judges it. */
    private void scheduleByzantine(Fault.Byzantine fault) {
        if (mayBecomeFaulty(fault.replicaId())) {
            group.faultBudget().setByzantine(fault.replicaId());
            at(fault, () -> true);
            byzantine.misbehave(
                    fault.replicaId(),
                    fault.behavior(),
                    group.nowMicros() + fault.during().fromMicros(),
                    group.nowMicros() + fault.during().untilMicros());
        }
    }

    private void scheduleTwins(Fault.Twins fault) {
        if (mayBecomeFaulty(fault.replicaId())) {
            group.faultBudget().setByzantine(fault.replicaId());
            at(fault, () -> true);
            group.after(fault.during().fromMicros(), () -> startTwins(fault));
        }
    }

    private void startTwins(Fault.Twins fault) {
        TwinReplica twins = TwinReplica.start(group, rounds(fault.replicaId()));
        TimeSpan during = fault.during();
        if (during.untilMicros() < TimeSpan.EVER_MICROS) {
            group.after(during.untilMicros() - during.fromMicros(), twins::leave);
        }
    }

    private TwinScenario rounds(int replicaId) {
        RandomStream random = group.random("twins " + replicaId);
        return TwinScenario.random(
                group.replicaCount(), replicaId, group.settings().leaderTimeoutMicros(), random);
    }

    private void scheduleClient(Fault.ClientFault fault) {
        if (fault.client() < group.clients().all().size()
                && !group.clients().all().get(fault.client()).setsUp()) {
            SimClient client = group.clients().all().get(fault.client());
            client.turnDishonest();
            during(fault, () -> client.misbehave(Optional.of(fault.what())), () -> client.misbehave(Optional.empty()));
        }
    }
}
