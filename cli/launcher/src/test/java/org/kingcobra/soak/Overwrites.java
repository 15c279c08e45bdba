package org.kingcobra.soak;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.soak.VersionedRows.Overwrite;
import org.kingcobra.soak.VersionedRows.Read;

/** Overwrites random rows from a thread of its own, and remembers what the group has answered. */
final class Overwrites {
    static final int ROWS_PER_COMMAND = 16;
    private static final int COMMANDS_IN_FLIGHT = 64;
    private static final int ROWS_PER_QUERY = 500;

    private final Client client;
    private final SplittableRandom random = new SplittableRandom(Long.getLong("kingcobra.seed", 1));
    private final Semaphore window = new Semaphore(COMMANDS_IN_FLIGHT);

    // By row: the writes that were answered, those with an unknown outcome, and the mark of the newest answer.
    private final int[] answered;
    private final int[] unknown;
    private final long[] newestMark;

    private final Map<String, Integer> failures = new TreeMap<>();
    private long answeredCommands;
    private long slowestNanos;
    private volatile boolean isRunning;
    private Thread sender = new Thread();

    Overwrites(Client client, int rows) {
        this.client = client;
        answered = new int[rows];
        unknown = new int[rows];
        newestMark = new long[rows];
    }

    /** Sends at this rate while the window has room. It does not make up for more than a second of lost time. */
    void start(double commandsPerSecond) {
        long second = TimeUnit.SECONDS.toNanos(1);
        long pause = (long) (second / commandsPerSecond);
        isRunning = true;
        sender = new Thread(() -> {
            for (long due = System.nanoTime(); isRunning; due = Math.max(due + pause, System.nanoTime() - second)) {
                LockSupport.parkNanos(due - System.nanoTime());
                window.acquireUninterruptibly();
                send();
            }
        });
        sender.start();
    }

    /** Returns when each command has its outcome. */
    void stop() throws InterruptedException {
        isRunning = false;
        sender.join();
        window.acquire(COMMANDS_IN_FLIGHT);
        window.release(COMMANDS_IN_FLIGHT);
    }

    private void send() {
        List<Integer> keys =
                random.ints(ROWS_PER_COMMAND, 0, answered.length).boxed().toList();
        byte[] data = new byte[ROWS_PER_COMMAND * VersionedRows.ROW_BYTES];
        random.nextBytes(data);
        long start = System.nanoTime();
        var _ = client.submit(new Overwrite(keys, ByteString.copyFrom(data)))
                .thenAccept(answer -> recordAnswer(keys, answer.orThrow().all(), System.nanoTime() - start))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        recordFailure(keys, requireNonNullElse(failure.getCause(), failure));
                    }
                    window.release();
                });
    }

    private synchronized void recordAnswer(List<Integer> keys, List<Long> marks, long nanos) {
        answeredCommands++;
        slowestNanos = Math.max(slowestNanos, nanos);
        for (int i = 0; i < keys.size(); i++) {
            int key = keys.get(i);
            answered[key]++;
            newestMark[key] = Math.max(newestMark[key], marks.get(i));
        }
    }

    private synchronized void recordFailure(List<Integer> keys, Throwable failure) {
        failures.merge(failure.getClass().getSimpleName(), 1, Integer::sum);
        if (!(failure instanceof NotSentException)) {
            keys.forEach(key -> unknown[key]++);
        }
    }

    synchronized long answeredCommands() {
        return answeredCommands;
    }

    /** The slowest answer and the failures since the last call. */
    synchronized String takeTroubles() {
        String text = String.format(
                Locale.ROOT, "slowest answer %.1f s, failed %s", slowestNanos / 1e9, failures.isEmpty() ? 0 : failures);
        slowestNanos = 0;
        failures.clear();
        return text;
    }

    /** Reads each row that a command has named, and returns those whose version or data no order of the writes explains. */
    synchronized List<Integer> wrongRows() {
        List<Integer> written = IntStream.range(0, answered.length)
                .filter(key -> answered[key] + unknown[key] > 0)
                .boxed()
                .toList();
        List<Integer> wrong = new ArrayList<>();
        for (List<Integer> keys : Lists.partition(written, ROWS_PER_QUERY)) {
            List<Long> marks = client.call(new Read(keys)).all();
            for (int i = 0; i < keys.size(); i++) {
                if (!isExplained(keys.get(i), marks.get(i))) {
                    wrong.add(keys.get(i));
                }
            }
        }
        return wrong;
    }

    /** A write with an unknown outcome may have taken effect, but only once. */
    private boolean isExplained(int key, long mark) {
        long version = mark >> Integer.SIZE;
        boolean isNewestAnswered = answered[key] > 0 && version <= newestMark[key] >> Integer.SIZE;
        return version >= answered[key]
                && version <= answered[key] + unknown[key]
                && (!isNewestAnswered || mark == newestMark[key]);
    }
}
