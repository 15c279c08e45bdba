package org.kingcobra.bench.load;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.kingcobra.bench.load.internal.ExecutionTotals;
import org.kingcobra.bench.load.internal.OpenLoop;
import org.kingcobra.bench.load.internal.Pacer;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RateSweep;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.bft.testing.RunningConsortium;

/**
 * Measures the throughput and latency of an operation, at a fixed arrival rate or at rising rates.
 *
 * <pre>{@code
 * LoadGenerator load = LoadGenerator.of(client, each -> each.call(new Offer("Hamlet", 1))).withCostsFrom(group);
 * System.out.println(load.run(200).report());
 * load.sweep().forEach(System.out::println);
 * }</pre>
 *
 * <p>A generator that waits for each answer sends little during a pause, and so hides the pause (coordinated omission).
 * Here operations start on schedule, whether or not earlier ones have ended, and latency counts from the scheduled start.
 *
 * <p>A generator is immutable and thread-safe. A measurement blocks its caller, and runs the operations on threads of
 * its own. When it ends, it interrupts those that are still running.
 */
@API(status = API.Status.STABLE)
public final class LoadGenerator {
    /** The highest value for {@link #withConcurrency}. */
    public static final int CONCURRENCY_MAX = 10_000;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A cold JVM falls behind. The warm-up drops that backlog, so that it ends on time. */
    private static final Duration WARMUP_BACKLOG_MAX = Duration.ofMillis(250);

    /** A sweep warms up as fast as this many waiting callers can go, because a low rate leaves most code uncompiled. */
    private static final int SWEEP_WARMUP_CONCURRENCY = 64;

    private static final int SWEEP_WARMUP_PER_SECOND = 50_000;

    /** The operation, and the probes that explain its result. */
    private record Subject(Runnable operation, CallProbe calls, ExecutionTotals.Source replicas) {}

    private final Subject subject;
    private final Duration warmup;
    private final Duration duration;
    private final Duration timeout;
    private final int concurrency;

    private LoadGenerator(Subject subject, Duration warmup, Duration duration, Duration timeout, int concurrency) {
        this.subject = subject;
        this.warmup = warmup;
        this.duration = duration;
        this.timeout = timeout;
        this.concurrency = concurrency;
    }

    /**
     * Creates a generator for any code, such as a call over HTTP. Its results lack the latency of each type of request.
     *
     * @param operation what one user does. It must be thread-safe, and must wait for its answers. It fails by throwing,
     *     which the result counts and which does not end the measurement
     * @return a generator that has not sent anything yet
     */
    public static LoadGenerator of(Runnable operation) {
        return probing(operation, new CallProbe(), ExecutionTotals.Source.NONE);
    }

    /**
     * Creates a generator that also measures each type of request.
     *
     * @param client the client that carries the load
     * @param operation as for {@link #of(Runnable)}. It must call through the client that it receives
     * @return a generator that has not sent anything yet
     */
    public static LoadGenerator of(Client client, Consumer<? super Client> operation) {
        requireNonNull(operation);
        CallProbe calls = new CallProbe();
        Client observed = calls.observe(client);
        return probing(() -> operation.accept(observed), calls, ExecutionTotals.Source.NONE);
    }

    /**
     * Creates a generator for an operation that acts in several roles. It measures each type of request.
     *
     * @param clients the clients of those roles. For a {@link RunningConsortium}, the results also have the
     *     {@linkplain #withCostsFrom costs}
     * @param operation as for {@link #of(Runnable)}. It must call through the clients that it receives
     * @return a generator that has not sent anything yet
     */
    public static LoadGenerator of(NamedClients clients, Consumer<? super NamedClients> operation) {
        requireNonNull(operation);
        CallProbe calls = new CallProbe();
        NamedClients observed = calls.observe(clients);
        LoadGenerator generator = probing(() -> operation.accept(observed), calls, ExecutionTotals.Source.NONE);
        return clients instanceof RunningConsortium running ? generator.withCostsFrom(running.group()) : generator;
    }

    /**
     * Creates a generator with the default settings.
     *
     * @param operation as for {@link #of(Runnable)}
     * @param calls observes the operation's clients
     * @param replicas reports what the replicas execute
     * @return a generator that has not sent anything yet
     * @hidden because the parameter types are internal
     */
    @API(status = API.Status.INTERNAL)
    @SuppressWarnings("InvalidBlockTag") // Javadoc allows this tag on a method.
    public static LoadGenerator probing(Runnable operation, CallProbe calls, ExecutionTotals.Source replicas) {
        return new LoadGenerator(
                new Subject(requireNonNull(operation), calls, replicas),
                Duration.ofSeconds(30),
                Duration.ofSeconds(10),
                ClientOptions.DEFAULT.timeout(),
                1_024);
    }

    /**
     * Adds the metered steps, the stored bytes and the execution time of each type of request to the results. The replicas measure
     * these beside their work, so their answers and their state stay the same.
     *
     * @param group the embedded group that the operation calls
     * @return a copy with this setting
     * @throws IllegalStateException if the group uses the {@code bftsmart} engine
     */
    public LoadGenerator withCostsFrom(ReplicaGroup group) {
        ReplicaCosts costs = new ReplicaCosts(group.configurations().newest().voters().stream()
                .map(group::metrics)
                .toList());
        return new LoadGenerator(
                new Subject(subject.operation(), subject.calls(), costs), warmup, duration, timeout, concurrency);
    }

    /**
     * Sets the time of unmeasured load before each run or sweep, in which the JIT compiler does its work.
     *
     * @param warmup zero for none; the default is 30 seconds
     * @return a copy with this setting
     * @throws IllegalArgumentException if it is negative
     */
    public LoadGenerator withWarmup(Duration warmup) {
        checkArgument(!warmup.isNegative(), "expected a warm-up of at least 0, got %s", warmup);
        return new LoadGenerator(subject, warmup, duration, timeout, concurrency);
    }

    /**
     * Sets how long operations arrive at each rate.
     *
     * @param duration it should be at least 20 times the latency; the default is 10 seconds
     * @return a copy with this setting
     * @throws IllegalArgumentException if it is below one millisecond
     */
    public LoadGenerator withDuration(Duration duration) {
        checkArgument(duration.toMillis() > 0, "expected a duration of at least 1 ms, got %s", duration);
        return new LoadGenerator(subject, warmup, duration, timeout, concurrency);
    }

    /**
     * Sets how long an operation may wait for its start, and how long the last ones may run after the duration. The
     * timeout of a call is a setting of your client.
     *
     * @param timeout the default is 15 seconds
     * @return a copy with this setting
     * @throws IllegalArgumentException unless it is at least one millisecond and below 24 hours
     */
    public LoadGenerator withTimeout(Duration timeout) {
        checkArgument(
                timeout.toDays() == 0 && timeout.toMillis() > 0,
                "expected a timeout of at least 1 ms and below 24 h, got %s",
                timeout);
        return new LoadGenerator(subject, warmup, duration, timeout, concurrency);
    }

    /**
     * Sets the maximum number of operations in flight, each of which uses a thread.
     *
     * @param concurrency it should exceed the rate times the latency in seconds; the default is 1,024
     * @return a copy with this setting
     * @throws IllegalArgumentException unless it is 1 to {@link #CONCURRENCY_MAX}
     */
    public LoadGenerator withConcurrency(int concurrency) {
        checkArgument(
                concurrency >= 1 && concurrency <= CONCURRENCY_MAX,
                "expected a concurrency of 1 to %s, got %s",
                CONCURRENCY_MAX,
                concurrency);
        return new LoadGenerator(subject, warmup, duration, timeout, concurrency);
    }

    /**
     * Warms up, and measures one arrival rate.
     *
     * @param perSecond the operations to start each second
     * @return the result, even if every operation has failed
     * @throws IllegalArgumentException unless the rate is above 0 and at most 1,000,000
     * @throws IllegalStateException if a thread cannot start, or if the caller is interrupted; it then stays interrupted
     */
    public LoadResult run(double perSecond) {
        checkArgument(
                perSecond > 0 && perSecond <= RateSweep.PER_SECOND_MAX,
                "expected a rate above 0 and of at most " + RateSweep.PER_SECOND_MAX + " a second, got %s",
                perSecond);
        warmUp(List.of(perSecond), LoadMonitor.NONE);
        return measure(perSecond, LoadMonitor.NONE);
    }

    /**
     * Warms up, and searches for the maximum throughput. This overloads the group, so prefer one without users.
     *
     * <p>The rate starts at 100 a second, and doubles until it is {@linkplain LoadResult#isSaturated too high} twice. A
     * binary search then finds the limit to within 15 %. The sweep ends early if nothing succeeds in two steps in a row.
     *
     * @return the result of each step, in the order of measurement; never empty
     * @throws IllegalStateException if a thread cannot start, or if the caller is interrupted; it then stays interrupted
     */
    public List<LoadResult> sweep() {
        warmUp(List.of(), LoadMonitor.NONE);
        List<LoadResult> results = new ArrayList<>();
        OptionalDouble rate = RateSweep.next(List.of());
        while (rate.isPresent()) {
            results.add(measure(rate.getAsDouble(), LoadMonitor.NONE));
            rate = RateSweep.next(results.stream().map(LoadResult::step).toList());
        }
        return List.copyOf(results);
    }

    /**
     * Runs only the warm-up.
     *
     * @param rates the operations a second that will be measured; empty for a sweep
     * @param monitor observes the warm-up
     */
    @API(status = API.Status.INTERNAL)
    public void warmUp(List<Double> rates, LoadMonitor monitor) {
        if (!warmup.isZero()) {
            double perSecond = rates.isEmpty() ? SWEEP_WARMUP_PER_SECOND : Collections.max(rates);
            int slots = rates.isEmpty() ? Math.min(concurrency, SWEEP_WARMUP_CONCURRENCY) : concurrency;
            var _ = generate(new OpenLoop.Plan(perSecond, warmup, slots, WARMUP_BACKLOG_MAX), monitor);
        }
    }

    /**
     * Runs one step, without a warm-up.
     *
     * @param perSecond the operations to start each second
     * @param monitor observes the step
     * @return its result
     */
    @API(status = API.Status.INTERNAL)
    public LoadResult measure(double perSecond, LoadMonitor monitor) {
        return generate(new OpenLoop.Plan(perSecond, duration, concurrency, timeout), monitor);
    }

    private LoadResult generate(OpenLoop.Plan plan, LoadMonitor monitor) {
        long endNanos = plan.duration().toNanos();
        long deadlineNanos = plan.duration().plus(timeout).toNanos();
        ExecutorService threads = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("load-%d")
                .build());
        Failures failures = new Failures();
        StepProbes probes = new StepProbes(subject.calls(), subject.replicas());
        Pacer pacer = Pacer.start(plan, threads, (request, onEnd) -> failures.run(subject.operation(), onEnd));
        Runnable endInterval =
                () -> monitor.onInterval(plan, pacer.lap(), pacer.elapsedNanos() / 1e9, pacer.inFlight());
        try (probes) {
            while (awaitInterval(pacer, endNanos, deadlineNanos)) {
                if (monitor.isCancelled()) {
                    pacer.stopArrivals();
                    var _ = pacer.awaitDrained(pacer.elapsedNanos() + INTERVAL_NANOS);
                    break;
                }
                probes.sample();
                endInterval.run();
            }
            double cpuShare = monitor.cpuShare(pacer.elapsedNanos());
            RateStep step;
            List<Failures.Cause> causes;
            synchronized (failures) {
                step = pacer.end(cpuShare);
                causes = failures.causes();
            }
            endInterval.run();
            return new LoadResult(probes.diagnose(step), causes);
        } finally {
            pacer.stopArrivals();
            threads.shutdownNow(); // The interrupt withdraws unfinished calls.
        }
    }

    /** Waits for the end of the current interval, and returns whether the step goes on. */
    private static boolean awaitInterval(Pacer pacer, long endNanos, long deadlineNanos) {
        long tickNanos = (pacer.elapsedNanos() / INTERVAL_NANOS + 1) * INTERVAL_NANOS;
        if (tickNanos == endNanos) {
            tickNanos += INTERVAL_NANOS / 2; // The last few answers need no interval of their own.
        }
        return !pacer.awaitDrained(Math.min(tickNanos, deadlineNanos)) && tickNanos < deadlineNanos;
    }
}
