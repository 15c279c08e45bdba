package org.kingcobra.sim.internal.core;

import java.util.EnumSet;
import java.util.Set;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The executor alone, with any core command from any key. The group begins with the scenario's voters, or with a few more. */
public final class CoreWorkload implements StandaloneWorkload {
    public static final String NAME = "core";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Set<ScenarioOption> supportedOptions() {
        return EnumSet.of(ScenarioOption.REPLICAS);
    }

    @Override
    public int length() {
        return CoreRun.BATCHES;
    }

    @Override
    public String unit() {
        return "commands";
    }

    @Override
    public SimReport run(Scenario scenario) {
        return new CoreRun(scenario).run();
    }
}
