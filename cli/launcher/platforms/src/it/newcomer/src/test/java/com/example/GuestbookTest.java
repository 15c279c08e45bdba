package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.RuntimeVersion;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.jqwik.FaultPlans;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;
import org.kingcobra.sim.workload.StateMachineWorkload;

class GuestbookTest {
    @Test
    void aGroupRuns() throws Exception {
        assertEquals("Alice was here\nand again\n", Guestbook.signTwice(() -> {}));
    }

    /** Only version 4 has this class. */
    @Test
    void anApplicationGetsProtocolBuffers4() {
        assertEquals(4, RuntimeVersion.MAJOR);
    }

    @SimTest(schedules = 20)
    void everybodyReadsTheSameGuestbook(Sim sim) {
        sim.stateMachine(Guestbook::new, (client, number, random) -> ByteString.copyFromUtf8("visitor " + client));
    }

    @Provide
    Arbitrary<Scenario> scenarios() {
        return FaultPlans.among(4).scenarios();
    }

    @Property(tries = 20)
    void everybodyReadsTheSameGuestbook(@ForAll("scenarios") Scenario scenario) {
        StateMachineWorkload guestbook = new StateMachineWorkload(
                "guestbook", Guestbook::new, (client, number, random) -> ByteString.copyFromUtf8("hello"));
        SimReport report = Simulation.run(scenario.withWorkload("guestbook"), guestbook);
        assertTrue(report.isClean(), report::toString);
    }
}
