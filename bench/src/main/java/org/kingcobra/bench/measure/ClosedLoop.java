package org.kingcobra.bench.measure;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.AtomicHistogram;
import org.kingcobra.bench.load.internal.LoadFailedException;

/**
 * A load of clients that each wait for an answer before they send the next request.
 *
 * @param call sends one request of a client and waits for its answer; it throws {@link LoadFailedException} if none
 *     arrives
 */
public record ClosedLoop(int clients, IntConsumer call) implements Load {

    /** Each client repeats an operation of its own. */
    public static ClosedLoop of(int clients, Supplier<Runnable> operations) {
        List<Runnable> own = Stream.generate(operations).limit(clients).toList();
        return new ClosedLoop(clients, client -> own.get(client).run());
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
                call.accept(client);
                now = System.nanoTime();
                latencies.recordValue(now - asked);
                operations.increment();
            } while (!isOver.getAsBoolean());
        });
        return new Window(operations.sum(), System.nanoTime() - start, latencies, Window.NOT_MEASURED);
    }
}
