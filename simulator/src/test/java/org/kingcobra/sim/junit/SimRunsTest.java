package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.sim.Counting;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.workload.StateMachineWorkload;
import org.kingcobra.sim.workload.Workload;
import org.kingcobra.testing.ShareOfTries;

/** The outcomes of tests of good and of broken services. */
@Tag("scaled")
class SimRunsTest extends ReportFixture {
    private static final int SHRINKING_RUNS = 12;

    @SimTest(schedules = 1)
    void aGoodServicePassesOneSchedule(Sim sim) {
        aGoodServicePasses(sim.clients(2, 10));
    }

    @SimTest(schedules = 30)
    @Tag("nightly")
    void aGoodServicePasses(Sim sim) {
        sim.stateMachine(Counting::new, SimRunsTest::add).byzantineClients(ClientFaultKind.CONFLICTING);
    }

    @Test
    void everyScheduleHasAgreedTimeIfTheWorkloadNeedsIt() {
        Sim sim = new Sim()
                .workload(new Timed(new StateMachineWorkload("plain", Counting::new, SimRunsTest::add)))
                .noFaults()
                .mustReach(Mark.TIME_AGREED);

        assertDoesNotThrow(runs(sim, 1)::run);
    }

    @Test
    void aFailureIsReplayedInTheGeographyOfItsTest() {
        Sim sim = new Sim().stateMachine(Counting::new, (client, number, random) -> {
            throw new IllegalStateException("no command");
        });
        SimRuns runs = new SimRuns(sim, Optional.empty(), new Settings(1, "", "thin"), new ReportPage("thin"), 0);

        String failure =
                String.valueOf(assertThrows(AssertionError.class, runs::run).getMessage());
        assertTrue(failure.contains(".@rtt=80,mbit=20:"), failure);
    }

    private record Timed(Workload plain) implements Workload {
        @Override
        public String name() {
            return "timed";
        }

        @Override
        public boolean needsTime() {
            return true;
        }

        @Override
        public Session begin(Setting setting) {
            return plain.begin(setting);
        }
    }

    @SimTest(schedules = 1)
    void pathsThatMustBeTakenAreTakenInOneSchedule(Sim sim) {
        pathsThatMustBeTakenAreTaken(sim.faults(FaultPlan.parse("crash,0,100000")));
    }

    @Tag("full")
    @SimTest(schedules = 20)
    void pathsThatMustBeTakenAreTaken(Sim sim) {
        sim.stateMachine(Counting::new, SimRunsTest::add).clients(2, 30).mustReach(Mark.DECIDED, Mark.LEADER_CHANGED);
    }

    @Test
    @Tag("full")
    void aServiceThatReadsTheClockIsCaughtAtTheFirstCommandThatDiffers() throws IOException {
        String message = failure(ClockReader::new);
        assertTrue(message.contains(" violates "), message);
        assertTrue(message.contains("is the first to differ"), message);
        assertTrue(message.contains("neither replica is to blame"), message);
        assertFalse(message.contains("no-false-accusation"), message);
        assertIsAFewLinesAndAPage(message.lines().toList());
        assertReplaysAndPassesWhenFixed(message.lines().toList());
    }

    @Test
    @Tag("full")
    void aServiceThatForgetsInItsSnapshotIsCaught() {
        String message = failure(Forgetful::new, 60);
        assertTrue(message.contains(" violates "), message);
        assertTrue(message.contains("or its snapshot is not all of it"), message);
    }

    @Test
    @Tag("full")
    void theSmallestRunThatFailedIsReportedThoughItWouldPassTheNextTime() {
        AtomicInteger runs = new AtomicInteger();
        // After a first boot from empty folders, the services are made once the run has been counted.
        Sim sim = new Sim()
                .stateMachine(() -> runs.get() <= 2 ? new ClockReader() : new Counting(), (client, number, random) -> {
                    runs.addAndGet(client == 0 && number == 0 ? 1 : 0);
                    return add(client, number, random);
                })
                .clients(2, 10)
                .byzantineClients(ClientFaultKind.CONFLICTING);
        String message = String.valueOf(
                assertThrows(AssertionError.class, () -> runs(sim, 1).run()).getMessage());
        assertTrue(message.contains("\nfaults: none\n"), message);
    }

    private void assertIsAFewLinesAndAPage(List<String> lines) throws IOException {
        assertTrue(lines.size() >= 5 && lines.size() <= 15, lines::toString);
        String last = lines.get(lines.size() - 1);
        assertTrue(last.startsWith("timeline: " + folder), lines::toString);
        String page = Files.readString(Path.of(last.substring("timeline: ".length())));
        assertTrue(page.contains("class=\"violated\"") && page.contains("<tr class=\"violates\">"), page);
    }

    private static void assertReplaysAndPassesWhenFixed(List<String> lines) {
        String replay = lines.stream()
                .filter(line -> line.startsWith("replay: @SimTest(replay = \"v2:") && line.endsWith("\")"))
                .map(line -> line.substring(line.indexOf('"') + 1, line.lastIndexOf('"')))
                .findFirst()
                .orElseThrow();
        ReportPage page = new ReportPage("a broken service");
        Sim broken = new Sim().stateMachine(ClockReader::new, SimRunsTest::add);
        AssertionError again = assertThrows(
                AssertionError.class,
                () -> new SimRuns(
                                broken,
                                Optional.empty(),
                                new Settings(1, replay),
                                page,
                                ShareOfTries.of(SHRINKING_RUNS))
                        .run());
        assertTrue(String.valueOf(again.getMessage()).startsWith("the schedule that was replayed violates "));
        Sim fixed = new Sim().stateMachine(Counting::new, SimRunsTest::add);
        new SimRuns(fixed, Optional.empty(), new Settings(1, replay), page, ShareOfTries.of(SHRINKING_RUNS)).run();
    }

    @SimTest(schedules = 1)
    void anExpectedExceptionPassesOneSchedule(Sim sim) {
        anExpectedExceptionPasses(sim.clients(2, 10).noFaults());
    }

    /** The group replies that the service has failed, and so must the model. */
    @Tag("full")
    @SimTest(schedules = 20)
    void anExpectedExceptionPasses(Sim sim) {
        sim.stateMachine(Reader::new, SimRunsTest::number)
                .byzantineClients(ClientFaultKind.GARBAGE)
                .expectingException(NumberFormatException.class);
    }

    @Test
    void anExceptionAtAByzantineClientsJunkFailsWithClassMessageAndStack() {
        Sim sim = new Sim()
                .stateMachine(Reader::new, SimRunsTest::number)
                .byzantineClients(ClientFaultKind.GARBAGE)
                .clients(2, 10)
                .expectingException(IllegalStateException.class)
                .noFaults();
        String message = String.valueOf(
                assertThrows(AssertionError.class, () -> runs(sim, 1).run()).getMessage());
        assertTrue(message.contains("threw java.lang.NumberFormatException: For input string: \"?\""), message);
        assertTrue(message.contains("SimRunsTest$Reader.apply(SimRunsTest.java:"), message);
    }

    @Test
    void anAssertionOfTheServiceIsAViolationThatNamesIt() {
        String message = failure(Asserting::new);
        assertTrue(message.contains("java.lang.AssertionError: never"), message);
    }

    @Test
    void anErrorThatStopsTheRunIsReportedWithItsReplayString() {
        Sim sim = new Sim().stateMachine(Counting::new, (client, number, random) -> {
            throw new AssertionError("never");
        });
        String message = String.valueOf(
                assertThrows(AssertionError.class, () -> runs(sim, 3).run()).getMessage());
        assertTrue(
                message.startsWith("simulation was stopped by java.lang.AssertionError: never\nreplay: @SimTest(re"),
                message);
    }

    @Test
    void aTestWithoutAnHonestClientIsRefused() {
        Sim sim = new Sim()
                .stateMachine(Counting::new, SimRunsTest::add)
                .clients(1, 20)
                .byzantineClients(ClientFaultKind.VANISHING);
        IllegalArgumentException thrown =
                assertThrows(IllegalArgumentException.class, () -> runs(sim, 1).run());
        assertEquals(
                "expected at most 0 Byzantine clients of clients(1, ...), so that one is honest, got 1",
                thrown.getMessage());
    }

    @Test
    void aPathThatIsNeverTakenFailsTheTest() {
        Sim sim = new Sim()
                .stateMachine(Counting::new, SimRunsTest::add)
                .noFaults()
                .clients(1, 5)
                .mustReach(Mark.ALL_REPLICAS_CRASHED);
        AssertionError thrown =
                assertThrows(AssertionError.class, () -> runs(sim, 3).run());
        assertEquals("expected to reach ALL_REPLICAS_CRASHED, reached in none of 3 schedules", thrown.getMessage());
    }

    @Test
    void aTestWithoutAServiceFailsAndNamesTheMissingCall() {
        IllegalStateException thrown = assertThrows(
                IllegalStateException.class, () -> runs(new Sim(), 1).run());
        assertEquals(
                "the test has nothing to simulate: call service(...), stateMachine(...) or workload(...)",
                thrown.getMessage());
    }

    @Test
    void aTestOfNoScheduleIsRefusedAndDoesNotPass() {
        Sim sim = new Sim().stateMachine(Counting::new, SimRunsTest::add);
        IllegalArgumentException thrown =
                assertThrows(IllegalArgumentException.class, () -> runs(sim, 0).run());
        assertEquals("expected @SimTest of at least 1 schedule, got 0", thrown.getMessage());
    }

    @Test
    void theClassFilesOfAStateMachineAreCheckedFirst() {
        Sim sim = new Sim()
                .stateMachine(
                        () -> new Counting() {
                            @Override
                            public Reply apply(Ordered command) {
                                return Reply.done(System.lineSeparator());
                            }
                        },
                        SimRunsTest::add);
        String message = assertThrows(
                        IllegalArgumentException.class, () -> runs(sim, 1).run())
                .toString();
        assertTrue(message.contains("System.lineSeparator depends on the host"), message);
    }

    @Test
    void aRefusalThatHasChangedSomethingIsFound() {
        String message = failure(Refusing::new);
        assertTrue(
                message.contains("was refused and has changed the state: byte 0 is the first that differs"), message);
    }

    @Test
    void anInvariantOfTheTestsOwnIsCheckedAfterEveryOperation() {
        Sim sim = new Sim()
                .stateMachine(
                        Counting::new,
                        SimRunsTest::add,
                        (machine, command, reply) -> assertEquals(machine.snapshot(), reply.result()),
                        (machine, command, reply) -> assertTrue(!reply.text().equals("5"), "5 or more"))
                .clients(1, 10)
                .noFaults();
        String message = String.valueOf(
                assertThrows(AssertionError.class, () -> runs(sim, 1).run()).getMessage());
        assertTrue(message.contains("violates test-invariant: the test's own invariants hold"), message);
        assertTrue(message.contains("5 or more"), message);
    }

    @Test
    void aFailureReadsTheSameOnASlowMachine() {
        String first = failure(Refusing::new).replaceAll("timeline: .*", "");
        Supplier<StateMachine> slow = () -> {
            for (long end = System.nanoTime() + 2_000_000; System.nanoTime() < end; ) {
                Thread.onSpinWait();
            }
            return new Refusing();
        };
        assertEquals(first, failure(slow).replaceAll("timeline: .*", ""));
    }

    private static String failure(Supplier<? extends StateMachine> machine) {
        return failure(machine, 3);
    }

    private static String failure(Supplier<? extends StateMachine> machine, int schedules) {
        Sim sim = new Sim()
                .stateMachine(machine, SimRunsTest::add)
                .clients(2, 10)
                .onlyFaults(FaultKind.CRASH, FaultKind.RESTART, FaultKind.PARTITION);
        return String.valueOf(
                assertThrows(AssertionError.class, () -> runs(sim, schedules).run())
                        .getMessage());
    }

    private static SimRuns runs(Sim sim, int schedules) {
        return new SimRuns(
                sim,
                Optional.empty(),
                new Settings(schedules),
                new ReportPage("a broken service"),
                ShareOfTries.of(SHRINKING_RUNS));
    }

    private static ByteString add(int client, int number, org.kingcobra.sim.random.RandomStream random) {
        return ByteString.copyFromUtf8("client " + client + " adds " + random.below(10));
    }

    private static ByteString number(int client, int number, org.kingcobra.sim.random.RandomStream random) {
        return ByteString.copyFromUtf8(Integer.toString(random.below(10)));
    }

    private static final class Reader extends Counting {
        @Override
        public Reply apply(Ordered command) {
            int more = Integer.parseInt(command.payload().toStringUtf8());
            return Reply.done(super.apply(command).text() + " " + more);
        }
    }

    private static final class Asserting extends Counting {
        @Override
        public Reply apply(Ordered command) {
            throw new AssertionError("never");
        }
    }

    private static final class Refusing extends Counting {
        @Override
        public Reply apply(Ordered command) {
            Reply reply = super.apply(command);
            return count % 7 == 0 ? Reply.refused(CoreStatus.MALFORMED_COMMAND) : reply;
        }
    }

    @DeterminismExemption("the simulator must find this")
    private static final class ClockReader extends Counting {
        @Override
        public Reply apply(Ordered command) {
            return Reply.done(super.apply(command).text() + " at " + System.nanoTime());
        }
    }

    private static final class Forgetful extends Counting {
        @Override
        public void restore(ByteString snapshot) {
            count = 0;
        }
    }
}
