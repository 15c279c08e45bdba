package org.kingcobra.bft.internal.bftsmart;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.bftsmart.QuietOutput.QuietThreads;

/** All threads of one replica. Each inherits this group and its daemon status from the thread that starts it. */
final class ReplicaThreads extends QuietThreads {
    /** The count of a thread group is an estimate. */
    private static final int SPARE = 16;

    /** The timeout of one step of the start. */
    static final long CALL_MILLIS = 10_000;

    /** The timeout for all threads to end. */
    static final long END_MILLIS = 10_000;

    private static final long ROUND_MILLIS = 50;

    private final Object ending = new Object();
    private final int replica;
    private final BiConsumer<Thread, Throwable> death;

    ReplicaThreads(int replica, BiConsumer<Thread, Throwable> death) {
        super("bftsmart-" + replica);
        this.replica = replica;
        this.death = death;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable cause) {
        death.accept(thread, cause);
    }

    /** Runs one step of the start on a thread of this group and waits for it. */
    void call(String step, Runnable action) {
        FutureTask<Void> task = new FutureTask<>(action, null);
        start(step, task);
        try { // An interrupt does not end the wait, because half a start would have to be undone.
            Uninterruptibles.getUninterruptibly(task, CALL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new GroupStartException(
                    "replica " + replica + " failed to " + step + ": " + Throwables.getRootCause(e), e);
        } catch (TimeoutException e) {
            throw new GroupStartException(
                    "replica " + replica + " took more than " + CALL_MILLIS + " ms to " + step, e);
        }
    }

    List<Thread> alive() {
        Thread[] threads = new Thread[activeCount() + SPARE];
        return Arrays.asList(threads).subList(0, enumerate(threads));
    }

    /** Repeats the action until only the caller's thread is left. Returns whether that happened in time. */
    boolean end(Runnable action) {
        synchronized (ending) {
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(END_MILLIS);
            while (othersAlive() && System.nanoTime() - deadline < 0) {
                join(start("end", action), ROUND_MILLIS);
                for (Thread thread : alive()) {
                    if (thread.getName().contains(" for ")) {
                        thread.interrupt(); // A link's thread sleeps for seconds between its attempts.
                    }
                }
                for (Thread thread : alive()) {
                    if (thread != Thread.currentThread()) {
                        join(thread, ROUND_MILLIS);
                    }
                }
            }
            return !othersAlive();
        }
    }

    private boolean othersAlive() {
        return alive().stream().anyMatch(thread -> thread != Thread.currentThread());
    }

    private Thread start(String name, Runnable action) {
        Thread thread = new Thread(this, action, "bftsmart-" + name + "-" + replica);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Waits for a thread to end, whether or not the caller is interrupted. */
    static void join(Thread thread, long millis) {
        Uninterruptibles.joinUninterruptibly(thread, millis, TimeUnit.MILLISECONDS);
    }
}
