package org.kingcobra.sim.internal.standalone;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.util.List;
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
public abstract class StandaloneWorkload {
    /** All that the class path has, by name. */
    public static final ImmutableMap<String, StandaloneWorkload> ALL = Maps.uniqueIndex(
            ServiceLoader.load(StandaloneWorkload.class, StandaloneWorkload.class.getClassLoader()),
            StandaloneWorkload::name);

    private final String name;
    private final int length;
    private final String unit;
    private final Set<ScenarioOption> supportedOptions;

    /** Describes the workload, with the options that take effect in its runs. */
    protected StandaloneWorkload(String name, int length, String unit, ScenarioOption... supportedOptions) {
        this.name = name;
        this.length = length;
        this.unit = unit;
        this.supportedOptions = Sets.immutableEnumSet(List.of(supportedOptions));
    }

    public static Optional<StandaloneWorkload> named(String name) {
        return Optional.ofNullable(ALL.get(name));
    }

    /** Those of the options that the workload of this name would ignore. A workload of the common group ignores none. */
    public static Set<ScenarioOption> ignoredBy(String name, Set<ScenarioOption> options) {
        return Sets.difference(
                options, named(name).map(own -> own.supportedOptions).orElse(options));
    }

    /**
     * Prevents a clean report about conditions that the run never had.
     *
     * @throws IllegalArgumentException if the workload of this name would ignore one of the options
     */
    public static void checkSupports(String name, Set<ScenarioOption> options) {
        Set<ScenarioOption> ignored = ignoredBy(name, options);
        checkArgument(
                ignored.isEmpty(),
                "the workload %s creates its own group, and would ignore %s: keep the default, or choose another workload",
                name,
                Joiner.on(" and ").join(ignored));
    }

    /** The name that replay strings and the command line use. */
    public final String name() {
        return name;
    }

    /**
     * The default length of a run, in a unit of its own. A scenario holds it as the operations of one client, so it can
     * shrink.
     */
    public final int length() {
        return length;
    }

    /** The plural noun for the things that {@link SimReport#events} counts. */
    public final String unit() {
        return unit;
    }

    /** Adds the generated faults to a scenario, if the workload takes a fault plan. */
    public Scenario withFaults(Scenario scenario) {
        return scenario;
    }

    /**
     * Checks the single faults of a workload that takes a fault plan.
     *
     * @throws IllegalArgumentException if a run would leave one out
     */
    public void checkPlan(Scenario scenario) {}

    /** Runs a scenario to its end, or to its first violation. */
    public abstract SimReport run(Scenario scenario);
}
