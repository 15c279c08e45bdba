package org.kingcobra.bench.measure;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.AtomicHistogram;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** A load of clients that each wait for an answer before they send the next request. */
public final class ClosedLoop implements Load {
    /** Sends one request and waits for its answer. Throws {@link LoadFailedException} if none arrives. */
    @FunctionalInterface
    public interface Call {
        void ask(int client);
    }

    private final int clients;
    private final Call call;

    public ClosedLoop(int clients, Call call) {
        this.clients = clients;
        this.call = call;
    }

    @Override
    public Window run(long nanos) {
        long start = System.nanoTime();
        return runUntil(() -> System.nanoTime() - start >= nanos);
    }

    /** Each client checks the condition after each answer, and stops when it holds. */
    public Window runUntil(BooleanSupplier isOver) {
        AtomicHistogram latencies = Window.sharedLatencies();
        LongAdder operations = new LongAdder();
        long start = System.nanoTime();
        LoadThreads.run(clients, client -> {
            long now = System.nanoTime();
            do { // at least one request, even if the thread started late
                long asked = now;
                call.ask(client);
                now = System.nanoTime();
                latencies.recordValue(now - asked);
                operations.increment();
            } while (!isOver.getAsBoolean());
        });
        return new Window(operations.sum(), System.nanoTime() - start, latencies, Window.NOT_MEASURED);
    }
}
