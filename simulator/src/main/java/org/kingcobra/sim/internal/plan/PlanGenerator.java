package org.kingcobra.sim.internal.plan;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.Fault.Byzantine;
import org.kingcobra.sim.fault.Fault.ClientFault;
import org.kingcobra.sim.fault.Fault.Clog;
import org.kingcobra.sim.fault.Fault.Crash;
import org.kingcobra.sim.fault.Fault.DiskFault;
import org.kingcobra.sim.fault.Fault.Links;
import org.kingcobra.sim.fault.Fault.OneWay;
import org.kingcobra.sim.fault.Fault.Partition;
import org.kingcobra.sim.fault.Fault.Pause;
import org.kingcobra.sim.fault.Fault.Restart;
import org.kingcobra.sim.fault.Fault.Skew;
import org.kingcobra.sim.fault.Fault.Twins;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates fault plans. It knows only the protocol's timeouts and kinds of messages. An incident often begins just
 * when an earlier one has caused a leader change, and a replica often crashes in the middle of a broadcast.
 */
public final class PlanGenerator {
    private static final List<DiskOutcome> OUTCOMES =
            List.copyOf(EnumSet.complementOf(EnumSet.of(DiskOutcome.OLD_COPY)));

    /** A flood is an incident, which {@link #withExcesses} adds. The other two need long runs of their own. */
    private static final List<Behavior> LASTING =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Behavior.FLOODER, Behavior.STARVER, Behavior.READING_HOARDER)));

    private static final List<Long> SHORT_MICROS = List.of(500L, 3_000L, 20_000L);

    private static final Set<Behavior> DIVIDING =
            Sets.immutableEnumSet(Behavior.EQUIVOCATOR, Behavior.TWIN_PROPOSALS, Behavior.COLLUSION);

    private static final List<Behavior> EXPLOITING_CRASHES = List.of(Behavior.RECANTING, Behavior.HOARDER);

    private final RandomStream random;
    private final SwarmParameters swarm;
    private final List<Fault> faults = new ArrayList<>();
    private final List<Long> moments = new ArrayList<>();

    private PlanGenerator(RandomStream random, SwarmParameters swarm) {
        this.random = random;
        this.swarm = swarm;
    }

    public static FaultPlan generate(RandomStream random, SwarmParameters swarm) {
        PlanGenerator plans = new PlanGenerator(random, swarm);
        plans.faults.add(new Links(TimeSpan.ever(), swarm.links()));
        plans.addByzantineReplicas();
        List<FaultKind> kinds = swarm.enabled().stream()
                .filter(kind -> kind != FaultKind.BYZANTINE && kind != FaultKind.TWINS)
                .toList();
        for (int incident = 0; incident < swarm.incidents() && !kinds.isEmpty(); incident++) {
            plans.addIncident(random.pick(kinds));
        }
        return new FaultPlan(plans.faults);
    }

    /** Mostly makes f replicas Byzantine, because fewer find fewer bugs. Several of them often collude. */
    private void addByzantineReplicas() {
        if (!swarm.enabled().contains(FaultKind.BYZANTINE)) {
            return;
        }
        int choice = random.below(3); // It is the first leader, the second, or any replica.
        int first = Math.min(choice < 2 ? choice : random.below(swarm.replicas()), swarm.replicas() - 1);
        int apart = 1 + random.below(2); // They are neighbors, or have an honest one between them.
        if (swarm.f() > 1 && random.below(3) == 0) {
            addColluders(first, apart);
            return;
        }
        boolean areFewer = swarm.f() > 1 && random.below(3) == 0; // That leaves budget for amnesia.
        int byzantine = areFewer ? 1 + random.below(swarm.f()) : swarm.f();
        for (int i = 0; i < byzantine; i++) {
            int replicaId = (first + i * apart) % swarm.replicas();
            if (random.below(6) == 0) {
                faults.add(new Twins(replicaId, lastingWindow()));
                continue;
            }
            int behaviors = 1 + random.below(3);
            for (int misbehavior = 0; misbehavior < behaviors; misbehavior++) {
                addMisbehavior(replicaId, behavior(replicaId));
            }
        }
    }

    /** A replica that splits the others over two values often falsifies its STOPDATA too. */
    private void addMisbehavior(int replicaId, Behavior behavior) {
        TimeSpan window = lastingWindow();
        faults.add(new Byzantine(replicaId, window, behavior));
        boolean isFollowedUp = random.below(2) == 0;
        if (DIVIDING.contains(behavior) && isFollowedUp) {
            faults.add(new Byzantine(replicaId, TimeSpan.ever(), Behavior.FALSE_STOP_DATA));
        }
        if (EXPLOITING_CRASHES.contains(behavior)
                && isFollowedUp
                && swarm.enabled().contains(FaultKind.CRASH)) {
            addExploitedCrash(replicaId, behavior, window.fromMicros());
        }
    }

    /**
     * Adds the crash that the behavior exploits: of a replica after its WRITE, or of the next leader after its ACCEPT.
     */
    private void addExploitedCrash(int faulty, Behavior behavior, long at) {
        boolean isLeader = behavior == Behavior.HOARDER;
        int distance = isLeader ? 1 : 1 + random.below(swarm.replicas() - 1);
        int replicaId = (faulty + distance) % swarm.replicas();
        faults.add(new Crash(replicaId, at, isLeader ? CrashPoint.ACCEPTS : CrashPoint.WRITES));
        faults.add(new Restart(replicaId, at + random.exponential(4 * timeoutMicros()), keepingAll()));
    }

    /**
     * The first leader can misbehave for long, and mislead later ones. Only a leader after a change can misreport what
     * it starts from. So they do this more often.
     */
    private Behavior behavior(int replicaId) {
        if (replicaId > 1 || random.below(4) > 0) {
            return random.pick(LASTING);
        }
        return replicaId == 1 ? Behavior.FALSE_SYNC : random.pick(EXPLOITING_CRASHES);
    }

    /** The colluders begin together, and some have a second behavior. */
    private void addColluders(int first, int apart) {
        TimeSpan window = lastingWindow();
        for (int i = 0; i < swarm.f(); i++) {
            int replicaId = (first + i * apart) % swarm.replicas();
            faults.add(new Byzantine(replicaId, window, Behavior.COLLUSION));
            if (random.below(2) == 0) {
                faults.add(new Byzantine(replicaId, lastingWindow(), random.pick(LASTING)));
            }
        }
    }

    /** A span that lasts beyond the end of the faults, and mostly begins with the run. */
    private TimeSpan lastingWindow() {
        return random.below(3) > 0 ? TimeSpan.ever() : new TimeSpan(moment(), TimeSpan.EVER_MICROS);
    }

    private void addIncident(FaultKind kind) {
        switch (kind) {
            case CRASH, RESTART -> addCrash();
            case PAUSE -> faults.add(new Pause(replicaId(), window()));
            case SKEW -> faults.add(new Skew(replicaId(), window(), ratePpm(), random.exponential(timeoutMicros())));
            case PARTITION -> addPartitions();
            case ONE_WAY -> faults.add(new OneWay(window(), someNodes(), someNodes()));
            case LINKS -> faults.add(new Links(window(), burst()));
            case CLOG -> addClogs();
            case DISK -> addDiskFault();
            case CLIENT -> faults.add(new ClientFault(client(), window(), random.pick(ClientFaultKind.class)));
            case BYZANTINE, TWINS -> throw new IllegalArgumentException("expected a passing incident, got " + kind);
        }
    }

    private long timeoutMicros() {
        return swarm.settings().leaderTimeoutMicros();
    }

    /** Picks any time, a time soon after an earlier incident, or the time of the leader change that it causes. */
    private long moment() {
        long end = swarm.healAtMicros() * 19 / 20; // A later fault would end before it has an effect.
        long at = random.below((int) end);
        int how = moments.isEmpty() ? 0 : random.below(4);
        if (how == 1) {
            at = random.pick(moments) + random.exponential(random.pick(SHORT_MICROS));
        } else if (how >= 2) {
            long timeouts = 1L << random.below(3); // The leader timeout doubles.
            at = random.pick(moments) + timeouts * timeoutMicros() + random.exponential(random.pick(SHORT_MICROS));
        }
        long within = at < end ? at : random.below((int) end);
        moments.add(within);
        return within;
    }

    /** Generates a span from an instant to several timeouts long. */
    private TimeSpan window() {
        long from = moment();
        long mean = random.below(2) == 0 ? random.pick(SHORT_MICROS) : (1L << random.below(3)) * timeoutMicros();
        return new TimeSpan(from, Math.min(from + 1 + random.exponential(mean), TimeSpan.EVER_MICROS));
    }

    /** Picks a random replica, with a bias towards the first two leaders. */
    private int replicaId() {
        return random.below(3) == 0 ? random.below(Math.min(2, swarm.replicas())) : random.below(swarm.replicas());
    }

    /** Picks any client but the first, which stays honest so that liveness can be checked. */
    private int client() {
        return 1 + random.below(swarm.clients() - 1);
    }

    private int ratePpm() {
        return random.below(2 * Skew.RATE_MAX_PPM + 1) - Skew.RATE_MAX_PPM;
    }

    /** Crashes one replica, two neighbors, all at once, one repeatedly, or each leader in turn. */
    private void addCrash() {
        int how = random.below(8);
        if (how == 2) {
            addCrashLoop();
            return;
        }
        if (how == 3) {
            addLostLocks();
            return;
        }
        TimeSpan down = window();
        int crashing = how == 0 ? swarm.replicas() : how == 1 ? 2 : 1;
        int first = replicaId();
        for (int i = 0; i < crashing; i++) {
            int replicaId = (first + i) % swarm.replicas();
            CrashPoint when = crashing > 2 || random.below(2) == 0 ? CrashPoint.AT_ONCE : random.pick(CrashPoint.class);
            faults.add(new Crash(replicaId, down.fromMicros(), when));
            if (random.below(4) > 0) {
                long up = down.untilMicros() + random.exponential(random.pick(SHORT_MICROS));
                faults.add(new Restart(replicaId, up, outcome()));
            }
        }
    }

    /** Crashes a replica at the same step after each restart. */
    private void addCrashLoop() {
        int replicaId = replicaId();
        CrashPoint when = random.pick(CrashPoint.class);
        long at = moment();
        int crashes = 2 + random.below(3);
        for (int crash = 0; crash < crashes; crash++) {
            faults.add(new Crash(replicaId, at, when));
            at += 1 + random.exponential(random.pick(SHORT_MICROS));
            faults.add(new Restart(replicaId, at, keepingAll()));
            at += 1 + random.exponential(random.pick(SHORT_MICROS));
        }
    }

    /**
     * Crashes one leader after the other as soon as it is locked, and restarts it after the next has begun. A later
     * regency then sees several locks.
     */
    private void addLostLocks() {
        int first = replicaId();
        int leaders = 1 + random.below(3);
        long at = moment();
        for (int leader = 0; leader < leaders; leader++) {
            int replicaId = (first + leader) % swarm.replicas();
            long changed = at + timeoutMicros() + random.exponential(timeoutMicros());
            faults.add(new Crash(replicaId, at, CrashPoint.ACCEPTS));
            faults.add(new Restart(replicaId, changed + random.exponential(random.pick(SHORT_MICROS)), keepingAll()));
            at = changed;
        }
    }

    /**
     * Adds faults that exceed a replica's limits to some plans. A Byzantine replica floods a peer, and up to all clocks show a
     * wrong date.
     */
    public static FaultPlan withExcesses(RandomStream random, SwarmParameters swarm, FaultPlan plan) {
        PlanGenerator plans = new PlanGenerator(random, swarm);
        plans.faults.addAll(plan.faults());
        for (Fault fault : plan.faults()) {
            if (fault instanceof Byzantine faulty && random.below(8) == 0) {
                TimeSpan window = new TimeSpan(plans.moment(), TimeSpan.EVER_MICROS);
                plans.faults.add(new Byzantine(faulty.replicaId(), window, Behavior.FLOODER));
                break;
            }
        }
        if (swarm.enabled().contains(FaultKind.SKEW) && random.below(3) == 0) {
            long from = plans.moment();
            int first = plans.replicaId();
            for (int i = random.below(swarm.replicas()); i >= 0; i--) {
                TimeSpan window = new TimeSpan(from, from + 1 + random.exponential(swarm.healAtMicros() / 2));
                plans.faults.add(new Skew((first + i) % swarm.replicas(), window, 0, Skew.WRONG_DATE_MICROS));
            }
        }
        return new FaultPlan(plans.faults);
    }

    /** Lets one disk rot in most plans. The checks of the workload must not read the maps of replicas. */
    public static FaultPlan withRot(RandomStream random, SwarmParameters swarm, FaultPlan plan) {
        PlanGenerator plans = new PlanGenerator(random, swarm);
        plans.faults.addAll(plan.faults());
        int replicaId = plans.replicaId();
        for (int left = random.below(4); left > 0; left--) {
            plans.faults.add(new Fault.DiskFault(replicaId, plans.window(), DiskFaultKind.ROTTING));
        }
        return new FaultPlan(plans.faults);
    }

    /**
     * Adds a disk fault at any time, or while a replica catches up. That replica then crashes, often as it signs a
     * checkpoint that its disk may lack.
     */
    private void addDiskFault() {
        int replicaId = replicaId();
        TimeSpan window = window();
        DiskFaultKind what = random.pick(List.of(DiskFaultKind.FULL, DiskFaultKind.FAILING, DiskFaultKind.SLOW));
        if (what == DiskFaultKind.SLOW) {
            what = random.pick(List.of(DiskFaultKind.SLOW, DiskFaultKind.STALLING, DiskFaultKind.HUNG));
        }
        if (swarm.enabled().contains(FaultKind.CRASH) && random.below(2) == 0) {
            what = random.below(2) == 0 ? DiskFaultKind.FULL : what;
            long away = random.exponential((1L << random.below(4)) * timeoutMicros());
            faults.add(new Crash(replicaId, Math.max(0, window.fromMicros() - away)));
            faults.add(new Restart(replicaId, window.fromMicros(), keepingAll()));
            long up = window.untilMicros() + 1 + random.exponential(timeoutMicros());
            CrashPoint when = random.below(2) == 0 ? CrashPoint.SIGNS_CHECKPOINT : random.pick(CrashPoint.class);
            faults.add(new Crash(replicaId, window.untilMicros(), when));
            faults.add(new Restart(replicaId, up, keepingAll()));
        }
        faults.add(new DiskFault(replicaId, window, what));
    }

    /** Picks a random outcome that keeps the votes in at least half of the cases. */
    private DiskOutcome outcome() {
        return random.below(2) == 0 ? keepingAll() : random.pick(OUTCOMES);
    }

    /** Restores an old copy in half of the restarts that lose votes. Only a start as on the network notices that. */
    public static FaultPlan withOldCopies(RandomStream random, FaultPlan plan) {
        return new FaultPlan(plan.faults().stream()
                .map(fault ->
                        fault instanceof Restart restart && restart.found().forgetsVotes() && random.below(2) == 0
                                ? new Restart(restart.replicaId(), restart.atMicros(), DiskOutcome.OLD_COPY)
                                : fault)
                .toList());
    }

    /** The machine lost its power, or the replica's process alone has died. */
    private DiskOutcome keepingAll() {
        return random.pick(List.of(
                DiskOutcome.SYNCED_PREFIX, DiskOutcome.SYNCED_PREFIX, DiskOutcome.KILLED, DiskOutcome.FAILED_SYNC));
    }

    /** Adds one partition, or a series of them that each last about one leader change (Twins, OPODIS 2021). */
    private void addPartitions() {
        if (random.below(2) == 0) {
            faults.add(new Partition(window(), groups()));
            return;
        }
        int rounds = 2 + random.below(4);
        long from = moment();
        for (int round = 0; round < rounds; round++) {
            long until = from + 1 + timeoutMicros() / 2 + random.exponential(timeoutMicros());
            faults.add(new Partition(new TimeSpan(from, until), groups()));
            from = until;
        }
    }

    private List<List<Integer>> groups() {
        List<List<Integer>> groups = new ArrayList<>(List.of(new ArrayList<>(), new ArrayList<>()));
        boolean withClients = random.below(3) == 0;
        int bridge = random.below(4) == 0 ? random.below(swarm.replicas()) : -1;
        for (int node = 0; node < (withClients ? swarm.nodes() : swarm.replicas()); node++) {
            int side = random.below(2);
            groups.get(side).add(node);
            if (node == bridge) {
                groups.get(1 - side).add(node);
            }
        }
        int moved = random.below(swarm.replicas());
        for (int side = 0; side < groups.size(); side++) {
            if (groups.get(side).stream().noneMatch(node -> node < swarm.replicas())) { // Nobody would be cut off.
                groups.get(side).add(moved);
                groups.get(1 - side).remove(/* element */ (Integer) moved);
            }
        }
        groups.removeIf(List::isEmpty);
        return groups;
    }

    private List<Integer> someNodes() {
        List<Integer> some = new ArrayList<>();
        for (int node = 0; node < swarm.replicas(); node++) {
            if (random.below(2) == 0) {
                some.add(node);
            }
        }
        return some.isEmpty() ? List.of(replicaId()) : some;
    }

    private LinkPolicy burst() {
        return new LinkPolicy(
                random.pick(List.of(0L, 1_000L, 10_000L)),
                random.pick(List.of(100L, 3_000L, 30_000L)),
                random.pick(List.of(0, 100_000, 500_000)),
                random.pick(List.of(0, 100_000, 500_000)),
                random.pick(List.of(0, 10_000, 100_000)));
    }

    private void addClogs() {
        int from = replicaId();
        TimeSpan window = window();
        if (random.below(2) == 0) {
            faults.add(new Clog(
                    window, from, (from + 1 + random.below(Math.max(1, swarm.replicas() - 1))) % swarm.replicas()));
            return;
        }
        for (int to = 0; to < swarm.replicas(); to++) { // All its messages are late, for each peer by another time.
            long until = window.untilMicros() + random.exponential(random.pick(SHORT_MICROS));
            if (to != from) {
                faults.add(new Clog(new TimeSpan(window.fromMicros(), until), from, to));
            }
        }
    }
}
