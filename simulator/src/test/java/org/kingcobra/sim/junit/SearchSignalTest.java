package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.sim.service.ServiceSim;

/** The search sees progress in sealed states, in counters, and in the test's own conditions. */
class SearchSignalTest extends ReportFixture {
    /** The sequence with this number is the first search. */
    private static final int FIRST_SEARCH = 7;

    record Open() implements Command<Long> {}

    sealed interface Step extends Command<Done> {
        long load();
    }

    record Quote(long load) implements Step {}

    record Book(long load) implements Step {}

    record Pack(long load) implements Step {}

    record Ship(long load) implements Step {}

    record Deliver(long load) implements Step {}

    record Settle(long load) implements Step {}

    enum Refusal {
        NO
    }

    enum Cargo {
        FROZEN
    }

    enum Stage {
        OPENED,
        QUOTED,
        BOOKED,
        PACKED,
        SHIPPED,
        DELIVERED,
        SETTLED
    }

    sealed interface State {}

    record Opened() implements State {}

    record Quoted() implements State {}

    record Booked() implements State {}

    record Packed() implements State {}

    record Shipped() implements State {}

    record Delivered() implements State {}

    record Settled() implements State {}

    record EnumLoad(Cargo cargo, Stage state) {}

    record SealedLoad(Cargo cargo, State state) {}

    record CountedLoad(Cargo cargo, int state) {}

    /** All steps share one method, so only the state shows their progress. */
    static final class Loads<L> {
        private static final List<Class<? extends Step>> STEPS =
                List.of(Quote.class, Book.class, Pack.class, Ship.class, Deliver.class, Settle.class);

        Loads(Definition service, Class<L> type, List<L> states) {
            ServiceMap<Long, L> loads = service.map("loads", Long.class, type);
            service.command(Open.class, (_, call) -> {
                long id = call.nextId();
                loads.put(id, states.getFirst());
                return id;
            });
            for (Class<? extends Step> kind : STEPS) {
                int from = STEPS.indexOf(kind);
                service.action(kind, (step, call) -> {
                    call.require(loads.require(step.load(), Refusal.NO).equals(states.get(from)), Refusal.NO);
                    loads.put(step.load(), states.get(from + 1));
                });
            }
        }
    }

    private static void search(Sim sim) {
        search(sim, 1);
    }

    private static void search(Sim sim, long seed) {
        new SequenceStage(sim, Optional.empty(), new CommandTally(sim.workload())).run(seed, FIRST_SEARCH);
    }

    private static <L> long finishedWorkflows(Class<L> type, Stream<L> states) {
        List<L> all = states.toList();
        AtomicLong count = new AtomicLong();
        Sim sim = new Sim().noFaults();
        sim.service(service -> new Loads<>(service, type, all))
                .withoutParties()
                .after(Settle.class, call -> count.addAndGet(call.answer().isDone() ? 1 : 0));
        search(sim);
        return count.get();
    }

    @Tag("full")
    @Test
    void aWorkflowFinishesAsOftenWithASealedStateAsWithAnEnumAndAlsoWithANumber() {
        long withEnum = finishedWorkflows(
                EnumLoad.class, Stream.of(Stage.values()).map(stage -> new EnumLoad(Cargo.FROZEN, stage)));
        long withSealed = finishedWorkflows(
                SealedLoad.class,
                Stream.of(
                                new Opened(),
                                new Quoted(),
                                new Booked(),
                                new Packed(),
                                new Shipped(),
                                new Delivered(),
                                new Settled())
                        .map(state -> new SealedLoad(Cargo.FROZEN, state)));
        long withNumber = finishedWorkflows(
                CountedLoad.class, IntStream.range(0, 7).mapToObj(state -> new CountedLoad(Cargo.FROZEN, state)));

        assertTrue(withEnum >= 10, () -> "with an enum: " + withEnum);
        assertEquals(withEnum, withSealed);
        assertTrue(withNumber > 0);
    }

    record Report(boolean isWarm) implements Command<Done> {}

    record Reported(boolean isWarm) {}

    record Watch() implements Command<Done> {}

    static final class Thermometer {
        Thermometer(Definition service) {
            service.event(Reported.class);
            service.action(Report.class, (report, call) -> call.publish(new Reported(report.isWarm())));
        }
    }

    /** One turn in ten is warm. */
    static final class Weather implements SimulatedParticipants {
        @Override
        public List<Mount> mounts() {
            return List.of(Services.mount(Thermometer::new));
        }

        @Override
        public Optional<Instant> act(Turn turn) {
            turn.send(ServiceSim.operator().id(), new Report(turn.below(10) == 0));
            return Optional.of(turn.now().plusSeconds(60));
        }
    }

    @Tag("full")
    @Test
    void oneMovePlaysSeveralRoundsAndTheSearchGoesOnFromARaisedCounter() {
        Sim sim = new Sim().noFaults();
        AtomicLong longest = new AtomicLong();
        sim.service(service -> {
                    ServiceCell<Integer> warmInARow = service.cell("warm", Integer.class, 0);
                    service.on(Reported.class, (round, _) -> warmInARow.update(old -> round.isWarm() ? old + 1 : 0));
                    service.action(Watch.class, (_, call) -> call.require(warmInARow.get() >= 8, Refusal.NO));
                    for (Class<? extends Step> other : Loads.STEPS) {
                        service.action(other, (_, call) -> call.require(false, Refusal.NO));
                    }
                    return new Object();
                })
                .withoutParties()
                .with(new Weather())
                .after(Watch.class, call -> longest.addAndGet(call.answer().isDone() ? 1 : 0));

        search(sim);

        assertTrue(longest.get() > 0);
    }

    /** A combination lock of twelve steps. A wrong step resets it, and its state is a text that says nothing to the search. */
    static final class Lock {
        private static final List<Integer> CODE = List.of(2, 0, 3, 3, 1, 4, 0, 2, 5, 1, 4, 2);

        final ServiceCell<String> dialed;

        Lock(Definition service) {
            dialed = service.cell("dialed", String.class, "");
            for (Class<? extends Step> kind : Loads.STEPS) {
                int digit = Loads.STEPS.indexOf(kind);
                service.action(
                        kind,
                        (_, _) ->
                                dialed.update(old -> CODE.get(old.length() % CODE.size()) == digit ? old + digit : ""));
            }
        }
    }

    private static long deepestStep(boolean hasConditions, long seed) {
        AtomicLong deepest = new AtomicLong();
        Sim sim = new Sim().noFaults();
        ServiceSim<Lock> test = sim.service(Lock::new)
                .withoutParties()
                .always(lock -> deepest.accumulateAndGet(lock.dialed.get().length(), Math::max));
        for (int step = 1; hasConditions && step <= Lock.CODE.size(); step++) {
            int length = step;
            test.sometimes("step " + step, lock -> lock.dialed.get().length() == length);
        }
        search(sim, seed);
        return deepest.get();
    }

    @Tag("full")
    @Test
    void conditionsLeadTheSearchWhereTheStateAloneDoesNot() {
        long unguided = LongStream.rangeClosed(1, 3)
                .map(seed -> deepestStep(/* hasConditions= */ false, seed))
                .sum();
        long guided = LongStream.rangeClosed(1, 3)
                .map(seed -> deepestStep(/* hasConditions= */ true, seed))
                .sum();

        assertTrue(guided > unguided + 3, () -> guided + " steps with conditions, and " + unguided + " without");
    }
}
