package org.kingcobra.sim.internal.standalone;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/**
 * A workload that drives its own run. Most invariants hold for one history of one group with at most f faulty
 * replicas, so a run that leaves those bounds cannot be an ordinary schedule.
 * It rejects the options that it would ignore, and has no events for an observer. An implementation is listed in
 * {@code META-INF/services}.
 */
public interface StandaloneWorkload {
    /** All that the class path has, by name. */
    ImmutableMap<String, StandaloneWorkload> ALL = Maps.uniqueIndex(
            ServiceLoader.load(StandaloneWorkload.class, StandaloneWorkload.class.getClassLoader()),
            StandaloneWorkload::name);

    static Optional<StandaloneWorkload> named(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    /** Those of the options that the workload of this name would ignore. A workload of the common group ignores none. */
    static Set<ScenarioOption> ignoredBy(String name, Set<ScenarioOption> options) {
        return Sets.difference(
                options, named(name).map(StandaloneWorkload::supportedOptions).orElse(options));
    }

    /**
     * Prevents a clean report about conditions that the run never had.
     *
     * @throws IllegalArgumentException if the workload of this name would ignore one of the options
     */
    static void checkSupports(String name, Set<ScenarioOption> options) {
        Set<ScenarioOption> ignored = ignoredBy(name, options);
        checkArgument(
                ignored.isEmpty(),
                "the workload %s creates its own group, and would ignore %s: keep the default, or choose another workload",
                name,
                Joiner.on(" and ").join(ignored));
    }

    /** The options that take effect in its runs. */
    default Set<ScenarioOption> supportedOptions() {
        return Set.of();
    }

    /** The name that replay strings and the command line use. */
    String name();

    /**
     * The default length of a run, in a unit of its own. A scenario holds it as the operations of one client, so it can
     * shrink.
     */
    int length();

    /** The plural noun for the things that {@link SimReport#events} counts. */
    String unit();

    /** Adds the generated faults to a scenario, if the workload takes a fault plan. */
    default Scenario withFaults(Scenario scenario) {
        return scenario;
    }

    /**
     * Checks the single faults of a workload that takes a fault plan.
     *
     * @throws IllegalArgumentException if a run would leave one out
     */
    default void checkPlan(Scenario scenario) {}

    /** Runs a scenario to its end, or to its first violation. */
    SimReport run(Scenario scenario);
}
