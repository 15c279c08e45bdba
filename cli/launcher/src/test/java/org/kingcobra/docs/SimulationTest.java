package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.docs.QuickstartTest.Guestbook;
import org.kingcobra.shop.Inventory;
import org.kingcobra.shop.Inventory.Restock;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.jqwik.CommandSequence;
import org.kingcobra.sim.jqwik.FaultPlans;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;
import org.kingcobra.sim.live.FaultyReplicas;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.StateMachineWorkload;

class SimulationTest {
    @Tag("full")
    // simulation
    @SimTest(schedules = 50) // 50 groups of four in virtual time: crashes, partitions, bad disks, Byzantine replicas
    void everybodyReadsTheSameGuestbook(Sim sim) {
        sim.stateMachine(Guestbook::new, (client, number, random) -> ByteString.copyFromUtf8("visitor " + client))
                .byzantineClients(ClientFaultKind.CONFLICTING) // one signs two entries with one number
                .mustReach(Mark.LEADER_CHANGED, Mark.RESTARTED_FROM_DISK); // fails unless both have happened
    }
    // end

    @Provide
    Arbitrary<Scenario> scenarios() {
        return FaultPlans.among(4).scenarios();
    }

    @net.jqwik.api.Tag("heavy")
    // property
    @Property(tries = 20)
    void everybodyReadsTheSameGuestbook(@ForAll("scenarios") Scenario scenario) { // FaultPlans.among(4).scenarios()
        StateMachineWorkload guestbook = new StateMachineWorkload(
                "guestbook", Guestbook::new, (client, number, random) -> ByteString.copyFromUtf8("hello"));
        SimReport report = Simulation.run(scenario.withWorkload("guestbook"), guestbook);
        assertTrue(report.isClean(), report::toString);
    }
    // end

    @net.jqwik.api.Tag("full")
    // sequences
    @Property(tries = 500)
    void noGoodsAreOversold(@ForAll("sequences") CommandSequence sequence) {
        sequence.check();
    }

    @Provide
    Arbitrary<CommandSequence> sequences() {
        return CommandSequence.of(sim -> sim.service(Inventory::new)
                .setUp(new Restock("a", 20))
                .always(shop -> assertTrue(shop.stockOf("a").free() >= 0)));
    }
    // end

    // faulty
    @Test
    void aFaultyReplicaIsNamed() {
        try (FaultyReplicas replicas = FaultyReplicas.start(4, GroupOptions.DEFAULT, Mount.of(Guestbook::new));
                Client client = replicas.group().client(Identities.generate())) {
            replicas.begin(2, Behavior.FALSE_REPLIES);
            while (client.faults().isEmpty()) {
                client.execute("hello"); // the answers are right all the same
            }
            assertEquals(2, client.faults().get(0).replica());
        }
    }
    // end

    @Test
    void theGuideShowsThisCode() throws IOException {
        Path module = Path.of("").toAbsolutePath();
        List<String> guide = Files.readAllLines(module.resolve("../../docs/how-to/test-a-service.md"));
        List<String> source =
                Files.readAllLines(module.resolve("src/test/java/org/kingcobra/docs/SimulationTest.java"));
        List<String> behind = guide.subList(guide.indexOf("## Test a state machine"), guide.size());
        List<String> reference = Files.readAllLines(module.resolve("../../docs/internals/invariants-and-faults.md"));
        List<String> afterwards =
                reference.subList(reference.indexOf("## Generate faults with jqwik"), reference.size());
        assertEquals(tested(source, "simulation"), shown(behind));
        assertEquals(tested(source, "property"), shown(afterwards));
        assertEquals(tested(source, "faulty"), shown(afterNextBlock(afterwards)));
        assertEquals(tested(source, "sequences"), shown(guide.subList(guide.indexOf("## Use jqwik"), guide.size())));
        assertTrue(shown(behind).size() <= 10, "ten lines are read");
    }

    private static List<String> afterNextBlock(List<String> guide) {
        return guide.subList(guide.indexOf("```") + 1, guide.size());
    }

    private static List<String> shown(List<String> guide) {
        return guide.subList(guide.indexOf("```java") + 1, guide.indexOf("```"));
    }

    private static List<String> tested(List<String> source, String part) {
        List<String> behind = source.subList(source.indexOf("    // " + part) + 1, source.size());
        return behind.subList(0, behind.indexOf("    // end")).stream()
                .map(line -> line.replaceFirst("^    ", ""))
                .toList();
    }
}
