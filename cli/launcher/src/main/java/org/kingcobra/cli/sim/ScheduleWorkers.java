package org.kingcobra.cli.sim;

import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** Threads that each take the next schedule number until the work is done. */
final class ScheduleWorkers {
    private ScheduleWorkers() {}

    /**
     * Does the work for 0, 1, 2 and so on. A number starts only after all lower ones have started. The first error
     * ends all work.
     *
     * @param more whether to start a number; many threads call it
     */
    static void run(int threads, LongPredicate more, LongConsumer work) {
        AtomicLong next = new AtomicLong();
        Runnable worker = () -> {
            for (long number = next.getAndIncrement();
                    !Thread.currentThread().isInterrupted() && more.test(number);
                    number = next.getAndIncrement()) {
                work.accept(number);
            }
        };
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            CompletionService<Boolean> running = new ExecutorCompletionService<>(pool);
            for (int i = 0; i < threads; i++) {
                var _ = running.submit(worker, true);
            }
            for (int i = 0; i < threads; i++) {
                running.take().get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while simulating", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a simulation ended in an error: " + e.getCause(), e.getCause());
        } finally {
            pool.shutdownNow();
        }
    }
}
