package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.BORIS;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.FetchDeadLetters;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.QueueBacklog;
import org.kingcobra.market.typed.Worker;
import org.kingcobra.market.typed.WorkerLoop;

/** A worker in virtual time. Its handlers run when a test lets them. */
class WorkerLoopTest {
    private final MarketBench bench = MarketBench.empty();
    private final Client owner = bench.client(BELLA);
    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final List<Long> handled = new ArrayList<>();

    WorkerLoopTest() {
        owner.call(new CreateQueue("work"));
    }

    private WorkerLoop start(int atOnce, Worker.Handler handler) {
        return start(new Worker.Options(atOnce), handler);
    }

    private WorkerLoop start(Worker.Options options, Worker.Handler handler) {
        WorkerLoop loop = new WorkerLoop(bench.client(BORIS), "work", options, handler, handlers::add);
        loop.start();
        return loop;
    }

    private WorkerLoop start(int atOnce) {
        return start(atOnce, item -> handled.add(item.number()));
    }

    private void enqueue(int items) {
        bench.repeat(BELLA, items, new Enqueue("work", MarketBench.bytes("x")));
    }

    private void runHandlers() {
        while (!handlers.isEmpty()) {
            handlers.remove().run();
        }
    }

    private void pass(WorkerLoop loop, int ticks) {
        for (int i = 0; i < ticks; i++) {
            bench.harness.advance(WorkerLoop.TICK);
            loop.tick();
        }
    }

    private QueueBacklog backlog() {
        return owner.call(new LookUpQueue("work"));
    }

    @Test
    void anIdleWorkerSendsNothingAndWakesForAnItem() {
        WorkerLoop loop = start(2);
        long batches = bench.harness.sequence();
        IntStream.range(0, 100).forEach(i -> loop.tick());
        assertEquals(batches, bench.harness.sequence());

        enqueue(1);
        runHandlers();

        assertEquals(List.of(1L), handled);
        assertEquals(0, backlog().depth());
    }

    @Test
    void slowHandlersKeepTheirLeasesAndLeaveTheOtherItemsReady() {
        enqueue(10);
        WorkerLoop loop = start(3);
        pass(loop, 100);

        assertEquals(3, handlers.size());
        assertEquals(7, backlog().ready());
        runHandlers();
        assertEquals(LongStream.rangeClosed(1, 10).boxed().toList(), handled);
    }

    @Test
    void fastHandlersGetItemsInAdvanceWhichGoBackUncountedWhenTheHandlersStall() {
        enqueue(500);
        WorkerLoop loop = start(1);
        IntStream.range(0, 200).forEach(i -> handlers.remove().run());
        assertEquals(51, backlog().claimed());

        pass(loop, 2);

        assertEquals(1, backlog().claimed());
        assertEquals(1, owner.call(new ClaimItem("work", 5)).item().deliveries());
    }

    @Test
    void aFailingItemIsRetriedWithGrowingDelaysUntilItIsADeadLetter() {
        enqueue(2);
        List<Long> seconds = new ArrayList<>();
        Instant begin = bench.harness.agreedTime();
        WorkerLoop loop = start(1, item -> {
            if (item.number() == 1) {
                seconds.add(Duration.between(begin, bench.harness.agreedTime()).toSeconds());
                throw new IOException("the printer is off");
            }
        });
        for (int i = 0; i < 1_030; i++) {
            runHandlers();
            pass(loop, 1);
        }

        assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 427L, 1_027L), seconds);
        assertEquals(1, backlog().deadLetters());
        assertEquals(0, backlog().depth());
    }

    @Test
    void aWorkerRunsOneSuspectItemAtATimeAndItsOtherHandlersGoOn() {
        owner.call(new ConfigureQueue("work", Optional.empty(), Optional.of(2)));
        enqueue(3);
        owner.call(new ClaimItems("work", 3, Duration.ofSeconds(2)));
        enqueue(1);
        WorkerLoop loop = start(4);
        pass(loop, 2);
        List<Runnable> longJobAndSuspect = List.of(handlers.remove(), handlers.remove());
        assertEquals(0, handlers.size());

        enqueue(3);
        runHandlers();
        assertEquals(List.of(5L, 6L, 7L), handled);
        longJobAndSuspect.getLast().run();
        assertEquals(1, handlers.size());
        runHandlers();
        assertEquals(List.of(5L, 6L, 7L, 1L, 2L, 3L), handled);
    }

    @Test
    void aLateFailureLeavesTheLeaseOfAnotherWorkerWithTheSameKey() {
        enqueue(1);
        var _ = start(1, _ -> {
            throw new IOException("too late");
        });
        bench.harness.advance(Duration.ofSeconds(30));
        ClaimedItems second = bench.client(BORIS).call(new ClaimItems("work", 1, Duration.ofSeconds(30)));
        runHandlers();
        assertEquals(
                List.of(),
                bench.client(BORIS).call(new AcknowledgeItems("work", List.of(1L), List.of(second.token()))));
    }

    private void work(WorkerLoop loop, int ticks) {
        for (int i = 0; i < ticks; i++) {
            runHandlers();
            pass(loop, 1);
        }
    }

    private String lastError() {
        return owner.call(new FetchDeadLetters("work", 0))
                .getFirst()
                .lastError()
                .orElseThrow();
    }

    @Test
    void ownDelaysApplyAndTheDeadLetterHasTheLastErrorWhateverItsText() {
        owner.call(new ConfigureQueue("work", Optional.empty(), Optional.of(4)));
        enqueue(1);
        Worker.Options options = new Worker.Options(1).withRetryDelays(Duration.ZERO, Duration.ofSeconds(3));
        WorkerLoop loop = start(options, item -> {
            throw new AssertionError(item.deliveries() + "\0\ud83d" + "\ud83d\ude00".repeat(999));
        });
        work(loop, 6);
        assertEquals(0, backlog().deadLetters());
        work(loop, 1);
        assertTrue(lastError().startsWith("java.lang.AssertionError: 4??\ud83d\ude00"), this::lastError);
        assertThrows(IllegalArgumentException.class, () -> options.withRetryDelays(Duration.ofHours(2)));
        assertThrows(IllegalArgumentException.class, options::withRetryDelays);
    }

    @Test
    void aHandlerThatOutlastsItsRunTimeFailsItsItemAndIsReplaced() {
        owner.call(new ConfigureQueue("work", Optional.empty(), Optional.of(1)));
        enqueue(2);
        WorkerLoop loop =
                start(new Worker.Options(1).withRunTimeMax(Duration.ofSeconds(40)), item -> handled.add(item.number()));
        Runnable hung = handlers.remove();
        pass(loop, 45);
        assertEquals(1, backlog().ready());
        pass(loop, 1);
        assertTrue(lastError().contains("exceeded its run time of PT40S"), this::lastError);
        runHandlers();
        hung.run();
        assertEquals(List.of(2L), handled);
        assertEquals(1, backlog().deadLetters());
    }

    @Test
    void anAbortEndsTheLoopDespiteAHungHandlerAndCostsItsItemNoDelivery() {
        enqueue(1);
        WorkerLoop loop = start(1);
        loop.abort();
        pass(loop, 5);
        assertTrue(loop.stopped().isDone());
        assertEquals(1, owner.call(new ClaimItem("work", 5)).item().deliveries());
    }

    @Test
    void tenMinutesWithoutItsDatabaseSlowAWorkerDownAndCreateNoDeadLetter() {
        owner.call(new ConfigureQueue("work", Optional.empty(), Optional.of(2)));
        enqueue(100);
        AtomicBoolean isDown = new AtomicBoolean(true);
        AtomicInteger attempts = new AtomicInteger();
        WorkerLoop loop = start(4, item -> {
            attempts.incrementAndGet();
            if (isDown.get()) {
                throw new IOException("the database is down");
            }
            handled.add(item.number());
        });
        work(loop, 600);
        assertEquals(0, backlog().deadLetters());
        assertTrue(attempts.get() < 300, attempts::toString);
        isDown.set(false);
        work(loop, 31);
        assertEquals(100, handled.size());
    }

    @Test
    void manyBadItemsInARowDoNotKeepAWorkerFromTheGoodOnes() {
        enqueue(100);
        WorkerLoop loop = start(4, item -> {
            if (item.number() <= 60) {
                throw new IOException("a bad item");
            }
            handled.add(item.number());
        });
        work(loop, 60);
        assertEquals(40, handled.size());
    }

    @Test
    void aStopGivesBackWhatHasNotBegunAndWaitsForTheRest() {
        enqueue(50);
        WorkerLoop loop = start(1);
        IntStream.range(0, 20).forEach(i -> handlers.remove().run());

        loop.stop();

        assertFalse(loop.stopped().isDone());
        runHandlers();
        assertTrue(loop.stopped().isDone());
        assertEquals(21, handled.size());
        assertEquals(
                new QueueBacklog("work", BELLA.id(), false, 29, 0, 0, backlog().oldest()), backlog());
    }

    @Test
    void aRefusedWorkerTriesAgainAtEachTick() {
        owner.call(new DeleteQueue("work"));
        WorkerLoop loop = start(1);
        owner.call(new CreateQueue("work"));
        enqueue(1);
        assertEquals(0, handlers.size());

        pass(loop, 1);
        runHandlers();

        assertEquals(List.of(1L), handled);
    }
}
