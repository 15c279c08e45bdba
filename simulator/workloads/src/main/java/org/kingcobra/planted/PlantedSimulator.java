package org.kingcobra.planted;

import java.util.List;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.timeline.ReportText;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The simulator, running on the shipped or on patched classes. */
public final class PlantedSimulator implements SimulatorBridge {
    /** The maximum number of runs for shrinking one plan. */
    private static final int SHRINKING_RUNS_MAX = 400;

    @Override
    public List<String> violations(String replay) {
        return Simulation.run(Scenario.parse(replay)).violations().stream()
                .map(Object::toString)
                .toList();
    }

    @Override
    public List<String> report(String replay) {
        return ReportText.lines(Simulation.run(Scenario.parse(replay)));
    }

    @Override
    public String shrunk(String replay) {
        SimReport found = Simulation.run(Scenario.parse(replay));
        return Simulation.shrink(found, SHRINKING_RUNS_MAX).toString();
    }
}
