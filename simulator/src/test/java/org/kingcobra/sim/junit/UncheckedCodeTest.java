package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.service.ServiceSim;

/** A test is green only if each command, timer and listener has had an effect and each check has run, or is declared as untested. */
class UncheckedCodeTest extends ReportFixture {
    private static final String PASSWORD = "open sesame";

    record Knock() implements Command<Done> {}

    record Unlock(String password) implements Command<Done> {}

    record Relock() {}

    enum Refusal {
        WRONG_PASSWORD
    }

    /** Its operator needs no password if it has a master key. */
    static final class Cave {
        final ServiceCell<Boolean> isOpen;

        Cave(Definition service, boolean hasMasterKey) {
            isOpen = service.cell("open", Boolean.class, false);
            ServiceCell<Long> knocks = service.cell("knocks", Long.class, 0L);
            service.action(Knock.class, (knock, call) -> knocks.update(old -> old + 1));
            service.action(Unlock.class, (unlock, call) -> {
                boolean isMaster = hasMasterKey
                        && call.client().equals(ServiceSim.operator().id());
                call.require(isMaster || unlock.password().equals(PASSWORD), Refusal.WRONG_PASSWORD);
                isOpen.set(true);
                call.afterRunningTime(Duration.ofHours(1), new Relock());
            });
            service.timer(Relock.class, (relock, call) -> isOpen.set(false));
        }
    }

    private final Sim sim = new Sim().clients(1, 4).noFaults();

    private ServiceSim<Cave> cave(boolean hasMasterKey) {
        return sim.service(service -> new Cave(service, hasMasterKey));
    }

    private List<String> run(Settings settings) {
        return new SimRuns(sim, Optional.empty(), settings, new ReportPage("page"), 0).runUntilAllIsChecked();
    }

    private List<String> run() {
        return run(new Settings(2, 0, "", ""));
    }

    @Tag("full")
    @Test
    void codeThatStaysOutOfReachFailsTheTestWithItsRefusalsAndTheRemedies() {
        cave(/* hasMasterKey= */ false);

        assertHas(
                String.valueOf(assertThrows(AssertionError.class, this::run).getMessage()),
                "the test has not checked Relock, Unlock",
                "Unlock never succeeded: it was refused as WRONG_PASSWORD",
                "the timer Relock never ran",
                "budget of 500 further sequences or 80000 further requests",
                ".values(",
                ".untested(Relock.class, Unlock.class)");
    }

    @Test
    void aListedValueReachesIt() {
        cave(/* hasMasterKey= */ false).values(String.class, PASSWORD);

        assertEquals(List.of(), run());
    }

    @Test
    void anExampleReachesIt() {
        cave(/* hasMasterKey= */ false);
        sim.example(1, harness -> harness.client("client 0").call(new Unlock(PASSWORD)));

        assertEquals(List.of(), run());
    }

    @Test
    void aTestMayDeclareItAsUntested() {
        cave(/* hasMasterKey= */ false).untested(Unlock.class, Relock.class);

        assertEquals(List.of(), run());
    }

    @Test
    void theLongerSearchLetsTheOperatorTryAndItsFailureReplays() {
        cave(/* hasMasterKey= */ true).always(cave -> assertFalse(cave.isOpen.get(), "open"));

        String report =
                String.valueOf(assertThrows(AssertionError.class, this::run).getMessage());
        String replay = report.substring(report.lastIndexOf("sequence:"), report.lastIndexOf('"'));

        assertHas(report, "harness.client(\"operator\").submit(new UncheckedCodeTest.Unlock(", ":Relock,Unlock\")");
        assertHas(
                String.valueOf(assertThrows(AssertionError.class, () -> run(new Settings(1, replay)))
                        .getMessage()),
                "Unlock(");
    }
}
