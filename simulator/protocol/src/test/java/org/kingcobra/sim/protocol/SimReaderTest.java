package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workloads;

/** Fast reads in a group, as clients ask and replicas answer. */
class SimReaderTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(1_024)
            .withTimersMicros(200_000, 50_000, 500_000);
    private static final long HOUR_MICROS = 3_600_000_000L;
    private static final long MINUTE_MICROS = 60_000_000L;
    private static final int AMNESIAC = 2;

    private final SimGroup group = new SimGroup(
            3,
            new SimGroup.Shape(
                    4,
                    Workloads.named("register"),
                    new Size(3, 120, 2),
                    ClientPace.of(2_000, SETTINGS),
                    SETTINGS,
                    Deployment.PLAIN));
    private final RunChecks checks = new RunChecks(group);
    private final List<Read> reads = new ArrayList<>();

    SimReaderTest() {
        group.log().observe(checks);
    }

    private void runWell() {
        assertTrue(group.run(HOUR_MICROS), group.toString());
        group.settle(group.nowMicros() + MINUTE_MICROS);
        checks.end();
        assertEquals(List.of(), group.log().violations());
    }

    @Test
    void inAGroupThatIsWellEveryReadIsAnsweredOutsideTheOrderAndQuickly() {
        group.log().observe(event -> {
            if (event instanceof Read read) {
                reads.add(read);
            }
        });
        runWell();
        assertTrue(reads.size() > 60, "fast reads: " + reads.size());
        assertEquals(0, group.marks().count(Mark.READ_IN_ORDER));
        assertTrue(reads.stream()
                .allMatch(read -> read.atMicros() - read.askedMicros()
                        < ClientPace.of(0, SETTINGS).readMicros()));
    }

    @Test
    void anAmnesiacReplicaAnswersNoReadBeforeItHasRejoined() {
        List<String> answeredAsAmnesiac = new ArrayList<>();
        long[] counts = new long[2];
        group.log().observe(event -> {
            if (event instanceof Sent sent) {
                long atMicros = sent.atMicros();
                SimMessage message = sent.message();
                SimReplica amnesiac = group.replica(AMNESIAC);
                boolean isAmnesiac = !amnesiac.isCrashed() && !amnesiac.hasRejoined() && atMicros > 30_000;
                switch (message) {
                    case SimMessage.Read _ when sent.to() == AMNESIAC && isAmnesiac -> counts[0]++;
                    case SimMessage.ReadAnswer _
                    when sent.from() == AMNESIAC && isAmnesiac -> answeredAsAmnesiac.add("at " + atMicros);
                    case SimMessage.ReadAnswer _ when sent.from() == AMNESIAC && atMicros > 30_000 -> counts[1]++;
                    default -> {}
                }
            }
        });
        group.after(30_000, () -> {
            group.machines().crash(AMNESIAC);
            group.machines().restart(AMNESIAC, DiskOutcome.LOST_DIRECTORY);
        });
        runWell();
        assertEquals(List.of(), answeredAsAmnesiac);
        assertTrue(counts[0] > 0, "it was asked nothing meanwhile");
        assertTrue(counts[1] > 0, "it answers no read for ever");
    }
}
