package org.kingcobra.sim.internal.standalone;

import static org.kingcobra.sim.scenario.Scenario.DEFAULT;

import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.Set;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;

/** A part of a scenario that a {@link StandaloneWorkload} may not support. All of them support a seed and a length. */
public enum ScenarioOption {
    REPLICAS("the number of replicas"),
    FAULTS("the fault plan"),
    RECONFIGURATION("the reconfiguration"),
    STANDBYS("the standbys"),
    GEOGRAPHY("the geography"),
    DEPLOYMENT("the deployment"),
    SETTINGS("the protocol settings"),
    CLIENTS("the client settings");

    /** The number of replicas that leaves {@link #REPLICAS} unset. */
    public static final int DEFAULT_REPLICAS = DEFAULT.replicas();

    private final String description;

    ScenarioOption(String description) {
        this.description = description;
    }

    /** The options for which a scenario does not have the default of a standalone workload. */
    public static Set<ScenarioOption> setIn(Scenario scenario) {
        return Sets.filter(EnumSet.allOf(ScenarioOption.class), option -> !option.isDefaultIn(scenario));
    }

    private boolean isDefaultIn(Scenario scenario) {
        Scenario.Deployment deployment = scenario.deployment();
        return switch (this) {
            case REPLICAS -> scenario.firstSize().n() == DEFAULT_REPLICAS;
            case FAULTS ->
                scenario.plan().faults().isEmpty() && scenario.healAtMicros() == 0 && !scenario.beyondBudget();
            case RECONFIGURATION -> deployment.spareReplicas() == 0;
            case STANDBYS -> deployment.standbys() == 0;
            case GEOGRAPHY -> deployment.geography().isNone();
            case DEPLOYMENT ->
                deployment
                        .withSpareReplicas(0)
                        .withStandbys(0)
                        .in(Geography.NONE)
                        .equals(DEFAULT.deployment());
            case SETTINGS -> scenario.settings().equals(DEFAULT.settings());
            case CLIENTS -> scenario.load().withOperations(0).equals(new ClientLoad(1, 0, 1, 0));
        };
    }

    @Override
    public String toString() {
        return description;
    }
}
