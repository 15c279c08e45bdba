package org.kingcobra.sim.internal.standalone;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.util.Optional;
import java.util.ServiceLoader;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/**
 * A workload that builds its own group, and generates its own faults from the seed. Most invariants hold for one
 * history of one group with at most f faulty replicas, so a run that leaves those bounds cannot use the common group.
 * It ignores a scenario's faults and deployment, and has no events for an observer. An implementation is listed in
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

    /** The name that replay strings and the command line use. */
    String name();

    /**
     * The default length of a run, in a unit of its own. A scenario holds it as the operations of one client, so it can
     * shrink.
     */
    int length();

    /** The plural noun for the things that {@link SimReport#events} counts. */
    String unit();

    /** Runs a scenario to its end, or to its first violation. */
    SimReport run(Scenario scenario);
}
