package org.kingcobra.bft.metrics;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.status.ReplicaMetrics.RequestRecorder;
import org.kingcobra.bft.status.RequestOutcome;

/** The meters of one type of request at one replica. */
final class RequestMeters implements RequestRecorder {
    private final Map<RequestOutcome, Counter> counters = new EnumMap<>(RequestOutcome.class);
    private final Timer duration;
    private final Clock clock;

    /** The rate of a counter misses failures before its first scrape, so the alert uses the age of the last one. */
    private volatile double failedNanos = Double.NaN;

    RequestMeters(MeterRegistry registry, Tags tags) {
        clock = registry.config().clock();
        for (RequestOutcome outcome : RequestOutcome.values()) {
            counters.put(
                    outcome,
                    Counter.builder("kingcobra.requests")
                            .description("Requests that this replica has executed")
                            .tags(tags.and("outcome", ReplicaMeters.word(outcome)))
                            .register(registry));
        }
        // The buckets range from 4 us to 4 s.
        duration = Timer.builder("kingcobra.request.duration")
                .description("Time to execute a request, without consensus and queueing, in buckets from 4 us to 4 s")
                .serviceLevelObjectives(IntStream.rangeClosed(1, 11)
                        .mapToObj(power -> Duration.ofNanos(1_000L << (2 * power)))
                        .toArray(Duration[]::new))
                .tags(tags)
                .register(registry);
        Gauge.builder("kingcobra.request.failure.age.seconds", () -> (clock.monotonicTime() - failedNanos) / 1e9)
                .description(
                        "Time since the last failure of a type of request, or NaN if this process has seen no failure")
                .tags(tags)
                .register(registry);
    }

    @Override
    public void record(RequestOutcome outcome, long nanos) {
        requireNonNull(counters.get(outcome)).increment();
        duration.record(nanos, TimeUnit.NANOSECONDS);
        if (outcome == RequestOutcome.FAILED) {
            failedNanos = (double) clock.monotonicTime();
        }
    }
}
