package org.kingcobra.bft.internal.runtime.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedEventLoopTest {
    private static final long FOREVER_NANOS = TimeUnit.HOURS.toNanos(1);

    private final NetworkThreads threads = new NetworkThreads(1 << 20);
    private final NetworkDriver driver = threads.driver();

    @AfterEach
    void close() {
        threads.close();
    }

    private CompletableFuture<Thread> threadOfATask() {
        return CompletableFuture.supplyAsync(Thread::currentThread, threads::execute);
    }

    private boolean nextPollRunsATask() {
        assertTrue(driver.poll(0, () -> true));
        CompletableFuture<Thread> task = threadOfATask();
        assertTrue(driver.poll(0, () -> true));
        return task.join().equals(Thread.currentThread());
    }

    /** The own thread may take over whenever this one is preempted, so the test tries until it was not. */
    @Test
    void theOwnThreadRunsTheLoopWhileTheReplicaStaysAwayAndGivesItBack() {
        for (int round = 0; round < 3; round++) {
            assertTrue(IntStream.range(0, 1_000).anyMatch(attempt -> nextPollRunsATask()));
            assertFalse(threads.loop.inEventLoop());
            assertNotEquals(Thread.currentThread(), threadOfATask().join());
        }
    }

    @Test
    void tasksKeepTheirOrderAcrossChangesOfTheThread() {
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            int number = i;
            threads.execute(() -> order.add(number));
            if (i % 200 == 0) {
                threadOfATask().join();
            } else if (i % 3 == 0) {
                driver.poll(0, () -> true);
            } else if (i % 7 == 0) {
                driver.flush();
            }
        }
        threadOfATask().join();
        assertEquals(IntStream.range(0, 1_000).boxed().toList(), order);
    }

    @Test
    void theOwnThreadSleepsWithoutATimerDuringAPollAndTakesOverAfterIt() throws InterruptedException {
        Thread own = threadOfATask().join();
        AtomicBoolean isIdle = new AtomicBoolean(true);
        Thread replica = new Thread(() -> {
            boolean isOpen = true;
            while (isOpen && isIdle.get()) {
                isOpen = driver.poll(FOREVER_NANOS, isIdle::get);
            }
        });
        replica.start();
        await().atMost(30, TimeUnit.SECONDS).until(() -> own.getState() == Thread.State.WAITING);
        isIdle.set(false);
        driver.wake();
        replica.join();
        assertEquals(own, threadOfATask().join());
    }

    /** A lost wake-up costs a second, so the rounds would not end in time. */
    @Test
    void workFromAnotherThreadEndsTheWaitAndSoDoesTheShutdown() throws InterruptedException {
        AtomicBoolean hasWork = new AtomicBoolean();
        Semaphore done = new Semaphore(0);
        Thread replica = new Thread(() -> {
            while (driver.poll(FOREVER_NANOS, () -> !hasWork.get())) {
                if (hasWork.getAndSet(false)) {
                    done.release();
                }
            }
        });
        replica.start();
        for (int round = 1; round <= 200; round++) {
            hasWork.set(true);
            driver.wake();
            done.acquire();
        }
        threads.close();
        replica.join();
    }
}
