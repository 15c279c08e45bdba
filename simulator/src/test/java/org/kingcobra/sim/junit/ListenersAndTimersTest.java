package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.service.ServiceSim;
import org.kingcobra.sim.service.TestCost;

/** A test reaches a service's listeners through simulated participants, and reports the handlers that it did not reach. */
@SuppressWarnings("SameNameButDifferent") // Two services have events of the same name on purpose.
class ListenersAndTimersTest {
    private static final Settings SEQUENCES = new Settings(5, 0, "", "");
    private static final Settings SCHEDULES = new Settings(0, 2, "", "");
    private static final String REFUSED_TIMER =
            "the timer Close never ran, or never had an effect, so it is not tested";

    record Ring(int times) implements Command<Done> {}

    record Rang(int times) {}

    record Open() implements Command<Done> {}

    record Close() {}

    record Sweep() {}

    enum Refusal {
        JAMMED
    }

    static final class Bell {
        Bell(Definition service) {
            service.event(Rang.class);
            service.action(Ring.class, (ring, call) -> call.publish(new Rang(ring.times())));
        }
    }

    /** Its name sorts before that of the door, and one of its events has the name of the bell's. */
    static final class Clock {
        record Rang(String hour) {}

        record Wind() implements Command<Done> {}

        Clock(Definition service) {
            ServiceMap<Integer, Boolean> hours = service.map("hours", Integer.class, Boolean.class);
            service.event(Rang.class);
            service.action(Wind.class, (wind, call) -> {
                IntStream.range(0, 12).forEach(hour -> hours.put(hour, true));
                call.publish(new Rang("noon"));
            });
        }
    }

    static final class Door {
        private final ServiceCell<Integer> rings;

        Door(Definition service) {
            rings = service.cell("rings", Integer.class, 0);
            service.on(Rang.class, (rang, call) -> rings.update(old -> old + rang.times()));
            service.action(Open.class, (open, call) -> {
                call.afterRunningTime(Duration.ofSeconds(1), new Close());
                call.afterRunningTime(Duration.ofSeconds(1), new Sweep());
            });
            service.timer(Close.class, (close, call) -> call.require(false, Refusal.JAMMED));
            service.timer(Sweep.class, (sweep, call) -> call.nextId());
        }
    }

    static class Visitors implements SimulatedParticipants {
        @Override
        public List<Mount> mounts() {
            return List.of(Services.mount(Bell::new));
        }

        @Override
        public List<String> keyNames() {
            return List.of("visitor", "guest 1", "guest 2", "guest 3");
        }

        @Override
        public Optional<Instant> act(Turn turn) {
            turn.send(ServiceHarness.identity("visitor").id(), new Ring(1 + turn.below(3)));
            turn.send(ServiceHarness.identity("a key that the test lacks").id(), new Ring(1_000));
            return Optional.empty();
        }
    }

    private final Sim sim = new Sim();
    private final ServiceSim<Door> door = sim.service(Door::new);

    private List<String> run(Settings settings) {
        return new SimRuns(sim, Optional.empty(), settings, new ReportPage("page"), 0).run();
    }

    private void assertFails(Settings settings, String... parts) {
        String report = String.valueOf(
                assertThrows(AssertionError.class, () -> run(settings)).getMessage());
        for (String part : parts) {
            assertTrue(report.contains(part), report);
        }
    }

    @Test
    void theReportNamesEachListenerAndTimerThatNeverCompleted() {
        door.with(Services.mount(Bell::new));

        assertEquals(
                List.of("the listener of Rang never ran, or never had an effect, so it is not tested", REFUSED_TIMER),
                run(SEQUENCES));
    }

    @Test
    void simulatedParticipantsReachAListenerAndACheckSeesTheirEvents() {
        door.with(new Visitors())
                .always((service, group) -> assertEquals(
                        group.events(Rang.class).stream().mapToInt(Rang::times).sum(), service.rings.get()))
                .after(Ring.class, observed -> {
                    assertTrue(observed.request().times() <= 3);
                    assertEquals(
                            observed.before().events(Rang.class).size() + 1,
                            observed.after().events(Rang.class).size());
                });

        assertEquals(List.of(REFUSED_TIMER), run(SEQUENCES));
    }

    @Test
    void aFailureBehindAListenerShrinksToTheParticipantsCommand() {
        door.with(new Visitors()).always(service -> assertEquals(0, service.rings.get()));

        assertFails(
                SEQUENCES,
                "requests after the set-up: 1,",
                "harness.client(\"visitor\").submit(new ListenersAndTimersTest.Ring(");
    }

    @Tag("full")
    @Test
    void simulatedParticipantsAlsoActInASimulatedGroup() {
        door.parties("a").with(new Visitors()).always(service -> assertEquals(0, service.rings.get()));

        assertFails(SCHEDULES, "of visitor (party");
    }

    @Test
    void theRequestsOfParticipantsCountTowardsTheLengthOfASequence() {
        door.with(new Visitors() {
            @Override
            public Optional<Instant> act(Turn turn) {
                turn.send(ServiceHarness.identity("visitor").id(), new Ring(1));
                return Optional.of(turn.now());
            }
        });
        // A short sequence has at most 80 requests and an overdraft of 30. One step of these visitors has 12.
        door.always((service, group) -> assertTrue(group.events(Rang.class).size() < 80 + 30 + 12));

        assertEquals(List.of(REFUSED_TIMER), run(SEQUENCES));
    }

    @Test
    void theCostOfATestNamesTheTimeOfEachKindOfCheck() {
        AtomicLong seconds = new AtomicLong();
        sim.clients(1, 3).noFaults();
        door.after(Open.class, call -> seconds.addAndGet(1)).atEnd(service -> seconds.addAndGet(10));
        door.always(service -> {});
        TestCost cost = TestCost.measure(sim.workload(), () -> TimeUnit.SECONDS.toNanos(seconds.get()));

        run(SEQUENCES);
        seconds.addAndGet(35);

        assertEquals(
                "your checks took 65.0 s of 100.0 s (after 15.0 s, always 0.0 s, atEnd 50.0 s); the sequences had 15 requests",
                cost.summary());
    }

    @Test
    void participantsFinishTheirWorkBeforeTheFinalCheck() {
        assertParticipantsFinish(SEQUENCES, "harness.client(\"visitor\").submit(new ListenersAndTimersTest.Ring(99))");
    }

    @Tag("full")
    @Test
    void participantsAlsoFinishAfterASimulatedGroup() {
        assertParticipantsFinish(SCHEDULES, "Ring[times=99]");
    }

    private void assertParticipantsFinish(Settings settings, String step) {
        door.with(new Visitors() {
            @Override
            public void finish(Turn turn) {
                turn.send(ServiceHarness.identity("visitor").id(), new Ring(99));
            }
        });
        door.after(
                Ring.class,
                observed -> assertNotEquals(
                        observed.before().events(Rang.class), observed.after().events(Rang.class)));
        door.atEnd((service, group) -> assertFalse(group.events(Rang.class).contains(new Rang(99))));

        assertFails(settings, "at the end", step);
    }

    @Test
    void aFailureSaysThatATimerWasRefused() {
        door.setUp(new Open()).atEnd(service -> assertEquals(1, 2));

        assertFails(SEQUENCES, "fires Close[], Sweep[]; service door refused the timer Close", "JAMMED");
    }

    @Test
    void aFailureShowsTheStateOfTheTestedServiceFirst() {
        door.with(Services.mount(Clock::new)).setUp(new Clock.Wind()).with(new Visitors());
        door.always(service -> assertEquals(0, service.rings.get()));

        assertFails(SEQUENCES, "state:\n    door rings");
    }

    @Test
    void aCheckFindsWhoMayReceiveAnEventAndAGuardThatThrows() {
        door.with(Services.mount("bell", service -> {
            service.event(Rang.class, (subject, reader) -> reader.isOf(subject.substring(0, 1)));
            return service;
        }));
        door.always((service, group) -> group.clients()
                .forEach(client -> assertEquals(
                        group.partyOf(client).equals(Optional.of("a")), group.mayReceive(client, Rang.class, "a1"))));
        run(SEQUENCES);

        door.always((service, group) -> group.mayReceive(group.clients().get(0), Rang.class, ""));
        assertFails(SEQUENCES, "StringIndexOutOfBoundsException", "in the guard of Rang");
    }

    @Test
    void aCheckCannotAskForAnEventWhoseNameIsAmbiguous() {
        door.with(Services.mount(Bell::new), Services.mount(Clock::new)).setUp(new Clock.Wind());
        door.always((service, group) -> assertEquals(List.of(), group.events(Rang.class)));

        assertFails(SEQUENCES, "several event classes have the name Rang");
    }

    @Test
    void aCheckCannotAskForAnEventThatNoServicePublishes() {
        door.always((service, group) -> group.events(Rang.class));

        assertFails(SEQUENCES, "no service of this test publishes Rang");
    }
}
