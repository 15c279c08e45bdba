package org.kingcobra.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

/** The figures of each request, on an embedded group. */
@Tag("full")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestStatisticsTest {
    record Store(String text) implements Command<Long> {}

    record Drop(long id) implements Command<Done> {}

    record Reject() implements Command<Done> {}

    record Plan() implements Command<Done> {}

    record Ponder() implements Query<Done> {}

    enum Refusal {
        NEVER
    }

    static final class Shelf {
        Shelf(Definition service) {
            ServiceMap<Long, String> texts = service.map("texts", Long.class, String.class);
            service.command(Store.class, (store, call) -> {
                long id = call.nextId();
                texts.put(id, store.text());
                return id;
            });
            service.action(Drop.class, (drop, call) -> texts.remove(drop.id()));
            service.action(Reject.class, (reject, call) -> {
                texts.put(0L, "undone");
                call.require(false, Refusal.NEVER);
            });
            service.action(Plan.class, (plan, call) -> call.afterRunningTime(Duration.ZERO, plan));
            service.timer(Plan.class, (plan, call) -> service.spend(7_000));
            service.query(Ponder.class, _ -> {
                service.spend(50_000);
                return Done.DONE;
            });
        }
    }

    private final ReplicaGroup group = start();
    private final Client client = group.client(Identities.generate());

    private static ReplicaGroup start() {
        return Replicas.embedded(4, GroupOptions.DEFAULT, IdempotencyService.mount(), Services.mount(Shelf::new));
    }

    @AfterAll
    void stop() {
        group.close();
    }

    private static LoadResult fiveTimes(LoadGenerator load) {
        return load.withWarmup(Duration.ZERO)
                .withDuration(Duration.ofMillis(50))
                .run(100);
    }

    @Test
    void eachTypeHasItsOwnCallsRefusalsStepsAndBytes() {
        LoadGenerator load = LoadGenerator.of(client, each -> {
                    each.call(new Drop(each.call(new Store("x".repeat(1_000)))));
                    each.submit(new Reject()).join();
                    each.call(new Ponder());
                })
                .withCostsFrom(group);
        fiveTimes(load);
        LoadResult result = fiveTimes(load);

        Map<String, RequestStatistics> requests = result.requests();
        for (String name : List.of("Store", "Drop", "Reject", "Ponder")) {
            assertEquals(5, of(name, result).calls(), result::report);
        }
        assertEquals(Map.of(), result.failures());
        assertEquals(Map.of("NEVER", 5L), of("Reject", result).refusals());
        assertEquals(Optional.empty(), of("Reject", result).latency(50));
        assertTrue(of("Store", result).latency(50).isPresent());
        assertEquals(1_000, of("Store", result).meanStoredBytes().orElseThrow(), 200);
        assertEquals(-1_000, of("Drop", result).meanStoredBytes().orElseThrow(), 200);
        assertEquals(OptionalDouble.of(0), of("Reject", result).meanStoredBytes());
        assertEquals(50_000, of("Ponder", result).meanSteps().orElseThrow(), 500);
        assertEquals(
                1,
                requests.values().stream()
                        .mapToDouble(each -> each.executionShare().orElseThrow())
                        .sum(),
                1e-9);
        assertTrue(result.report().contains("Each Ponder meters 50,"), result::report);
    }

    private static RequestStatistics of(String name, LoadResult result) {
        return Optional.ofNullable(result.requests().get(name)).orElseThrow(() -> new AssertionError(result.report()));
    }

    @Test
    void aRequestWithAnIdCountsOnceAndUnderItsOwnName() {
        LoadResult result = fiveTimes(LoadGenerator.of(
                client, each -> RequestIds.call(each, UUID.randomUUID().toString(), new Reject())));

        assertEquals(Set.of("Reject"), result.requests().keySet());
        assertEquals(Map.of("NEVER", 5L), of("Reject", result).refusals());
        assertEquals(OptionalDouble.empty(), of("Reject", result).meanSteps());
    }

    @Test
    void oneMeasuredReplicaKeepsTheStateOfTheOthersAndMeasuresOnlyDuringAStep() {
        try (ReplicaGroup own = start()) {
            Client caller = own.client(Identities.generate());
            ReplicaCosts costs = new ReplicaCosts(List.of(own.metrics(0)));
            caller.call(new Store("unmeasured"));
            awaitEqualHistories(own);
            assertEquals(Map.of("replica 0", Map.of()), costs.read());

            costs.beginStep();
            caller.call(new Store("measured"));
            caller.call(new Plan());
            ExecutionTotals timer = ExecutionTotals.ZERO;
            while (timer.metered() == 0) {
                own.syncClocks();
                timer = costs.read()
                        .getOrDefault("replica 0", Map.of())
                        .getOrDefault("Plan (background of shelf)", ExecutionTotals.ZERO);
            }
            costs.endStep();

            assertEquals(7_000.0, (double) timer.steps(), 1_500.0);
            awaitEqualHistories(own);
        }
    }

    /** Compares the two replicas as soon as they have executed equally many batches. */
    private static void awaitEqualHistories(ReplicaGroup group) {
        ReplicaGroup.ReplicaStatus measured;
        ReplicaGroup.ReplicaStatus other;
        do {
            group.syncClocks();
            measured = group.status(0);
            other = group.status(1);
        } while (measured.sequence() != other.sequence());
        assertEquals(other.chainHead(), measured.chainHead());
        assertEquals(other.stateRoots(), measured.stateRoots());
    }
}
