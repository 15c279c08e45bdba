package org.kingcobra.bench.load;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;
import org.apiguardian.api.API;
import org.kingcobra.bench.load.internal.RequestRow;

/**
 * The latency and the cost of one type of request in a {@link LoadResult}. The calls are those of the operation's clients. The costs
 * come from the replicas, cover the requests of all clients, and are empty without {@link LoadGenerator#withCostsFrom}.
 *
 * <p>This class is not thread-safe.
 */
@API(status = API.Status.STABLE)
public final class RequestStatistics {
    private final RequestRow row;
    private final Optional<Histogram> nanos;

    RequestStatistics(RequestRow row, Optional<Histogram> nanos) {
        this.row = row;
        this.nanos = nanos.filter(latencies -> latencies.getTotalCount() > 0);
    }

    /** {@return the name of the request, such as {@code Buy}, or that of a timer with its service} */
    public String name() {
        return row.name();
    }

    /** {@return how many such calls the operation has made} */
    public long calls() {
        return row.calls();
    }

    /** {@return an unmodifiable map from the status of a refusal to its count, including refusals that the operation has caught} */
    public Map<String, Long> refusals() {
        return row.refusals();
    }

    /**
     * Returns a percentile of the time from a call to its answer. As in {@link LoadResult#latency}, an unanswered call counts with
     * the time that it has waited, and refusals and errors do not count.
     *
     * @param percentile such as 50 for the median, or 99.9
     * @return the latency, or empty if no call counts
     * @throws IllegalArgumentException unless the percentile is above 1 and at most 100
     */
    public Optional<Duration> latency(double percentile) {
        LoadResult.checkPercentile(percentile);
        return nanos.map(latencies -> Duration.ofNanos(latencies.getValueAtPercentile(percentile)));
    }

    /** {@return the metered steps of a mean execution} They do not depend on the machine, so a test can set a bound for them. */
    public OptionalDouble meanSteps() {
        return row.meanSteps();
    }

    /** {@return the bytes by which a mean execution grows the stored state, which is negative if it frees bytes} */
    public OptionalDouble meanStoredBytes() {
        return row.meanStoredBytes();
    }

    /** {@return this type's share of the execution time of all requests at the busiest replica, from 0 to 1} */
    public OptionalDouble executionShare() {
        return row.executionShare();
    }

    /** {@return all figures, for people} Their wording may change. */
    @Override
    public String toString() {
        return row.toString();
    }
}
