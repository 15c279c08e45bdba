package org.kingcobra.bench.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.kingcobra.bench.load.internal.LoadFailedException;

/** Runs the same work on several threads. They inherit the thread group of the caller. */
final class LoadThreads {
    private LoadThreads() {}

    /** The work of one thread. */
    @FunctionalInterface
    interface Work {
        void run(int member) throws InterruptedException;
    }

    /** Returns when all threads have finished. Rethrows the failure of the first one. */
    static void run(int members, Work work) {
        List<FutureTask<Void>> tasks = new ArrayList<>();
        for (int member = 0; member < members; member++) {
            int index = member;
            FutureTask<Void> task = new FutureTask<>(() -> {
                work.run(index);
                return null;
            });
            tasks.add(task);
            Thread thread = new Thread(task, "bench-load-" + index);
            thread.setDaemon(true);
            thread.start();
        }
        tasks.forEach(LoadThreads::await);
    }

    private static void await(FutureTask<Void> task) {
        try {
            task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LoadFailedException failed) {
                throw failed;
            }
            throw new LoadFailedException("a load generator failed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted while measuring", e);
        }
    }
}
