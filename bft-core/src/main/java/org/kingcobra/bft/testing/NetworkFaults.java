package org.kingcobra.bft.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.kingcobra.bft.testing.UnreliableNetwork.Fault;

/** Chooses the faults of an {@link UnreliableNetwork} from its seed, and records them. */
final class NetworkFaults {
    static final long NEVER = Long.MAX_VALUE;

    private static final long LATENCY_MICROS_MAX = 2_000;
    private static final long DELAY_MICROS_MIN = 1_000;

    /** One fault in this many begins an outage, which exhausts the attempts of a retry loop. */
    private static final int FAULTS_PER_OUTAGE = 12;

    private static final int OUTAGE_REQUESTS_MAX = 12;

    /** A delayed request has the most outcomes, so it has twice the weight. */
    private static final List<Fault> TIMEOUTS = List.of(
            Fault.LOSE_REQUEST, Fault.LOSE_ANSWER, Fault.DELAY_REQUEST, Fault.DELAY_REQUEST, Fault.DELAY_ANSWER);

    /** The travel times of a request and of its answer; {@link #NEVER} for a lost one. */
    record Trip(long requestMicros, long answerMicros) {}

    record Settings(double faultRate, long timeoutMicros, long maxDelayMicros, boolean hasPendingFutures) {}

    private final Settings settings;
    private final SplittableRandom random;
    private final Queue<Fault> injected = new ArrayDeque<>();
    private final List<String> log = new ArrayList<>();
    private int requests;
    private int outageLeft;

    NetworkFaults(long seed, Settings settings) {
        this.settings = settings;
        this.random = new SplittableRandom(seed);
    }

    Settings settings() {
        return settings;
    }

    int requests() {
        return requests;
    }

    List<String> log() {
        return List.copyOf(log);
    }

    void inject(List<Fault> faults) {
        injected.addAll(faults);
    }

    /** Whether a client that has never been connected fails to connect. An injected fault needs the connection. */
    boolean failsToConnect(String client) {
        boolean fails = injected.isEmpty() && random.nextDouble() < settings.faultRate() / 2;
        if (fails) {
            log.add(client + ": not connected");
        }
        return fails;
    }

    Trip nextTrip(Supplier<String> request) {
        requests++;
        Fault fault = injected.isEmpty() ? nextFault() : injected.remove();
        Trip trip = switch (fault) {
            case NONE -> new Trip(latency(), latency());
            case SLOW -> random.nextBoolean() ? new Trip(slow(), latency()) : new Trip(latency(), slow());
            case LOSE_REQUEST -> new Trip(NEVER, latency());
            case LOSE_ANSWER -> new Trip(latency(), NEVER);
            case DELAY_REQUEST -> new Trip(late(), latency());
            case DELAY_ANSWER -> new Trip(latency(), late());
        };
        if (fault != Fault.NONE) {
            String part = trip.requestMicros() > trip.answerMicros() ? ": request" : ": answer";
            record("#" + requests + " " + request.get() + part, Math.max(trip.requestMicros(), trip.answerMicros()));
        }
        return trip;
    }

    /** The travel time of a hint at new events; {@link #NEVER} for a lost one. */
    long nextHintMicros(String subscription) {
        if (random.nextDouble() >= settings.faultRate()) {
            return latency();
        }
        long micros = random.nextBoolean() ? NEVER : slow();
        record(subscription + ": hint", micros);
        return micros;
    }

    void record(String message, long micros) {
        log.add(message + (micros == NEVER ? " lost" : String.format(Locale.ROOT, " delayed %.3f s", micros / 1e6)));
    }

    private Fault nextFault() {
        if (outageLeft > 0) {
            outageLeft--;
        } else if (random.nextDouble() >= settings.faultRate()) {
            return Fault.NONE;
        } else if (random.nextInt(FAULTS_PER_OUTAGE) == 0) {
            outageLeft = random.nextInt(OUTAGE_REQUESTS_MAX);
        } else if (random.nextInt(TIMEOUTS.size() + 1) == 0) {
            return Fault.SLOW;
        }
        return TIMEOUTS.get(random.nextInt(TIMEOUTS.size()));
    }

    private long latency() {
        return random.nextLong(1, LATENCY_MICROS_MAX);
    }

    private long slow() {
        return random.nextLong(LATENCY_MICROS_MAX, settings.timeoutMicros() - LATENCY_MICROS_MAX);
    }

    /** A third is uniform, and outlasts a backoff. The rest is log-uniform, and often arrives between the next few calls. */
    private long late() {
        if (random.nextInt(3) == 0) {
            return settings.timeoutMicros() + random.nextLong(DELAY_MICROS_MIN, settings.maxDelayMicros());
        }
        double range = (double) settings.maxDelayMicros() / DELAY_MICROS_MIN;
        return settings.timeoutMicros() + (long) (DELAY_MICROS_MIN * StrictMath.pow(range, random.nextDouble()));
    }
}
