package org.kingcobra.bft.service;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.testing.ServiceHarness;

/** Timers that set their successors, in a harness and in a group. */
class DueWorkTest {
    record Start(Duration period) implements Command<Instant> {}

    record Tick(Instant due, Duration period) {}

    /** The agreed time of each tick. */
    private final List<Instant> ticks = new CopyOnWriteArrayList<>();

    private final Mount meter = Services.mount("meter", service -> {
        service.command(Start.class, (start, call) -> {
            Instant due = call.now().plus(start.period());
            call.at(due, new Tick(due, start.period()));
            return call.now();
        });
        service.timer(Tick.class, (tick, call) -> {
            ticks.add(call.now());
            Instant due = tick.due().plus(tick.period());
            call.at(due, new Tick(due, tick.period()));
        });
        return ticks;
    });

    private ServiceHarness started(Duration period) {
        ServiceHarness harness = ServiceHarness.with(meter);
        harness.client("ann").call(new Start(period));
        return harness;
    }

    @Test
    void aHarnessStepsFromTimerToTimer() {
        ServiceHarness harness = started(Duration.ofSeconds(1));
        harness.advance(Duration.ofMillis(3_500));
        assertEquals(List.of(Instant.ofEpochSecond(1), Instant.ofEpochSecond(2), Instant.ofEpochSecond(3)), ticks);
        assertEquals(3_500_000, harness.agreedTimeMicros());
    }

    @Test
    void aPeriodicTimerCatchesUpAfterAnOutage() {
        ServiceHarness harness = started(Duration.ofSeconds(1));
        harness.advanceTo(10_000_000);
        harness.advance(Duration.ofSeconds(5));
        assertEquals(15, ticks.size());
    }

    @Test
    void aTimerThatSetsItselfForTheSameTimeFiresOnceInEachReading() {
        started(Duration.ZERO).advance(Duration.ofSeconds(1));
        assertEquals(5, ticks.size());
    }

    /** Ten periods would last longer than the test waits, and the clock advances by less than those. */
    @Test
    void anIdleGroupReadsItsClockOnceATimerIsDue() {
        AtomicLong clock = new AtomicLong(1_000_000);
        GroupOptions options = GroupOptions.DEFAULT
                .withClock(() -> Instant.EPOCH.plus(clock.get(), ChronoUnit.MICROS))
                .withClockPeriod(Duration.ofMillis(1_500));
        try (ReplicaGroup group = Replicas.embedded(1, options, meter);
                Client client = group.client(Identities.generate())) {
            client.call(new Start(Duration.ofSeconds(1)));
            for (int tick = 1; tick <= 2; tick++) { // The command itself causes the first reading.
                clock.addAndGet(1_000_000);
                int expected = tick;
                await().atMost(Duration.ofSeconds(12)).until(() -> ticks.size() == expected);
            }
        }
    }

    @Test
    @Tag("full")
    void theFirstCommandAfterARestartSeesTheNewTime(@TempDir Path folder) {
        AtomicLong clock = new AtomicLong(TimeUnit.DAYS.toMicros(1));
        GroupOptions options =
                GroupOptions.in(folder).withClock(() -> Instant.EPOCH.plus(clock.get(), ChronoUnit.MICROS));
        for (int hours = 1; hours <= 2; hours++) {
            clock.addAndGet(TimeUnit.HOURS.toMicros(1));
            try (ReplicaGroup group = Replicas.embedded(4, options, meter);
                    Client client = group.client(Identities.generate())) {
                Instant seen = client.call(new Start(Duration.ofDays(1)));
                assertEquals(Instant.EPOCH.plus(Duration.ofHours(24 + hours)), seen);
            }
        }
        assertTrue(ticks.isEmpty());
    }
}
