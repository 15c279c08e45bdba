package org.kingcobra.sim.internal.script;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.scenario.Scenario;

/**
 * Plays a fault plan in episodes, on the successive {@link ScriptedGroup}s of a run.
 *
 * <p>A script often needs all replicas at rest, and spends the fault budget on outages of its own. So the plan's clock
 * runs only during the episodes that the script chooses. Each episode skips to the plan's next fault, and resumes those
 * that still last. After its last fault, the plan repeats.
 */
public final class FaultEpisodes {
    /** After this time only Byzantine behavior goes on, so that the group must make progress. */
    private static final long EPISODE_MICROS_MAX = 3_000_000;
    /** The links between episodes lose one message in 300. */
    private static final LinkPolicy CALM = new LinkPolicy(200, 300, 3_333, 0, 0);
    /**
     * These need simulated clients, or the common model of core commands. A script signs all clock readings itself, so those
     * of {@code FALSE_TIME} would take its operation numbers.
     */
    private static final Set<Behavior> UNSUPPORTED = Sets.immutableEnumSet(
            Behavior.FALSE_REPLIES,
            Behavior.EVASIVE_REPLIES,
            Behavior.UNSIGNED_REPLIES,
            Behavior.SILENT_REPLIER,
            Behavior.FALSE_HINTS,
            Behavior.FALSE_TIME,
            Behavior.CORE_COMMANDS);

    private final List<Fault> plan;
    private final long healAtMicros;
    private final List<FaultInjector> injectors = new ArrayList<>();
    private @Nullable SimGroup group;
    /** The plan's time at the beginning of the running episode, or at the end of the last. */
    private long planMicros;
    /** The group's time at the beginning of the running episode. */
    private OptionalLong begunMicros = OptionalLong.empty();

    private boolean hasRepeated;

    /** All faults of the scenario must be {@linkplain #supports supported}. */
    public FaultEpisodes(Scenario scenario) {
        this.healAtMicros = scenario.healAtMicros();
        this.plan = scenario.plan().faults().stream()
                .filter(fault ->
                        fault instanceof Fault.Byzantine || fault.during().fromMicros() <= healAtMicros)
                .sorted(Comparator.comparingLong(fault -> fault.during().fromMicros()))
                .toList();
    }

    /**
     * Whether an episode can have this fault. A script reads the replicas' files itself, so they must not rot. Its group
     * keeps no old copies of them.
     */
    public static boolean supports(Fault fault) {
        return !(fault instanceof Fault.ClientFault
                || fault instanceof Fault.Twins
                || (fault instanceof Fault.Skew skew && skew.jumpMicros() >= Fault.Skew.WRONG_DATE_MICROS)
                || (fault instanceof Fault.Byzantine byzantine && UNSUPPORTED.contains(byzantine.behavior()))
                || (fault instanceof Fault.Restart restart
                        && List.of(DiskOutcome.ROT, DiskOutcome.OLD_COPY).contains(restart.found()))
                || (fault instanceof Fault.DiskFault disk && disk.what() == FaultKind.DiskFaultKind.ROTTING));
    }

    void attach(SimGroup next, FaultInjector injector) {
        group = next;
        injectors.add(injector);
        injector.schedule(List.of());
        next.network().setPolicy(CALM);
    }

    private SimGroup group() {
        return requireNonNull(group);
    }

    private FaultInjector injector() {
        return injectors.getLast();
    }

    /** Whether each fault of the plan has had its turn. */
    public boolean isPlayed() {
        return hasRepeated || nextMicros().isEmpty();
    }

    private Stream<Fault> upcoming() {
        return plan.stream().filter(fault -> fault.during().fromMicros() >= planMicros);
    }

    private Optional<Long> nextMicros() {
        return upcoming()
                .filter(fault -> !(fault instanceof Fault.Restart))
                .map(fault -> fault.during().fromMicros())
                .findFirst();
    }

    public boolean isRunning() {
        return begunMicros.isPresent();
    }

    /**
     * Begins an episode, unless the plan is empty.
     *
     * @param hostile at most f voters, by the ids under which the plan makes them Byzantine. They use up the fault
     *     budget even if it does not, and no other replica becomes Byzantine
     */
    public void begin(Map<Integer, ScriptedReplica> hostile) {
        if (plan.isEmpty()) {
            return;
        } else if (nextMicros().isEmpty()) {
            hasRepeated = true;
            planMicros = 0;
        }
        planMicros = nextMicros().orElse(0L);
        begunMicros = OptionalLong.of(group().nowMicros());
        hostile.values().forEach(replica -> group().faultBudget().setByzantine(replica.replicaId));
        for (Fault fault : Iterables.filter(plan, each -> each.during().untilMicros() >= planMicros)) {
            TimeSpan rest = new TimeSpan(
                    Math.max(0, fault.during().fromMicros() - planMicros),
                    fault.during().untilMicros() - planMicros);
            if (!(fault instanceof Fault.Byzantine byzantine)) {
                inject(fault.during(rest));
            } else if (hostile.containsKey(byzantine.replicaId())) {
                ScriptedReplica replica = hostile.get(byzantine.replicaId());
                replica.setUnaccountable();
                inject(new Fault.Byzantine(replica.replicaId, rest, byzantine.behavior()));
            }
        }
        injector().unlessHealed(Longs.constrainToRange(healAtMicros - planMicros, 0, EPISODE_MICROS_MAX), this::heal);
        group().settle(group().nowMicros());
    }

    /** Adds a fault that lasts until {@link #end} at most. Its times count from now. */
    public void inject(Fault fault) {
        injector().schedule(List.of(fault));
    }

    /** Ends all faults, also Byzantine behavior. */
    public void end() {
        begunMicros.ifPresent(begun -> planMicros += 1 + Math.min(group().nowMicros() - begun, EPISODE_MICROS_MAX));
        heal();
        begunMicros = OptionalLong.empty();
        injector().byzantine().endAll();
    }

    /** A crashed replica finds the disk of its next planned restart. */
    private void heal() {
        if (isRunning()) {
            upcoming()
                    .filter(Fault.Restart.class::isInstance)
                    .forEach(restart -> inject(restart.during(new TimeSpan(0, 0))));
            group().settle(group().nowMicros());
        }
        injector().heal();
        group().network().setPolicy(CALM);
    }

    /** The number of faults that have begun or resumed, by kind. */
    public SortedMap<FaultKind, Long> counts() {
        return sum(FaultInjector::counts);
    }

    /** How often each Byzantine behavior took effect. */
    public SortedMap<Behavior, Long> behaviors() {
        return sum(FaultInjector::behaviors);
    }

    private <K> SortedMap<K, Long> sum(Function<FaultInjector, Map<K, Long>> counts) {
        SortedMap<K, Long> sum = new TreeMap<>();
        injectors.forEach(each -> counts.apply(each).forEach((key, count) -> sum.merge(key, count, Long::sum)));
        return sum;
    }
}
