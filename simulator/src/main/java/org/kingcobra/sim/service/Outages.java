package org.kingcobra.sim.service;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The outages of one run, for {@link ServiceView#runningTimeSince}. */
final class Outages {
    /** @param runningTime it stands still during the outage */
    private record Outage(Instant end, Duration runningTime) {}

    private final NavigableMap<Instant, Outage> byStart = new TreeMap<>();

    /** Adds the newest outage. */
    void add(Instant start, Instant end) {
        byStart.put(start, new Outage(end, runningTimeAt(start)));
    }

    Duration runningTimeAt(Instant time) {
        Map.Entry<Instant, Outage> last = byStart.floorEntry(time);
        if (last == null) {
            return Duration.between(Instant.EPOCH, time);
        }
        Outage outage = last.getValue();
        return outage.runningTime.plus(time.isAfter(outage.end) ? Duration.between(outage.end, time) : Duration.ZERO);
    }
}
