package org.kingcobra.bft.testing;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.internal.util.TestEffort;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/**
 * A simulated network that injects faults between clients and a {@link ServiceHarness}, for testing client code such as
 * retry loops. It loses and delays requests, answers and hints at new events. See docs/how-to/test-client-code.md.
 *
 * <pre>{@code
 * UnreliableNetwork.forEachSeed(100, () -> ServiceHarness.with(Services.mount(Tickets::new)), network -> {
 *     Client shop = network.client("shop");
 *     while (true) { // the retry loop under test
 *         try {
 *             RequestIds.call(shop, "offer-1", new Tickets.Offer("Hamlet", 10));
 *             break;
 *         } catch (ClientException e) {
 *             network.advance(Duration.ofSeconds(1));
 *         }
 *     }
 *     network.settle(); // delivers delayed requests
 *     assertEquals(10, network.harness().service(Tickets.class).leftFor("Hamlet").tickets());
 * });
 * }</pre>
 *
 * <p>The network's clients fail like real ones. A request that times out throws an
 * {@link org.kingcobra.bft.IndeterminateOutcomeException}, and may still execute after later calls of any client.
 * {@link Client#retry} never executes it twice. Until a client has connected, a call may throw a
 * {@link org.kingcobra.bft.NotSentException}.
 *
 * <p>Time is virtual, so timeouts cost no real time. It advances while a call or an {@code EventFollower} waits, and
 * the services' clock follows it. The test fails with an {@link AssertionError} if a service or listener throws, or the
 * clients send more than 10,000 requests.
 *
 * <p>The network and its clients are not thread-safe, and start no threads. The same seed and the same calls always
 * produce the same faults.
 */
@API(status = API.Status.STABLE)
public final class UnreliableNetwork {
    /** The fault that the network injects into one call or retry. */
    public enum Fault {
        /** The answer arrives within milliseconds. */
        NONE,
        /** The request or its answer is slow, but the answer arrives before the timeout. */
        SLOW,
        /** The call times out. The request does not execute unless it is retried. */
        LOSE_REQUEST,
        /** The request executes, and the call times out. */
        LOSE_ANSWER,
        /** The call times out, and the request executes afterwards. */
        DELAY_REQUEST,
        /** The request executes, and the call times out. The answer arrives later, and a retry returns it. */
        DELAY_ANSWER
    }

    /** The body of a test for {@link #forEachSeed}. */
    @FunctionalInterface
    public interface SeededTest {
        /**
         * Runs the client code, and asserts the outcome.
         *
         * @param network a new network to a new harness
         * @throws Exception to fail the test
         */
        void run(UnreliableNetwork network) throws Exception;
    }

    private static final int SHOWN_FAULTS_MAX = 30;

    private final ServiceHarness harness;
    private final long seed;
    private final HarnessScheduler scheduler;
    private double faultRate = 0.3;
    private long timeoutMicros = TimeUnit.MICROSECONDS.convert(ClientOptions.DEFAULT.timeout());
    private long maxDelayMicros = Limits.ENVELOPE_LIFETIME_MICROS - 2 * timeoutMicros;
    private boolean hasPendingFutures;

    /** Null while the settings may change. */
    private @Nullable NetworkFaults faults;

    UnreliableNetwork(ServiceHarness harness, long seed) {
        this.harness = harness;
        this.seed = seed;
        this.scheduler = new HarnessScheduler(harness);
    }

    /**
     * Runs a test repeatedly with consecutive seeds, and stops at the first failure. The system property
     * {@code kingcobra.sim.seed} sets the first seed to an integer or to {@code random}; the default is 1. The property
     * {@code kingcobra.sim.effort} multiplies the number of runs.
     *
     * @param runs the number of seeds to try
     * @param harnesses creates a new harness for each run
     * @param test the test body, which must keep no state between runs
     * @throws AssertionError if a run throws; the one-line message contains the seed, the faults and the option that
     *     reproduces them
     * @throws IllegalArgumentException if {@code runs} is less than 1, or a system property is invalid
     */
    public static void forEachSeed(int runs, Supplier<ServiceHarness> harnesses, SeededTest test) {
        checkArgument(runs >= 1, "expected at least 1 run, got %s", runs);
        forEachSeed(runs, TestEffort.of(System.getProperties(), 1), harnesses, test);
    }

    /** The seeds are consecutive, so a test that begins at a failed seed replays it in its first run. */
    @SuppressWarnings("IllegalCatch") // Tests of users may throw anything.
    static void forEachSeed(int runs, TestEffort effort, Supplier<ServiceHarness> harnesses, SeededTest test) {
        for (long run = 0; run < effort.scale(runs); run++) {
            UnreliableNetwork network = harnesses.get().unreliableNetwork(effort.seed() + run);
            try {
                test.run(network);
                network.settle();
            } catch (Exception | AssertionError e) {
                String reason = e instanceof AssertionError && e.getMessage() != null ? e.getMessage() : e.toString();
                String report = reason + " | " + network + " | replay with -D" + TestEffort.SEED + "=" + network.seed;
                throw new AssertionError(report.replaceAll("\\s+", " ").strip(), e);
            }
        }
    }

    /**
     * Sets the probability that a request or hint suffers a random fault. Some faults start an outage, in which
     * up to 12 consecutive requests time out.
     *
     * @param rate from 0 to 1, by default 0.3; with 0, only {@linkplain #inject injected} faults occur
     * @return this network
     * @throws IllegalArgumentException if the argument is out of range
     * @throws IllegalStateException if {@link #client} or {@link #inject} has already been called
     */
    public UnreliableNetwork faultRate(double rate) {
        checkUnused();
        checkArgument(rate >= 0 && rate <= 1, "expected a fault rate from 0 to 1, got %s", rate);
        faultRate = rate;
        return this;
    }

    /**
     * Sets how long clients wait for an answer, in virtual time.
     *
     * @param timeout from 10 ms to one day; the default is 15 seconds, as for a real client
     * @return this network
     * @throws IllegalArgumentException if the argument is out of range
     * @throws IllegalStateException if {@link #client} or {@link #inject} has already been called
     */
    public UnreliableNetwork timeout(Duration timeout) {
        checkUnused();
        timeoutMicros = checkedMicros(timeout);
        return this;
    }

    /**
     * Sets how long after the timeout a delayed request or answer may arrive. The group refuses a command that is more
     * than ten minutes old.
     *
     * @param delay from 10 ms to one day, by default 9.5 minutes
     * @return this network
     * @throws IllegalArgumentException if the argument is out of range
     * @throws IllegalStateException if {@link #client} or {@link #inject} has already been called
     */
    public UnreliableNetwork maxDelay(Duration delay) {
        checkUnused();
        maxDelayMicros = checkedMicros(delay);
        return this;
    }

    /**
     * Makes asynchronous calls, such as {@code submit}, return incomplete futures, so that requests can overlap and
     * overtake each other. By default, these calls wait in virtual time and return completed futures.
     *
     * <p>Virtual time then advances inside {@code join} and {@code get} of those futures and their dependent stages. It
     * cannot advance during other waits, such as on {@code CompletableFuture.allOf} or a latch. Call {@link #settle}
     * before such a wait, or it blocks forever.
     *
     * @return this network
     * @throws IllegalStateException if {@link #client} or {@link #inject} has already been called
     */
    public UnreliableNetwork pendingFutures() {
        checkUnused();
        hasPendingFutures = true;
        return this;
    }

    private void checkUnused() {
        checkState(
                faults == null, "the network is already in use: change its settings before calling client or inject");
    }

    private static long checkedMicros(Duration duration) {
        checkArgument(
                duration.compareTo(Duration.ofMillis(10)) >= 0 && duration.compareTo(Duration.ofDays(1)) <= 0,
                "expected a duration from 10 ms to a day, got %s",
                duration);
        return TimeUnit.MICROSECONDS.convert(duration);
    }

    private NetworkFaults started() {
        if (faults == null) {
            faults = new NetworkFaults(
                    seed, new NetworkFaults.Settings(faultRate, timeoutMicros, maxDelayMicros, hasPendingFutures));
        }
        return faults;
    }

    /**
     * Creates a client whose messages are subject to faults. A second client with the same name behaves like a
     * restarted process. It shares the key and the request ids, but cannot use {@link Client#retry} for the first
     * client's operations.
     *
     * @param name the label from which {@link ServiceHarness#identity} derives the key
     * @return a new client instance on this network
     */
    public Client client(String name) {
        return new LossyClient(harness, scheduler, started(), name, ServiceHarness.identity(name));
    }

    /**
     * Creates a client like {@link #client(String)}, with a specific key.
     *
     * @param identity the key pair that signs the client's commands
     * @return a new client instance on this network
     */
    public Client client(Identity identity) {
        return new LossyClient(harness, scheduler, started(), identity.id().abbreviated(), identity);
    }

    /**
     * Specifies the faults of the next requests, to test one particular scenario. Random faults resume afterwards.
     *
     * @param next one fault for each command, query or retry that any client sends, in order
     */
    public void inject(Fault... next) {
        started().inject(List.of(next));
    }

    /**
     * Advances virtual time until all delayed messages have arrived and no call is pending. Call it before assertions,
     * because a delayed request can still change the state.
     */
    public void settle() {
        scheduler.settle();
    }

    /**
     * Advances virtual time, delivering delayed messages and firing the services' timers. Use it instead of
     * {@code Thread.sleep}, and instead of {@link ServiceHarness#advance}, which delivers no messages.
     *
     * @param duration how much virtual time passes
     * @throws IllegalArgumentException if the duration is negative
     */
    public void advance(Duration duration) {
        checkArgument(!duration.isNegative(), "expected a duration of at least 0, got %s", duration);
        scheduler.advance(TimeUnit.MICROSECONDS.convert(duration));
    }

    /**
     * Returns the virtual clock, for client code that computes deadlines.
     *
     * @return a live clock; the services' agreed time lags behind it by less than 200 ms
     */
    public InstantSource clock() {
        return () -> Instant.EPOCH.plus(scheduler.epochMicros(), ChronoUnit.MICROS);
    }

    /**
     * Returns the harness that runs the services.
     *
     * @return the harness, whose own clients bypass the faults and so suit test setup and assertions
     */
    public ServiceHarness harness() {
        return harness;
    }

    /**
     * Returns the seed that determines this network's faults.
     *
     * @return the seed, from which a test can derive reproducible random choices of its own
     */
    public long seed() {
        return seed;
    }

    /**
     * Describes the faults that have occurred so far, for debugging.
     *
     * @return one description per fault, oldest first; the wording may change between releases
     */
    public List<String> faults() {
        return faults == null ? List.of() : faults.log();
    }

    /** Returns the seed and the last 30 faults, on one line. */
    @Override
    public String toString() {
        List<String> all = faults();
        int omitted = Math.max(0, all.size() - SHOWN_FAULTS_MAX);
        return "seed " + seed + ", faults: " + (omitted > 0 ? omitted + " earlier ones; " : "")
                + (all.isEmpty() ? "none" : String.join("; ", all.subList(omitted, all.size())));
    }
}
