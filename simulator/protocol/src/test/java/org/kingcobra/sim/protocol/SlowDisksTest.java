package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.script.SimRun;
import org.kingcobra.sim.internal.script.SlowDiskRuns;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

class SlowDisksTest {
    /** Each run lasts 16 s. The leaders are those under which replica 0 votes after the first six. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            STALLING | 2 | 16 | [0, 1, 3]
            HUNG     | 2 | 16 | [0, 1, 3]
            STALLING | 2 | 5  | [0, 1, 2, 3]
            HUNG     | 2 | 5  | [0, 1, 2, 3]
            """)
    @Tag("full")
    void aReplicaDoesNotLeadWhileItsDiskIsSlow(DiskFaultKind kind, int replicaId, long untilSeconds, String expected) {
        Scenario scenario = SlowDiskRuns.of(Simulation.generate(1, 4, "counter"), RandomStream.named(1, "disk"))
                .with(new FaultPlan(List.of(
                        new Fault.DiskFault(replicaId, new TimeSpan(500_000, untilSeconds * 1_000_000), kind))));
        Set<Long> leaders = new TreeSet<>();

        SimReport report = new SimRun(scenario, Workloads.named("counter"), SimRun.TestOptions.NONE).run(event -> {
            if (event instanceof SimEvent.Sent sent
                    && sent.from() == 0
                    && sent.atMicros() > 6_000_000
                    && sent.atMicros() < 16_000_000
                    && sent.message() instanceof SimMessage.Ordering ordering
                    && ordering.message() instanceof Message.VoteMessage vote) {
                leaders.add(vote.vote().slot().regency() % 4);
            }
        });

        assertEquals(List.of(), report.violations());
        assertEquals(expected, leaders.toString());
    }
}
