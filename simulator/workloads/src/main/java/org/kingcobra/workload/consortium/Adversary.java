package org.kingcobra.workload.consortium;

import com.google.common.collect.Iterables;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.plan.PlanGenerator;
import org.kingcobra.sim.internal.plan.SwarmParameters;
import org.kingcobra.sim.internal.script.FaultEpisodes;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.Scenario;

/**
 * The f hostile parties and the planned faults of a run, which share one fault budget. A Byzantine fault of replica i
 * makes the i-th founder hostile, and follows that party's voter through key rotations and recoveries.
 */
final class Adversary {
    private static final long PLAN_MICROS = 5_000_000;

    /** The hostile parties, by their position among the founders. */
    final SortedMap<Integer, String> parties = new TreeMap<>();

    final FaultEpisodes faults;
    private final Set<ScriptedReplica> voters = new LinkedHashSet<>();

    Adversary(Scenario scenario, List<String> founders, RandomStream random) {
        faults = new FaultEpisodes(scenario);
        int f = new GroupSize(founders.size()).f();
        for (Fault.Byzantine fault : Iterables.filter(scenario.plan().faults(), Fault.Byzantine.class)) {
            parties.put(fault.replicaId(), founders.get(fault.replicaId()));
        }
        while (parties.size() < f) {
            parties.computeIfAbsent(random.below(founders.size()), founders::get);
        }
    }

    /** Generates a plan with the common generator. One further replica id stands for a standby or a successor. */
    static Scenario withFaults(Scenario scenario, int founders) {
        RandomStream random = RandomStream.named(scenario.seed(), "scenario");
        SwarmParameters drawn = SwarmParameters.draw(random, founders, 0);
        SortedSet<FaultKind> kinds = new TreeSet<>(drawn.enabled());
        kinds.addAll(List.of(FaultKind.BYZANTINE, FaultKind.DISK));
        kinds.remove(FaultKind.CLIENT);
        SwarmParameters swarm = new SwarmParameters(
                founders + 1, 0, 0, kinds, drawn.incidents(), PLAN_MICROS, OrderSettings.DEFAULT, drawn.links());
        FaultPlan plan = PlanGenerator.withExcesses(
                RandomStream.named(scenario.seed(), "excesses"), swarm, PlanGenerator.generate(random, swarm));
        return scenario.healingAt(PLAN_MICROS)
                .with(new FaultPlan(plan.faults().stream()
                        .map(fault -> ofFounder(fault, founders))
                        .filter(FaultEpisodes::supports)
                        .toList()));
    }

    /** Moves misbehavior to a founder, and replaces an unsupported kind, so that each plan has some. */
    private static Fault ofFounder(Fault fault, int founders) {
        if (fault instanceof Fault.Byzantine byzantine) {
            return new Fault.Byzantine(
                    byzantine.replicaId() % founders,
                    fault.during(),
                    FaultEpisodes.supports(fault) ? byzantine.behavior() : Behavior.EQUIVOCATOR);
        }
        return fault instanceof Fault.Twins twins
                ? new Fault.Byzantine(twins.replicaId() % founders, fault.during(), Behavior.DOUBLE_VOTER)
                : fault;
    }

    void beginEpisode(List<ScriptedReplica> present) {
        voters.addAll(present);
        Map<Integer, ScriptedReplica> hostile = new TreeMap<>();
        parties.forEach((position, party) -> present.stream()
                .filter(voter -> voter.party.equals(party))
                .forEach(voter -> hostile.put(position, voter)));
        faults.begin(hostile);
    }

    /** Whether a planned fault may have made the convicted key misbehave. */
    boolean explains(Conviction conviction) {
        return voters.stream()
                .anyMatch(voter -> !voter.isAccountable()
                        && voter.key.id().equals(conviction.key())
                        && voter.party.equals(conviction.party()));
    }
}
