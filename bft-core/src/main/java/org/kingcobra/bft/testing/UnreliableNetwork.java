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
 * Fault injection for client code: a seeded network between clients and a {@link ServiceHarness}, which loses and delays requests,
 * answers and pushed events. See docs/how-to/test-client-code.md.
 *
 * <pre>{@code
 * UnreliableNetwork.forEachSeed(100, () -> ServiceHarness.with(Services.mount(Shop::new)), network -> {
 *     new Checkout(network.client("shop")).pay("order-1"); // the code under test
 *     network.settle(); // delayed requests execute
 *     assertEquals(1, network.harness().client("shop").call(new Charges()).size());
 * });
 * }</pre>
 *
 * <p>Its clients fail as real ones do. A command or query that times out throws an
 * {@link org.kingcobra.bft.IndeterminateOutcomeException}, and may still execute after later calls of any client.
 * {@link Client#retry} never executes it twice. Until a client has connected, a call may throw a
 * {@link org.kingcobra.bft.NotSentException}.
 *
 * <p>Time is virtual. It passes while a call or an {@code EventFollower} waits, and the services' agreed time follows it. An
 * {@link AssertionError} ends the test if a service or a listener throws, or if the clients send more than 10,000 requests.
 *
 * <p>The network starts no thread. Use it from one thread: then the same seed and the same calls give the same faults.
 */
@API(status = API.Status.STABLE)
public final class UnreliableNetwork {
    /** What happens to one call or retry. */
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
        /** The request executes, and the call times out. The answer arrives afterwards, and serves a retry. */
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
    private long maxDelayMicros = Limits.ENVELOPE_LIFE_MICROS - 2 * timeoutMicros;
    private boolean hasPendingFutures;

    /** Null while the settings may change. */
    private @Nullable NetworkFaults faults;

    UnreliableNetwork(ServiceHarness harness, long seed) {
        this.harness = harness;
        this.seed = seed;
        this.scheduler = new HarnessScheduler(harness);
    }

    /**
     * Runs a test with consecutive seeds, and stops at the first failure. The system property {@code kingcobra.sim.seed} sets the first
     * seed: an integer or {@code random}, by default 1. {@code kingcobra.sim.effort} multiplies the number of runs.
     *
     * @param runs the number of seeds
     * @param harnesses creates a new harness for each run
     * @param test must keep no state from one run to the next
     * @throws AssertionError if a run throws. Its message is one line with the seed, the faults and the option that replays them
     * @throws IllegalArgumentException if there is no run, or a system property is invalid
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
     * Sets the probability that a request or a pushed event suffers a random fault. Some faults begin an outage, in which up to 12
     * requests in a row time out.
     *
     * @param rate from 0 to 1, by default 0.3. With 0, only {@linkplain #inject injected} faults occur
     * @return this network
     * @throws IllegalStateException after the first {@link #client} or {@link #inject}
     */
    public UnreliableNetwork faultRate(double rate) {
        checkUnused();
        checkArgument(rate >= 0 && rate <= 1, "expected a fault rate from 0 to 1, got %s", rate);
        faultRate = rate;
        return this;
    }

    /**
     * Sets how long the clients wait for an answer.
     *
     * @param timeout from 10 ms to a day, by default the 15 seconds of a real client
     * @return this network
     * @throws IllegalStateException after the first {@link #client} or {@link #inject}
     */
    public UnreliableNetwork timeout(Duration timeout) {
        checkUnused();
        timeoutMicros = checkedMicros(timeout);
        return this;
    }

    /**
     * Sets how long after the timeout a delayed request or answer may arrive. The group refuses a command that is more than ten minutes
     * old.
     *
     * @param delay from 10 ms to a day, by default 9.5 minutes
     * @return this network
     * @throws IllegalStateException after the first {@link #client} or {@link #inject}
     */
    public UnreliableNetwork maxDelay(Duration delay) {
        checkUnused();
        maxDelayMicros = checkedMicros(delay);
        return this;
    }

    /**
     * Lets {@code submit} and {@code retry} return incomplete futures, so that calls overlap and overtake each other. By default they
     * wait in virtual time, and return completed futures.
     *
     * <p>Time then passes in {@code join} and {@code get} of such a future and of its dependent stages. It cannot pass in other waits,
     * such as for {@code CompletableFuture.allOf} or a latch: call {@link #settle} first, or they block forever.
     *
     * @return this network
     * @throws IllegalStateException after the first {@link #client} or {@link #inject}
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
     * Creates a client instance. A second one of the same name is like a restarted process: it shares the key and the request ids, but
     * cannot retry the first one's operations.
     *
     * @param name selects the key, as in {@link ServiceHarness#identity}
     */
    public Client client(String name) {
        return new LossyClient(harness, scheduler, started(), name, ServiceHarness.identity(name));
    }

    /** As {@link #client(String)}, for any identity. */
    public Client client(Identity identity) {
        return new LossyClient(harness, scheduler, started(), identity.id().abbreviated(), identity);
    }

    /**
     * Chooses the faults of the next requests. Random faults resume afterwards.
     *
     * @param next one for each command, query or retry that any client sends, in order
     */
    public void inject(Fault... next) {
        started().inject(List.of(next));
    }

    /** Lets time pass until every delayed request, answer and event has arrived, and no call waits. Call it before asserting. */
    public void settle() {
        scheduler.settle();
    }

    /**
     * Lets time pass, in which delayed messages arrive and the services' timers fire. Use it in place of {@code Thread.sleep}, and of
     * {@link ServiceHarness#advance}, which delivers no message.
     *
     * @throws IllegalArgumentException if the duration is negative
     */
    public void advance(Duration duration) {
        checkArgument(!duration.isNegative(), "expected a duration of at least 0, got %s", duration);
        scheduler.advance(TimeUnit.MICROSECONDS.convert(duration));
    }

    /** The virtual clock, for client code with deadlines. Agreed time lags behind it by less than 200 ms. */
    public InstantSource clock() {
        return () -> Instant.EPOCH.plus(scheduler.epochMicros(), ChronoUnit.MICROS);
    }

    /** The harness. Its own clients suffer no faults, so use them for the set-up and for assertions. */
    public ServiceHarness harness() {
        return harness;
    }

    /** The seed, from which a test can derive random choices of its own. */
    public long seed() {
        return seed;
    }

    /** A description of each fault so far, oldest first. The wording may change. */
    public List<String> faults() {
        return faults == null ? List.of() : faults.log();
    }

    /** The seed and the last 30 faults, in one line. */
    @Override
    public String toString() {
        List<String> all = faults();
        int omitted = Math.max(0, all.size() - SHOWN_FAULTS_MAX);
        return "seed " + seed + ", faults: " + (omitted > 0 ? omitted + " earlier ones; " : "")
                + (all.isEmpty() ? "none" : String.join("; ", all.subList(omitted, all.size())));
    }
}
