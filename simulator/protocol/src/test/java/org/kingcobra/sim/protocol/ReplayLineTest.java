package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.internal.timeline.ReportText;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;

class ReplayLineTest {
    @Test
    void theReplayLineOfANamedWorkloadNamesTheCommand() {
        Scenario known = Scenario.DEFAULT.with(new ClientLoad(1, 1, 1, 0));

        assertEquals(
                "replay: kingcobra sim replay '" + known + "'",
                ReportText.lines(Simulation.run(known)).getLast());
    }
}
