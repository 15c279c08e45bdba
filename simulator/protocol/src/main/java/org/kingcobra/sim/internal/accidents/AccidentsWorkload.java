package org.kingcobra.sim.internal.accidents;

import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.plan.SwarmParameters;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** Random groups under {@link FolderAccidents}, one after the other. */
public final class AccidentsWorkload extends StandaloneWorkload {
    public static final String NAME = "accidents";

    public AccidentsWorkload() {
        super(NAME, 4, "groups");
    }

    @Override
    public SimReport run(Scenario scenario) {
        RandomStream random = RandomStream.named(scenario.seed(), NAME);
        SimReport.Marks marks = new SimReport.Marks();
        Optional<Violation> found = Optional.empty();
        int groups = 0;
        for (; groups < scenario.load().operationsPerClient() && found.isEmpty(); groups++) {
            found = FolderAccidents.run(
                    random, SwarmParameters.draw(random, scenario.replicas(), 0).settings(), marks::reach);
        }
        Digest trace = Digest.hasher().add(random.nextLong()).digest(); // Every message has consumed a random number.
        return new SimReport(
                scenario, found.stream().toList(), trace, marks, new TreeMap<>(), new TreeMap<>(), 0, groups);
    }
}
