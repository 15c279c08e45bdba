package org.kingcobra.market.typed;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The threads of a {@link ConsumerLoop}. Only the one that ticks keeps the JVM alive, so a handler that hangs cannot. */
final class ConsumerThreads implements Executor {
    private final ScopedValue<Boolean> isHandler = ScopedValue.newInstance();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ExecutorService handlers;
    private final ScheduledExecutorService ticker;

    ConsumerThreads(String name) {
        handlers = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name(name + "-", 0).factory());
        ticker = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon(false).name(name).factory());
    }

    @Override
    public void execute(Runnable task) {
        handlers.execute(() -> ScopedValue.where(isHandler, true).run(task));
    }

    /** Ticks until the loop has stopped. */
    void drive(ConsumerLoop loop) {
        long millis = ConsumerLoop.TICK.toMillis();
        var _ = ticker.scheduleWithFixedDelay(loop::tick, millis, millis, TimeUnit.MILLISECONDS);
        var _ = loop.stopped().whenComplete((_, _) -> {
            ticker.shutdown();
            handlers.shutdown();
            ended.countDown();
        });
    }

    /** Stops the loop like {@link ExecutorService#close}. A handler does not wait for itself. */
    void close(ConsumerLoop loop) {
        boolean isInterrupted = Thread.interrupted(); // The client would not send the last commands.
        loop.stop();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        if (!isHandler.isBound()) {
            try {
                ended.await();
            } catch (InterruptedException _) {
                loop.abort();
                loop.stopped().join();
                Thread.currentThread().interrupt();
            }
        }
    }
}
