package org.kingcobra.bft.internal.runtime.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Stateless;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.ReplicaMetrics.Level;

/** Agreed time never goes back, so a large jump needs consent. */
class ClockJumpTest {
    private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);
    private static final long YEAR_MICROS = 365 * DAY_MICROS;

    /** In 2001, so that the machine's clock is of no help. */
    private static final long START_MICROS = 1_000_000_000_000_000L;

    private final AtomicLong clock = new AtomicLong(START_MICROS);

    private static final class TimeOfDay implements Stateless {
        @Override
        public Reply apply(Ordered command) {
            return Reply.done(Long.toString(command.agreedTimeMicros()));
        }
    }

    private ReplicaGroup start(int replicas, GroupOptions options, long confirmedMicros) {
        return Replicas.embedded(
                replicas,
                options.withManualClock(() -> Instant.EPOCH.plus(clock.get(), ChronoUnit.MICROS))
                        .withSettings(EngineSettings.DEFAULT.withConfirmedTime(
                                Instant.EPOCH.plus(confirmedMicros, ChronoUnit.MICROS))),
                Mount.of(TimeOfDay::new));
    }

    private static long agreedMicros(ReplicaGroup group) {
        return Long.parseLong(group.client(Identities.generate()).execute("").text());
    }

    /** The agreed time after one start in the folder. */
    private long startAt(Path folder, long clockMicros, long confirmedMicros) {
        clock.set(clockMicros);
        try (ReplicaGroup group = start(1, GroupOptions.in(folder), confirmedMicros)) {
            return agreedMicros(group);
        }
    }

    @Test
    @Tag("full")
    void aStartWithAClockAYearAheadLeavesNoTraceAndAWeekNeedsNoConsent(@TempDir Path folder) {
        assertEquals(START_MICROS, startAt(folder, START_MICROS, 0));
        assertEquals(START_MICROS, startAt(folder, START_MICROS + YEAR_MICROS, 0));
        assertEquals(START_MICROS + 7 * DAY_MICROS, startAt(folder, START_MICROS + 7 * DAY_MICROS, 0));
    }

    @Test
    void consentCoversTheConfirmedDateAndNoLaterJump(@TempDir Path folder) {
        long confirmed = START_MICROS + YEAR_MICROS;
        assertEquals(START_MICROS, startAt(folder, START_MICROS, 0));
        assertEquals(confirmed + DAY_MICROS, startAt(folder, confirmed + DAY_MICROS, confirmed));
        assertEquals(confirmed + DAY_MICROS, startAt(folder, confirmed + YEAR_MICROS, confirmed));
    }

    @Test
    void theFirstStartInAFolderComparesTheProgramsClockWithTheMachines(@TempDir Path folder) {
        long before = EpochMicros.of(GroupOptions.DEFAULT.clock().instant());
        long agreed = startAt(folder, before + YEAR_MICROS, 0);
        assertTrue(agreed >= before && agreed < before + DAY_MICROS, () -> before + " became " + agreed);
    }

    @Test
    void aRunningGroupReportsAWrongClockAndRecoversWhenItIsCorrected() {
        try (ReplicaGroup group = start(4, GroupOptions.DEFAULT, 0)) {
            long limit = START_MICROS + EngineSettings.CLOCK_JUMP_DAYS_MAX * DAY_MICROS;
            clock.set(limit + 1);
            String refusal = String.valueOf(
                    assertThrows(IllegalStateException.class, group::syncClocks).getMessage());
            assertTrue(refusal.contains("2001-09-30") && refusal.contains("--confirm-date"), refusal);
            assertEquals(START_MICROS, agreedMicros(group));
            awaitMetrics(group, Health.CLOCK_AHEAD, 21);

            clock.set(limit);
            group.syncClocks();
            assertEquals(limit, agreedMicros(group));
            awaitMetrics(group, Health.READY, 0);

            clock.set(START_MICROS);
            group.syncClocks();
            assertEquals(limit, agreedMicros(group));
            awaitMetrics(group, Health.READY, -21);
        }
    }

    private static void awaitMetrics(ReplicaGroup group, Health health, int offsetDays) {
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).untilAsserted(() -> {
            assertEquals(health, group.metrics(0).health());
            assertEquals(TimeUnit.DAYS.toSeconds(offsetDays), group.metrics(0).level(Level.CLOCK_OFFSET_SECONDS));
        });
    }
}
