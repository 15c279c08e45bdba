package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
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
        WorkerLoop loop =
                new WorkerLoop(bench.client(BORIS), "work", new Worker.Options(atOnce), handler, handlers::add);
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
        for (int i = 0; i < 520; i++) {
            runHandlers();
            pass(loop, 1);
        }

        assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 255L, 511L), seconds);
        assertEquals(1, backlog().deadLetters());
        assertEquals(0, backlog().depth());
    }

    @Test
    void aSuspectItemRunsAlone() {
        owner.call(new ConfigureQueue("work", Optional.empty(), Optional.of(2)));
        enqueue(1);
        owner.call(new ClaimItems("work", 1, Duration.ofSeconds(2)));
        enqueue(1);
        WorkerLoop loop = start(4);
        pass(loop, 2);
        enqueue(2);
        assertEquals(1, handlers.size());

        handlers.remove().run();
        assertEquals(1, handlers.size());
        assertEquals(1, backlog().claimed());
        runHandlers();
        assertEquals(List.of(2L, 1L, 3L, 4L), handled);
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
