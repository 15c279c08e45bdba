package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableSortedMap;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.kingcobra.bft.model.ClientId;

/**
 * Measures how long one replica's thread works for each party. It is no replicated state, and is not thread-safe.
 * Only {@link #totals} looks up the party of a key, and a group without parties reads the clock only for the {@link RequestMeter}.
 */
public final class PartyTimeMeter {
    private final LongSupplier clockNanos;
    private final Map<ClientId, Long> recentNanos = new LinkedHashMap<>();
    private final Map<String, Duration> byParty = new TreeMap<>();
    private boolean hasParties;
    private long startNanos;
    private long lapNanos;
    private boolean hasLapStart;

    public PartyTimeMeter(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    LongSupplier clockNanos() {
        return clockNanos;
    }

    /** Begins a piece of work. Nobody pays for the time since the last charge. */
    public void start() {
        startNanos = hasParties ? clockNanos.getAsLong() : 0;
        lapNanos = startNanos;
        hasLapStart = hasParties;
    }

    /** Begins to time one request of the current piece of work. It reuses the last clock reading of that piece, if there is one. */
    void beginLap() {
        if (!hasLapStart) {
            lapNanos = clockNanos.getAsLong();
            hasLapStart = true;
        }
    }

    /** The duration of that request, in nanoseconds. */
    long endLap() {
        long sinceNanos = lapNanos;
        lapNanos = clockNanos.getAsLong();
        return lapNanos - sinceNanos;
    }

    /** Charges a key or an account for the time since the last start or charge. */
    public void charge(ClientId key) {
        if (hasParties) {
            long sinceNanos = startNanos;
            start();
            recentNanos.merge(key, startNanos - sinceNanos, Long::sum);
        }
    }

    /** Charges a key or an account for work that other threads have done for this replica. */
    public void add(ClientId key, long nanos) {
        if (hasParties) {
            recentNanos.merge(key, nanos, Long::sum);
        }
    }

    /** The time of each party since the first call. The shell calls this regularly, between two pieces of work. */
    public Map<String, Duration> totals(GroupState state) {
        hasParties = !state.configuration().parties().isEmpty();
        recentNanos.forEach((key, nanos) ->
                state.payerOf(key).ifPresent(party -> byParty.merge(party, Duration.ofNanos(nanos), Duration::plus)));
        recentNanos.clear();
        return ImmutableSortedMap.copyOf(byParty);
    }
}
