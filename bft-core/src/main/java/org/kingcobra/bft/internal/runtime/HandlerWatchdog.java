package org.kingcobra.bft.internal.runtime;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.execution.HandlerObserver;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.status.Breaker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the handlers of one executor, and gives up one that runs for too long or exhausts the heap.
 *
 * <p>The executing thread is blocked then, so another one looks at it once a second. Java cannot stop a thread. So a handler that is
 * given up keeps running, and if it ever returns, the executor throws instead of answering.
 */
public final class HandlerWatchdog implements HandlerObserver {
    static final String VARIABLE = "KINGCOBRA_HANDLER_LIMIT_SECONDS";

    /** The costliest command that the work limit allows takes about a hundredth of this. */
    private static final int DEFAULT_LIMIT_SECONDS = 10;

    /** A handler that waits, or whose time goes to the garbage collector, gets this multiple of the limit. */
    private static final int WAITING_FACTOR = 5;

    /**
     * All runs of one handler for one client in one batch get this multiple of the limit together. Otherwise a client could stop the
     * group for hours, with requests that each stay below the limit.
     */
    private static final int BATCH_FACTOR = 30;

    private static final int FIRST_REPORT_SECONDS = 5;
    private static final int REPEAT_SECONDS = 60;

    /** The owner of the executor. It is called while the executing thread is inside the handler. */
    public interface Owner {
        /** An owner that gives up no handler, which the watchdog then only logs. */
        Owner PATIENT = new Owner() {
            @Override
            public double limitFactor(Breaker run) {
                return 0;
            }

            @Override
            public void giveUp(Breaker run, String symptom) {}
        };

        /** By how much to multiply the limit for this run of a handler; 0 for no limit. */
        double limitFactor(Breaker run);

        /**
         * The executor must be thrown away. This is called at most once.
         *
         * @param symptom a predicate such as "has exhausted the heap"
         */
        void giveUp(Breaker run, String symptom);
    }

    /**
     * When a handler has run for too long.
     *
     * @param seconds of CPU time
     * @param sharers the number of replicas that run each handler in this process. Their time counts together
     * @param cpuNanos the CPU time of a thread so far
     */
    public record Limit(int seconds, int sharers, ToLongFunction<Thread> cpuNanos) {
        /** The limit that the environment sets. */
        public static Limit configured(int sharers) {
            String setting = System.getenv().getOrDefault(VARIABLE, "").strip();
            Integer seconds = setting.isEmpty() ? Integer.valueOf(DEFAULT_LIMIT_SECONDS) : Ints.tryParse(setting);
            if (seconds == null || seconds < 1) {
                throw new GroupStartException("the environment variable " + VARIABLE + " is '" + setting
                        + "': set it to a positive number of seconds, or remove it");
            }
            return new Limit(seconds, sharers, Limit::cpuNanosOf);
        }

        /** Where Java cannot measure it, the result never changes, so only the longer limit for waiting handlers applies. */
        private static long cpuNanosOf(Thread thread) {
            return ModuleLayer.boot().findModule("java.management").isPresent()
                            && ManagementFactory.getThreadMXBean().isThreadCpuTimeSupported()
                    ? ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId())
                    : 0;
        }
    }

    private record Running(Optional<Breaker> run, Supplier<String> description, Thread thread) {}

    /** The time of a handler, by samples: each look after the first counts as a second. */
    private static final class Usage {
        long seconds = -1;
        double cpuSeconds;
    }

    /** Carries the stack of a handler into the log. It is never thrown. */
    private static final class HandlerStack extends Exception {
        HandlerStack(Thread thread) {
            super("the stack of " + thread.getName());
            setStackTrace(thread.getStackTrace());
        }
    }

    /** The executor treats this as trouble of its host, and so never turns it into an answer. */
    private static final class AbandonedError extends VirtualMachineError {
        AbandonedError() {
            super("the handler has returned after it was given up");
        }
    }

    private static final Running GIVEN_UP = new Running(Optional.empty(), () -> "", new Thread(() -> {}));

    /** A handler's objects may outlast its error, in a field of its service. Storing the vote then needs a few free heap regions. */
    private static final AtomicReference<byte @Nullable []> RESERVE = new AtomicReference<>();

    private static final int RESERVE_BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 512, 2 << 20, 64 << 20);

    private final String subject;
    private final Limit limit;
    private final Owner owner;
    private final Logger log;
    private final AtomicReference<@Nullable Running> running = new AtomicReference<>();

    /** The looks that have found each handler running for each client in the current batch. */
    private final Multiset<Breaker> secondsInBatch = HashMultiset.create();

    private @Nullable ScheduledExecutorService timer;
    private @Nullable Running seen;
    private OptionalLong seenCpuNanos = OptionalLong.empty();
    private Usage ofSingleRun = new Usage();
    private long limitedSeconds;
    private volatile boolean isStopped;

    /** @param subject names the owner in the log, such as "replica 2" */
    public HandlerWatchdog(String subject, Limit limit, Owner owner) {
        this(subject, limit, owner, LoggerFactory.getLogger(HandlerWatchdog.class));
    }

    HandlerWatchdog(String subject, Limit limit, Owner owner, Logger log) {
        this.subject = subject;
        this.limit = limit;
        this.owner = owner;
        this.log = log;
    }

    @Override
    public void entered(Optional<Breaker> run, Supplier<String> description) {
        replace(new Running(run, description, Thread.currentThread()));
    }

    @Override
    public void left() {
        replace(null);
    }

    @SuppressWarnings("ReferenceEquality") // Each run of a handler has its own object.
    private void replace(@Nullable Running next) {
        Running before = running.get();
        if (before == GIVEN_UP || !running.compareAndSet(before, next)) {
            throw new AbandonedError();
        }
    }

    @Override
    public void exhaustedHeap() {
        RESERVE.set(null);
        Optional.ofNullable(running.get())
                .ifPresent(now -> now.run().ifPresent(run -> giveUp(now, run, "has exhausted the heap")));
    }

    /** Gives up the running handler, if it is this one. Any thread may call this. */
    void giveUpIfRunning(Breaker run, String symptom) {
        Optional.ofNullable(running.get())
                .filter(now -> now.run()
                        .filter(own -> run.equals(own) || run.equals(own.forAllRequests()))
                        .isPresent())
                .ifPresent(now -> giveUp(now, run, symptom));
    }

    private void giveUp(Running now, Breaker run, String symptom) {
        if (!isStopped && owner.limitFactor(run) > 0 && running.compareAndSet(now, GIVEN_UP)) {
            owner.giveUp(run, symptom);
        }
    }

    /** Whether it has given up a handler. That handler's thread may never end. */
    @SuppressWarnings("ReferenceEquality") // A marker.
    public boolean hasGivenUp() {
        return running.get() == GIVEN_UP;
    }

    /** For the check that runs on its thread: grows while a handler runs that it will give up. No probe should end that wait. */
    long limitedSeconds() {
        return limitedSeconds;
    }

    /** Whether a batch of this duration may exceed the limit in a replay, where its code is not compiled yet. */
    boolean isSlow(long micros) {
        return micros >= TimeUnit.SECONDS.toMicros(limit.seconds()) / 10;
    }

    /** Starts its thread, which runs until {@link #stop}. That thread also runs the given check once a second. */
    public synchronized void start(Runnable check) {
        RESERVE.updateAndGet(kept -> kept == null ? new byte[RESERVE_BYTES] : kept);
        timer = Executors.newSingleThreadScheduledExecutor(
                ClientWorkers.named("watchdog-" + subject.replace(' ', '-')));
        var _ = timer.scheduleWithFixedDelay(() -> ClientWorkers.guarded(this::onSecond), 1, 1, TimeUnit.SECONDS);
        var unusedCheck = timer.scheduleWithFixedDelay(() -> ClientWorkers.guarded(check), 1, 1, TimeUnit.SECONDS);
    }

    /** It gives up no handler afterwards, because the owner's files may belong to a later start. */
    public synchronized void stop() {
        isStopped = true;
        if (timer != null) {
            ClientWorkers.end(timer);
        }
    }

    /** It counts its own calls instead of reading a clock, so a pause of the whole process is blamed on no handler. */
    @SuppressWarnings("ReferenceEquality") // Each run of a handler has its own object.
    void onSecond() {
        Running now = running.get();
        OptionalLong cpuNanosBefore =
                now != null && seen != null && now.thread() == seen.thread() ? seenCpuNanos : OptionalLong.empty();
        seenCpuNanos = OptionalLong.empty();
        if (now != seen) {
            ofSingleRun = new Usage();
        }
        seen = now;
        if (now == null || now == GIVEN_UP) {
            return;
        }
        double allowed = limit.seconds() * now.run().map(owner::limitFactor).orElse(0.0);
        limitedSeconds += allowed > 0 ? 1 : 0;
        now.run().filter(run -> run.batch() > 0).ifPresent(run -> countInBatch(now, run.forAllRequests(), allowed));
        Usage used = ofSingleRun;
        if (++used.seconds
                == 0) { // Most handlers end before the next look, and never load the classes that measure CPU time.
            return;
        }
        long cpuNanos = limit.cpuNanos().applyAsLong(now.thread());
        seenCpuNanos = OptionalLong.of(cpuNanos);
        used.cpuSeconds +=
                cpuNanosBefore.isPresent() ? (cpuNanos - cpuNanosBefore.getAsLong()) / 1e9 * limit.sharers() : 1;
        if (used.seconds % REPEAT_SECONDS == FIRST_REPORT_SECONDS) {
            log.warn(
                    "{} has been running {} for {} s, and does nothing else until that ends",
                    subject,
                    SafeText.line(now.description().get()),
                    used.seconds,
                    new HandlerStack(now.thread()));
        }
        if (allowed > 0
                && used.seconds >= allowed
                && (used.cpuSeconds >= allowed || used.seconds >= WAITING_FACTOR * allowed)) {
            giveUp(now, now.run().orElseThrow(), "has run for " + used.seconds + " s");
        }
    }

    /** Replicas reach this limit in different runs, so their votes are equal only if they name no request. */
    private void countInBatch(Running now, Breaker allRuns, double allowed) {
        secondsInBatch.elementSet().removeIf(other -> other.batch() != allRuns.batch());
        int seconds = secondsInBatch.add(allRuns, 1);
        if (allowed > 0 && seconds >= BATCH_FACTOR * allowed) {
            giveUp(now, allRuns, "has run for " + seconds + " s in total");
        }
    }
}
