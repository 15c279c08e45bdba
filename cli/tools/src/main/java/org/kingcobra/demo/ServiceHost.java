package org.kingcobra.demo;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerService;

/**
 * Runs the services on an embedded group, or in the calling thread. Time stands still until the demo moves it.
 *
 * @param group empty in the calling thread
 * @param clock sets the agreed time
 * @param audit lists the errors in the ledger's books
 */
record ServiceHost(
        Optional<ReplicaGroup> group,
        Function<Identity, Client> clients,
        LongConsumer clock,
        Supplier<List<String>> audit) {
    /** 2026-01-01T00:00:00Z. Any moment will do that is the same in every run. */
    private static final long START_MICROS = 1_767_225_600_000_000L;

    /** Two minutes of real time. */
    private static final int PAUSES_MAX = 6_000;

    private static final int PAUSE_MILLIS = 20;

    static ServiceHost onGroup(GroupOptions options, Mount... mounts) {
        AtomicLong micros = new AtomicLong(START_MICROS);
        ReplicaGroup group = Replicas.embedded(
                Population.REPLICAS,
                options.withManualClock(() -> Instant.EPOCH.plus(micros.get(), ChronoUnit.MICROS)),
                mounts);
        return new ServiceHost(
                Optional.of(group),
                group::client,
                now -> {
                    micros.set(now);
                    group.syncClocks();
                },
                () -> group.inspect(0, LedgerService.class, LedgerService::audit));
    }

    static ServiceHost inThisThread(Mount... mounts) {
        ServiceHarness harness = ServiceHarness.withOnly(mounts);
        harness.advanceTo(START_MICROS);
        return new ServiceHost(
                Optional.empty(),
                harness::client,
                harness::runTo,
                () -> harness.service(LedgerService.class).audit());
    }

    /** The agreed time at this distance from the start, in microseconds since the epoch. */
    static long epochMicros(Duration sinceStart) {
        return START_MICROS + TimeUnit.MICROSECONDS.convert(sinceStart);
    }

    static Duration sinceStart(Instant time) {
        return Duration.ofMillis(time.toEpochMilli() - START_MICROS / 1_000);
    }

    /** Lets the group agree on a later time, which fires the timers that fall due. */
    void advanceTo(Duration sinceStart) {
        clock.accept(epochMicros(sinceStart));
    }

    /** Waits in real time for something that replicas do by themselves. It returns whether that has happened. */
    static boolean await(BooleanSupplier condition) {
        for (int pause = 0; pause < PAUSES_MAX; pause++) {
            if (condition.getAsBoolean()) {
                return true;
            }
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return false;
    }
}
