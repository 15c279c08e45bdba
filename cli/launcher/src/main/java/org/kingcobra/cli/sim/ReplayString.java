package org.kingcobra.cli.sim;

import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.sim.internal.standalone.ScenarioOption;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.scenario.Scenario;

/** A replay string as a user typed it. */
final class ReplayString {
    private ReplayString() {}

    static Scenario parse(String text) {
        Scenario scenario =
                UsageException.checked(SafeText.of(text) + " is not a replay string: ", () -> Scenario.parse(text));
        if (!Schedules.WORKLOADS.contains(scenario.workload())) {
            throw new UsageException(SafeText.of(text) + " belongs to a test, as its workload is none of "
                    + Schedules.WORKLOADS + ": replay it there, with @SimTest(replay = \"...\")");
        }
        return UsageException.checked("cannot replay " + SafeText.of(text) + ": ", () -> {
            StandaloneWorkload.checkSupports(scenario.workload(), ScenarioOption.setIn(scenario));
            StandaloneWorkload.named(scenario.workload()).ifPresent(own -> own.checkPlan(scenario));
            return scenario;
        });
    }
}
