package org.kingcobra.workload.ledger;

import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.workload.consortium.SingleExecutorGroup;

/** The ledger alone, with any request from any key and small limits. A model predicts each answer, hop and event. */
public final class LedgerWorkload extends StandaloneWorkload {
    public static final String NAME = "ledger";

    private static final int STEPS_PER_AUDIT = 64;

    public LedgerWorkload() {
        super(NAME, 600, "commands");
    }

    @Override
    public SimReport run(Scenario scenario) {
        RandomStream random = RandomStream.named(scenario.seed(), NAME);
        LedgerSetup setup = LedgerSetup.draw(random);
        SingleExecutorGroup group = new SingleExecutorGroup(
                setup.parties(),
                setup.mounts(),
                thrown -> thrown.toString().contains(LedgerCallerService.Objection.UNLUCKY_REFUND.name()));
        SimReport.Marks marks = new SimReport.Marks();
        return group.report(scenario, marks, () -> {
            LedgerOracle oracle = new LedgerOracle(setup, group, marks);
            LedgerRequestGenerator generator = new LedgerRequestGenerator(oracle, random);
            generator.begin();
            for (int step = 1; step <= scenario.load().operationsPerClient(); step++) {
                generator.step();
                if (step % STEPS_PER_AUDIT == 0) {
                    oracle.audit();
                }
            }
            oracle.audit();
        });
    }
}
