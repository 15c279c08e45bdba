package org.kingcobra.sim.internal.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.kingcobra.sim.check.SimEvent.CrashInjected;
import org.kingcobra.sim.check.SimEvent.Healed;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.kernel.SimClock;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/** Does to a group what a plan says, until it is told to heal it. */
final class FaultInjector {
    private record Ailment(String what, int replicaId) implements Comparable<Ailment> {
        @Override
        public int compareTo(Ailment other) {
            return Comparator.comparing(Ailment::what)
                    .thenComparing(Ailment::replicaId)
                    .compare(this, other);
        }
    }

    private final SimGroup group;
    private final boolean beyondBudget;
    private final ByzantineReplicas byzantine;
    private final List<Fault.Partition> partitions = new ArrayList<>();
    private final List<Fault.OneWay> oneWays = new ArrayList<>();
    private final List<LinkPolicy> policies = new ArrayList<>();
    private final List<Fault.Clog> clogs = new ArrayList<>();
    private final TreeMap<FaultKind, Long> counts = new TreeMap<>();
    private final TreeMap<Integer, CrashPoint> ambushes = new TreeMap<>();
    private final TreeMap<Ailment, Integer> ailments = new TreeMap<>();
    private final Occasions occasions = new Occasions();
    private final RuntimeSignals hints;
    private boolean healed;

    FaultInjector(SimGroup group, boolean beyondBudget) {
        this.group = group;
        this.beyondBudget = beyondBudget;
        this.byzantine = new ByzantineReplicas(group);
        this.hints = new RuntimeSignals(group);
    }

    /** To be called before the group starts. */
    void schedule(List<Fault> faults) {
        faults.forEach(fault -> fault.match(new Scheduling()));
        group.network().setReachability(this::reaches);
        group.afterSending(this::springAmbush);
    }

    private void springAmbush(int from, SimMessage message) {
        if (!ambushes.isEmpty() && ambushes.containsKey(from)) {
            spring(from, occasions.of(message));
        }
    }

    private void spring(int replicaId, CrashPoint when) {
        if (ambushes.remove(replicaId, when) && crash(replicaId, when)) {
            count(FaultKind.CRASH);
        }
    }

    /** All faults end, but what Byzantine seats say; a replica that has crashed starts again. */
    void heal() {
        healed = true;
        group.publish(new Healed(group.nowMicros()));
        ambushes.clear();
        partitions.clear();
        oneWays.clear();
        policies.clear();
        applyPolicies();
        clogs.forEach(this::unclog);
        clogs.clear();
        for (int replicaId = 0; replicaId < group.replicaCount(); replicaId++) {
            group.disk(replicaId).setFull(false);
            group.disk(replicaId).setFailing(false);
            group.disk(replicaId).setSlow(false);
            group.clock(replicaId).skew(0, 0);
            group.clock(replicaId).resume();
            group.restart(replicaId, DiskOutcome.SYNCED_PREFIX);
        }
    }

    /** How many have begun, by kind; a crash that is to come at some step counts once that step was taken. */
    SortedMap<FaultKind, Long> counts() {
        return counts;
    }

    /** How often each Byzantine behaviour took effect. */
    SortedMap<Behaviour, Long> behaviours() {
        return byzantine.told();
    }

    private boolean reaches(int from, int to) {
        for (Fault.Partition partition : partitions) {
            if (partition.cuts(from, to)) {
                group.reach(Mark.MESSAGE_CUT_OFF);
                return false;
            }
        }
        for (Fault.OneWay oneWay : oneWays) {
            if (oneWay.senders().contains(from) && oneWay.receivers().contains(to)) {
                group.reach(Mark.MESSAGE_CUT_OFF);
                return false;
            }
        }
        return true;
    }

    private void unclog(Fault.Clog clog) {
        group.network().unclog(clog.from(), clog.to());
        hints.open(clog.to(), clog.from());
    }

    private void applyPolicies() {
        group.network().setPolicy(policies.stream().reduce(LinkPolicy.RELIABLE, LinkPolicy::and));
    }

    private void count(FaultKind kind) {
        counts.merge(kind, 1L, Math::addExact);
    }

    /** @param begin whether it has had an effect */
    private void at(Fault fault, BooleanSupplier begin) {
        group.after(fault.during().fromMicros(), () -> {
            if (!healed && begin.getAsBoolean()) {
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
            group.after(fault.during().untilMicros(), () -> {
                if (!healed) {
                    end.run();
                }
            });
        }
    }

    /** Something that ails a seat until the last of the faults that say so has ended. */
    private void ails(Fault fault, Ailment ailment, Runnable begin, Runnable end) {
        during(
                fault,
                () -> {
                    ailments.merge(ailment, 1, Math::addExact);
                    begin.run();
                },
                () -> {
                    if (ailments.merge(ailment, -1, Math::addExact) == 0) {
                        end.run();
                    }
                });
    }

    /** Where a crash costs a replica its votes, only as many may crash as may be faulty; whether it did. */
    private boolean crash(int replicaId, CrashPoint when) {
        boolean happens =
                !group.replica(replicaId).isCrashed() && (!group.deployment().forgets() || mayBecomeFaulty(replicaId));
        if (happens) {
            group.publish(new CrashInjected(group.nowMicros(), replicaId, when));
            group.crash(replicaId);
            hints.crashed(replicaId);
        }
        return happens;
    }

    private boolean isSeat(int replicaId) {
        return replicaId < group.replicaCount();
    }

    /** Whether one more seat may be faulty: the budget that keeps faults survivable. */
    private boolean mayBecomeFaulty(int replicaId) {
        return beyondBudget
                || group.isFaulty(replicaId)
                || group.faultySeats() < group.identities().membership().size().f();
    }

    private final class Scheduling implements Fault.Cases<Boolean> {
        @Override
        public Boolean crash(Fault.Crash fault) {
            if (isSeat(fault.replicaId())) {
                at(fault, () -> ambush(fault));
            }
            return true;
        }

        private boolean ambush(Fault.Crash fault) {
            if (fault.when() == CrashPoint.AT_ONCE) {
                return FaultInjector.this.crash(fault.replicaId(), fault.when());
            }
            ambushes.put(fault.replicaId(), fault.when());
            if (fault.when() == CrashPoint.HANDS_OVER) {
                hints.handOver(fault.replicaId(), () -> spring(fault.replicaId(), CrashPoint.HANDS_OVER));
            }
            return false; // not yet
        }

        @Override
        public Boolean restart(Fault.Restart fault) {
            if (isSeat(fault.replicaId())) {
                at(fault, () -> restart(fault.replicaId(), fault.found()));
            }
            return true;
        }

        /** Where the budget does not allow another seat to forget its votes, the disk turns out to have kept them. */
        private boolean restart(int replicaId, DiskOutcome found) {
            if (!group.replica(replicaId).isCrashed()) {
                return false;
            }
            boolean allowed = !found.forgetsVotes() || mayBecomeFaulty(replicaId);
            group.restart(replicaId, allowed ? found : DiskOutcome.SYNCED_PREFIX);
            group.disk(replicaId).setFull(found == DiskOutcome.FULL);
            return true;
        }

        @Override
        public Boolean pause(Fault.Pause fault) {
            if (isSeat(fault.replicaId())) {
                SimClock clock = group.clock(fault.replicaId());
                ails(fault, new Ailment("paused", fault.replicaId()), () -> pause(fault.replicaId()), clock::resume);
            }
            return true;
        }

        private void pause(int replicaId) {
            if (!group.replica(replicaId).isCrashed()) {
                group.reach(Mark.PAUSED);
                group.clock(replicaId).pause();
            }
        }

        @Override
        public Boolean skew(Fault.Skew fault) {
            if (isSeat(fault.replicaId())) {
                SimClock clock = group.clock(fault.replicaId());
                ails(fault, new Ailment("skewed", fault.replicaId()), () -> skewClock(fault), () -> clock.skew(0, 0));
            }
            return true;
        }

        private void skewClock(Fault.Skew fault) {
            group.reach(Mark.SKEWED);
            group.clock(fault.replicaId()).skew(fault.ratePpm(), fault.jumpMicros());
        }

        @Override
        public Boolean partition(Fault.Partition fault) {
            during(fault, () -> partitions.add(fault), () -> partitions.remove(fault));
            return true;
        }

        @Override
        public Boolean oneWay(Fault.OneWay fault) {
            during(fault, () -> oneWays.add(fault), () -> oneWays.remove(fault));
            return true;
        }

        @Override
        public Boolean links(Fault.Links fault) {
            during(fault, () -> beginLinks(fault.policy()), () -> endLinks(fault.policy()));
            return true;
        }

        private void beginLinks(LinkPolicy policy) {
            policies.add(policy);
            applyPolicies();
        }

        private void endLinks(LinkPolicy policy) {
            policies.remove(policy);
            applyPolicies();
        }

        @Override
        public Boolean clog(Fault.Clog fault) {
            during(fault, () -> beginClog(fault), () -> endClog(fault));
            return true;
        }

        private void beginClog(Fault.Clog fault) {
            group.reach(Mark.MESSAGE_CLOGGED);
            clogs.add(fault);
            group.network().clog(fault.from(), fault.to());
            hints.close(fault.to(), fault.from());
        }

        private void endClog(Fault.Clog fault) {
            clogs.remove(fault);
            if (clogs.stream().noneMatch(other -> other.from() == fault.from() && other.to() == fault.to())) {
                unclog(fault);
            }
        }

        @Override
        public Boolean disk(Fault.DiskFault fault) {
            if (isSeat(fault.replicaId())) {
                ails(
                        fault,
                        new Ailment("disk " + fault.what(), fault.replicaId()),
                        () -> setDisk(fault, true),
                        () -> setDisk(fault, false));
            }
            return true;
        }

        private void setDisk(Fault.DiskFault fault, boolean isSo) {
            SimDisk disk = group.disk(fault.replicaId());
            switch (fault.what()) {
                case FULL -> disk.setFull(isSo);
                case FAILING -> disk.setFailing(isSo);
                case SLOW -> disk.setSlow(isSo);
            }
        }

        /** Faulty from the beginning: what it will do is nobody's business to judge. */
        @Override
        public Boolean byzantine(Fault.Byzantine fault) {
            if (isSeat(fault.replicaId()) && mayBecomeFaulty(fault.replicaId())) {
                group.setFaulty(fault.replicaId());
                at(fault, () -> true);
                byzantine.misbehave(
                        fault.replicaId(),
                        fault.behaviour(),
                        fault.during().fromMicros(),
                        fault.during().untilMicros());
            }
            return true;
        }

        @Override
        public Boolean twins(Fault.Twins fault) {
            if (isSeat(fault.replicaId()) && mayBecomeFaulty(fault.replicaId())) {
                group.setFaulty(fault.replicaId());
                at(fault, () -> true);
                group.after(fault.during().fromMicros(), () -> placeTwins(fault));
            }
            return true;
        }

        private void placeTwins(Fault.Twins fault) {
            TwinReplica twins = TwinReplica.place(group, rounds(fault.replicaId()));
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

        @Override
        public Boolean client(Fault.ClientFault fault) {
            if (fault.client() < group.clients().size()
                    && !group.clients().get(fault.client()).setsUp()) {
                SimClient client = group.clients().get(fault.client());
                client.turnDishonest();
                during(
                        fault,
                        () -> client.misbehave(Optional.of(fault.what())),
                        () -> client.misbehave(Optional.empty()));
            }
            return true;
        }
    }
}
