package org.kingcobra.sim.internal.core;

import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The executor alone, with any core command from any key. The group begins with the scenario's voters, or with a few more. */
public final class CoreWorkload extends StandaloneWorkload {
    public static final String NAME = "core";

    public CoreWorkload() {
        super(NAME, CoreRun.BATCHES, "commands", ScenarioOption.REPLICAS);
    }

    @Override
    public SimReport run(Scenario scenario) {
        return new CoreRun(scenario).run();
    }
}
