package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.service.ServiceModel;
import org.kingcobra.sim.service.ServiceSim;

/** A test is green only if its handlers have had an effect, its checks have run, and its conditions have been true. */
class GoalsTest extends ReportFixture {
    private static final Settings FEW = new Settings(3, 0, "", "");

    record Measure(int celsius) implements Command<Done> {}

    record Measured(int celsius) {}

    record Recheck() {}

    record Acknowledge() implements Command<Done> {}

    record Alarms() implements Query<Long> {}

    enum Refusal {
        IMPLAUSIBLE
    }

    static final class Other {
        record Measure() implements Command<Done> {}

        record Calibrate() implements Command<Long> {}

        Other(Definition service) {
            service.command(Calibrate.class, (_, call) -> call.nextId());
        }
    }

    /** All handlers but that of {@link Measure} do nothing until a temperature exceeds the limit. */
    static final class Freezer {
        final ServiceCell<Long> alarms;

        Freezer(Definition service, int limit) {
            alarms = service.cell("alarms", Long.class, 0L);
            ServiceMap<String, Boolean> lamps = service.map("lamps", String.class, Boolean.class);
            lamps.put("red", false);
            service.event(Measured.class);
            service.query(Alarms.class, _ -> alarms.get());
            service.action(Measure.class, (measure, call) -> {
                call.publish(new Measured(measure.celsius()));
                call.afterRunningTime(Duration.ofSeconds(1), new Recheck());
            });
            service.on(Measured.class, (event, _) -> alarms.update(old -> old + (event.celsius() > limit ? 1 : 0)));
            service.timer(Recheck.class, (_, _) -> lamps.put("red", alarms.get() > 0));
            service.action(Acknowledge.class, (_, call) -> {
                if (alarms.get() > 0) {
                    call.nextId();
                }
            });
        }
    }

    private final Sim sim = new Sim().clients(1, 6).noFaults();

    private ServiceSim<Freezer> freezer(int limit) {
        return sim.service(service -> new Freezer(service, limit));
    }

    private SimRuns runs(Settings settings) {
        return new SimRuns(sim, Optional.empty(), settings, new ReportPage("page"), 0);
    }

    private String failure(Settings settings) {
        return String.valueOf(assertThrows(AssertionError.class, runs(settings)::runUntilAllIsChecked)
                .getMessage());
    }

    @Test
    void aHandlerThatReturnsEarlyOrStoresTheSameValueIsNotTested() {
        freezer(Integer.MAX_VALUE);

        assertEquals(
                List.of(
                        "the command Acknowledge succeeded, but never had an effect, so it is not tested",
                        "the listener of Measured never ran, or never had an effect, so it is not tested",
                        "the timer Recheck never ran, or never had an effect, so it is not tested"),
                runs(FEW).run());
    }

    @Test
    void theSameHandlersAreTestedOnceTheyHaveAnEffect() {
        freezer(0);

        assertEquals(List.of(), runs(FEW).run());
    }

    @Test
    void aListenerThatOnlyRefusesHasAnEffect() {
        sim.service(service -> {
            service.on(Measured.class, (event, call) -> call.require(event.celsius() != 1, Refusal.IMPLAUSIBLE));
            service.event(Measured.class);
            service.action(Measure.class, (measure, call) -> call.publish(new Measured(measure.celsius())));
            return new Object();
        });

        assertEquals(List.of(), runs(FEW).run());
    }

    @Test
    void aCheckOfAClassThatNoServiceDeclaresFailsAtOnceAndNamesTheRightImport() {
        freezer(0).after(Other.Measure.class, _ -> assertEquals(1, 2));

        assertHas(
                String.valueOf(assertThrows(IllegalArgumentException.class, runs(FEW)::run)
                        .getMessage()),
                "no service of this test declares " + Other.Measure.class.getName(),
                "Import " + Measure.class.getName());
    }

    @Test
    void aCheckOfAModelMustRunToo() {
        freezer(0).with(Services.mount(Other::new)).model(Object::new).after(Other.Calibrate.class, (_, _) -> {});

        assertEquals(
                List.of("the check after(Calibrate.class, ...) never ran, because nobody sent such a request"),
                runs(FEW).run());
    }

    @Test
    void theCheckOfAnUntestedClassNeedNotRun() {
        freezer(0).after(Other.Calibrate.class, _ -> {}).untested(Other.Calibrate.class);

        assertEquals(List.of(), runs(FEW).run());
    }

    @Test
    void aConditionThatWasTrueInOneRunSuffices() {
        freezer(0)
                .sometimes("an alarm is raised", freezer -> freezer.alarms.get() > 0)
                .sometimes("time passes", (_, group) -> group.now().isAfter(Instant.EPOCH))
                .model(AtomicLong::new)
                .after(Alarms.class, (reads, _) -> reads.incrementAndGet())
                .sometimes("somebody reads the alarms", (reads, _) -> reads.get() > 0);

        assertEquals(List.of(), runs(FEW).runUntilAllIsChecked());
    }

    @Tag("full")
    @Test
    void aScheduleCanMakeAConditionTrue() {
        freezer(0)
                .sometimes("an alarm is raised", freezer -> freezer.alarms.get() > 0)
                .sometimes("never", _ -> false);

        String gaps = runs(new Settings(1)).run().toString();

        assertHas(gaps, "sometimes(\"never\", ...) was never true");
        assertFalse(gaps.contains("an alarm is raised"), gaps);
    }

    @Tag("full")
    @Test
    void aConditionThatIsNeverTrueFailsTheTestAfterItsBudget() {
        freezer(0).sometimes("an alarm is taken back", freezer -> freezer.alarms.get() < 0);

        String report = failure(FEW);

        assertHas(report, "the test has not checked \"an alarm is taken back\" in ", "was never true", "its budget");
        assertFalse(report.contains(".untested("), report);
    }

    @Test
    void aTestOfExamplesAloneNeedsItsConditionsButNotAllHandlers() {
        ServiceSim<Freezer> test = freezer(0).sometimes("an alarm is raised", freezer -> freezer.alarms.get() > 0);
        sim.example(1, harness -> harness.client("client 0").call(new Measure(1)));
        Settings examplesOnly = new Settings(0, 0, "", "");

        assertEquals(List.of(), runs(examplesOnly).runUntilAllIsChecked());
        test.sometimes("two alarms are raised", freezer -> freezer.alarms.get() > 1);
        assertHas(failure(examplesOnly), "sometimes(\"two alarms are raised\", ...) was never true");
    }

    @Test
    void aFailureOfTheLongerSearchReplaysWhateverTheNameOfItsCondition() {
        AtomicBoolean isLonger = new AtomicBoolean();
        freezer(0)
                .sometimes("a \"name\", with: signs", _ -> false)
                .always(freezer -> assertFalse(isLonger.get() && freezer.alarms.get() > 0, "an alarm"));
        SequenceStage stage = new SequenceStage(sim, Optional.empty(), new CommandTally(sim.workload()));
        stage.run(1, 1);
        isLonger.set(true);

        String report = String.valueOf(
                assertThrows(AssertionError.class, () -> stage.finish(1)).getMessage());
        String replay = report.substring(report.lastIndexOf("sequence:"), report.lastIndexOf('"'));

        assertTrue(replay.matches("[A-Za-z0-9:,]+sometimes"), replay);
        assertHas(failure(new Settings(1, replay)), "an alarm");
    }

    @Test
    void aConditionThatThrowsFailsTheTest() {
        freezer(0).sometimes("a quotient is large", freezer -> 10 / freezer.alarms.get() > 100);

        assertHas(failure(FEW), "ArithmeticException");
    }

    @Test
    void eachConditionNeedsItsOwnName() {
        ServiceSim<Freezer> test = freezer(0).sometimes("alarm", _ -> true);
        ServiceModel<Object> model = test.model(Object::new).sometimes("read", (_, _) -> true);

        assertThrows(IllegalArgumentException.class, () -> model.sometimes("alarm", (_, _) -> false));
        assertThrows(IllegalArgumentException.class, () -> test.sometimes("read", _ -> false));
        assertThrows(IllegalArgumentException.class, () -> test.sometimes(" ", _ -> false));
    }

    @Test
    void aSlowTestPrintsEveryTenSecondsWhatItStillLooksForAndSendsTheSameRequests() {
        AtomicLong seconds = new AtomicLong();
        List<Object> requests = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        freezer(0).sometimes("never", _ -> false).afterEach(call -> {
            requests.add(call.request());
            seconds.incrementAndGet();
        });

        runs(new Settings(4, 0, "", ""))
                .reportingTo(new Progress(() -> TimeUnit.SECONDS.toNanos(seconds.get()), lines::add))
                .run();
        List<Object> watched = List.copyOf(requests);
        requests.clear();
        runs(new Settings(4, 0, "", "")).run();

        assertEquals(2, lines.size(), lines::toString);
        assertHas(lines.getFirst(), "after 10 s, in sequence 2 of 4, with 6 requests so far; still looking for ");
        assertHas(lines.getLast(), "after 20 s, in sequence 4 of 4", "sometimes(\"never\", ...)");
        assertEquals(watched, requests);
    }
}
