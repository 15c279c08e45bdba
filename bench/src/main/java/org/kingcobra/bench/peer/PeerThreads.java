package org.kingcobra.bench.peer;

import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.internal.bftsmart.QuietOutput.QuietThreads;

/** All threads of the peer: its replicas and its clients start theirs from here, and inherit this group. */
final class PeerThreads extends QuietThreads {
    private static final long CALL_SECONDS_MAX = 60;

    /** The count of a thread group is an estimate. */
    private static final int SPARE = 16;

    PeerThreads() {
        super("bench-peer");
    }

    /** A thread that ends with an exception gives no more answers, and that is noticed. */
    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        // the thread that waits for an answer notices this
    }

    <T> FutureTask<T> start(String name, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(this, task, "bench-peer-" + name);
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    <T> T call(String name, Callable<T> work) {
        return await(name, start(name, work));
    }

    static <T> T await(String name, FutureTask<T> task) {
        try {
            return task.get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new LoadFailedException("the bare artifact failed to " + name + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new LoadFailedException(
                    "the bare artifact did not " + name + " within " + CALL_SECONDS_MAX + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailedException("interrupted while the bare artifact was to " + name, e);
        }
    }

    /**
     * A link's receiver sleeps for five seconds if it is started before its socket exists: an interrupt makes it check
     * again.
     */
    void wakeSleepingReceivers() {
        Thread[] threads = new Thread[activeCount() + SPARE];
        Arrays.stream(threads, 0, enumerate(threads))
                .filter(thread ->
                        thread.getName().startsWith("Receiver for") && thread.getState() == Thread.State.TIMED_WAITING)
                .forEach(Thread::interrupt);
    }
}
