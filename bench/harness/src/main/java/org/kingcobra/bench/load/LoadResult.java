package org.kingcobra.bench.load;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.apiguardian.api.API;
import org.kingcobra.bench.load.internal.RateStep;
import org.kingcobra.bench.load.internal.RequestProfile;
import org.kingcobra.bench.load.internal.RequestRow;
import org.kingcobra.bench.load.internal.StepDiagnosis;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bft.Client;

/** The throughput, latency and failures that a {@link LoadGenerator} has measured at one rate. It is not thread-safe. */
@API(status = API.Status.STABLE)
public final class LoadResult {
    private final RateStep step;
    private final StepDiagnosis diagnosis;
    private final List<Failures.Cause> causes;

    LoadResult(StepDiagnosis diagnosis, List<Failures.Cause> causes) {
        this.step = diagnosis.step();
        this.diagnosis = diagnosis;
        this.causes = causes;
    }

    /** {@return the arrival rate, in operations a second} */
    public double offeredPerSecond() {
        return step.offeredPerSecond();
    }

    /** {@return the throughput in successful operations a second, without the backlog that ended after the duration} */
    public double okPerSecond() {
        return step.okPerSecond();
    }

    /**
     * {@return whether fewer than 95 % of the operations were answered within the duration} Refusals and errors are
     * answers too, so also check {@link #failures}.
     */
    public boolean isSaturated() {
        return !step.isSustained();
    }

    /**
     * Returns a percentile of the time from an operation's scheduled start to its end. An unanswered operation counts
     * with the time that it has waited. Refusals and errors do not count, because a service that fails quickly is not fast.
     *
     * @param percentile such as 50 for the median, 99.9, or 100 for the maximum
     * @return the latency, to three significant digits
     * @throws IllegalArgumentException unless the percentile is above 1 and at most 100, so that a fraction such as 0.99 is rejected
     * @throws IllegalStateException if every operation ended with a refusal or an error
     */
    public Duration latency(double percentile) {
        checkPercentile(percentile);
        Histogram nanos = step.tally().latency();
        checkState(nanos.getTotalCount() > 0, "there is no latency, because every operation has failed: %s", causes);
        return Duration.ofNanos(nanos.getValueAtPercentile(percentile));
    }

    static void checkPercentile(double percentile) {
        checkArgument(
                percentile > 1 && percentile <= 100,
                "expected a percentile above 1 and of at most 100, such as 99.9, got %s",
                percentile);
    }

    /**
     * Returns the figures of each type of request. A generator knows the calls only if it passes the clients to the operation, as
     * {@link LoadGenerator#of(Client, Consumer)} does.
     *
     * @return an unmodifiable map by the name of the request, with the largest share of the execution time first
     */
    public Map<String, RequestStatistics> requests() {
        RequestProfile profile = diagnosis.profile();
        Map<String, RequestStatistics> byName = new LinkedHashMap<>();
        for (RequestRow row : profile.rows()) {
            byName.put(
                    row.name(),
                    new RequestStatistics(
                            row, Optional.ofNullable(profile.latencies().get(row.name()))));
        }
        return Collections.unmodifiableMap(byName);
    }

    /**
     * {@return whether the cores of this host were at least 90 % busy} The times then describe the host rather than the service.
     * A step of less than half a second is too short to tell, and returns false.
     */
    public boolean isHostOverloaded() {
        return diagnosis.isHostOverloaded();
    }

    /** {@return several lines for people: the result, its cause, and a table of the requests} Their wording may change. */
    public String report() {
        List<String> lines = new ArrayList<>(List.of(toString()));
        lines.addAll(diagnosis.findings());
        if (!diagnosis.profile().rows().isEmpty()) {
            lines.add("");
            lines.addAll(RequestRow.table(diagnosis.profile().rows()));
        }
        return String.join("\n", lines);
    }

    /**
     * Counts the operations that did not succeed. A reason is the status of a refusal, or the simple class name of an
     * exception; after 50 different ones it is {@code other}. Operations that exceed the {@linkplain
     * LoadGenerator#withTimeout timeout} are {@code unstarted} or {@code unfinished}.
     *
     * @return an unmodifiable map from reason to count, which is empty if all have succeeded
     */
    public Map<String, Long> failures() {
        Map<String, Long> counts = new TreeMap<>();
        causes.forEach(cause -> counts.merge(cause.reason(), cause.count(), Long::sum));
        for (Ending ending : List.of(Ending.UNSTARTED, Ending.UNFINISHED)) {
            counts.merge(ending.toString(), step.tally().count(ending), Long::sum);
        }
        counts.values().removeIf(count -> count == 0);
        return Collections.unmodifiableMap(counts);
    }

    /**
     * {@return the raw measurements}
     *
     * @hidden because the return type is internal
     */
    @API(status = API.Status.INTERNAL)
    @SuppressWarnings("InvalidBlockTag") // Javadoc allows this tag on a method.
    public RateStep step() {
        return step;
    }

    /**
     * {@return the explanation of the raw measurements}
     *
     * @hidden because the return type is internal
     */
    @API(status = API.Status.INTERNAL)
    @SuppressWarnings("InvalidBlockTag") // Javadoc allows this tag on a method.
    public StepDiagnosis diagnosis() {
        return diagnosis;
    }

    /** {@return what the operations have thrown} */
    @API(status = API.Status.INTERNAL)
    public List<Failures.Cause> causes() {
        return causes;
    }

    /** {@return one line for people, with the likely bottleneck of a saturated step} Its wording may change. */
    @Override
    public String toString() {
        Histogram nanos = step.tally().latency();
        String latency = String.format(
                Locale.ROOT,
                ", p50 %.1f ms, p99 %.1f ms",
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6);
        return String.format(Locale.ROOT, "%.1f offered/s, %.1f ok/s", offeredPerSecond(), okPerSecond())
                + (nanos.getTotalCount() == 0 ? "" : latency)
                + (step.isGeneratorLate() ? " (the generator started operations late)" : "")
                + (isSaturated() ? ", limit: " + diagnosis.limit() : "")
                + diagnosis.cause().map(request -> " (" + request + ")").orElse("")
                + (isHostOverloaded() ? ", on an overloaded host" : "")
                + (failures().isEmpty() ? "" : ", failures: " + failures());
    }
}
