package org.kingcobra.cli.console;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.kingcobra.console.Finding;

/**
 * A value that is read again only when somebody asks for it. One read runs at a time, and a pause follows it. So any
 * number of viewers cost the group as much as one, and no viewer costs it nothing. It is safe to use from any thread.
 */
final class OnDemandValue<T> {
    /** A slow read makes the pause as long as it took, up to this. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private static final Finding WAITING =
            Finding.about(Finding.Kind.UNREAD_GROUP, "", "The console has asked the group, and is still waiting.");

    /**
     * @param value the result of the last read that succeeded
     * @param problem why the value may be out of date: the last read has failed, or none has ended for too long
     */
    record Latest<T>(Optional<T> value, Optional<Finding> problem) {
        /** The value, unless it may be out of date. */
        Optional<T> current() {
            return value.filter(_ -> problem.isEmpty());
        }
    }

    /**
     * @param pause the least time between two reads
     * @param ageMax how long a value counts as current while the next read is under way
     */
    record Pacing(Duration pause, Duration ageMax) {}

    private final Supplier<T> source;
    private final Pacing pacing;
    private final InstantSource clock;
    private final Executor executor;

    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    private Latest<T> latest = new Latest<>(Optional.empty(), Optional.empty());
    private Instant endedAt = Instant.MIN;
    private Duration pause = Duration.ZERO;

    OnDemandValue(Supplier<T> source, Pacing pacing, InstantSource clock, Executor executor) {
        this.source = source;
        this.pacing = pacing;
        this.clock = clock;
        this.executor = executor;
    }

    /** Starts a read if one is due. The future completes normally when the newest read has ended. */
    synchronized CompletableFuture<?> refresh() {
        Instant now = clock.instant();
        if (reading.isDone() && (now.isBefore(endedAt) || !now.isBefore(endedAt.plus(pause)))) {
            reading = CompletableFuture.supplyAsync(source, executor).handle((value, failure) -> {
                ended(now, Optional.ofNullable(value), Optional.ofNullable(failure));
                return true;
            });
        }
        return reading;
    }

    private synchronized void ended(Instant start, Optional<T> value, Optional<Throwable> failure) {
        latest = new Latest<>(value.or(latest::value), failure.map(Finding::ofFailure));
        endedAt = clock.instant();
        pause = Comparators.max(pacing.pause, Comparators.min(PAUSE_MAX, Duration.between(start, endedAt)));
    }

    synchronized Latest<T> latest() {
        boolean isOld = clock.instant().isAfter(endedAt.plus(pacing.ageMax));
        return isOld && latest.problem.isEmpty() ? new Latest<>(latest.value, Optional.of(WAITING)) : latest;
    }
}
