package org.kingcobra.cli.fuse;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ContractScore;
import org.kingcobra.fusion.service.FusionService;

/**
 * Finds how much wider the readings of a file must be, so that tau faulty sensors cannot get another one alarmed.
 *
 * <p>If all readings of a round share a point, that point qualifies whatever any tau sensors send instead. No other sensor
 * misses then. So it is enough that fewer rounds lack such a point than an alarm needs misses. This also holds if readings or
 * whole rounds are lost, and for every tau.
 *
 * <p>A channel compares a held reading once. So all rounds in which it is the outermost count as one, and are also judged without it.
 */
final class AlarmWidth implements RoundReader.Sink {
    /** The outermost sensor of a round, by index, and how many units every interval must grow in all to share a point. */
    record Widest(int sensor, long widthMissing) {}

    private static final long MISSES_FOR_AN_ALARM = Stream.iterate(
                    ContractScore.START, score -> !score.isAlarmed(), score -> score.next(true))
            .count();

    private final int tau;

    /** @param report counts the sensor's reports, so the copies of a held reading are equal */
    private record Given(int sensor, int report, long lo, long hi) {}

    private final Multiset<Integer> reports = HashMultiset.create();

    /** The outermost readings of the rounds that need the most, with the width that is missing. */
    private final Map<Given, Long> worst = new LinkedHashMap<>();

    AlarmWidth(int tau) {
        this.tau = tau;
    }

    /** Empty if the readings are wide enough as they are. */
    Optional<Widest> widest() {
        return worst.size() < MISSES_FOR_AN_ALARM
                ? Optional.empty()
                : Optional.of(mildest()).map(entry -> new Widest(entry.getKey().sensor, entry.getValue()));
    }

    private Map.Entry<Given, Long> mildest() {
        return Collections.min(worst.entrySet(), Map.Entry.comparingByValue());
    }

    @Override
    public void round(RoundReadings round) {
        if (!round.isLabelUnique() || round.sensors().size() > FusionService.SENSORS_PER_CHANNEL_MAX) {
            return;
        }

        List<Given> readings = new ArrayList<>();
        for (int position = 0; position < round.sensors().size(); position++) {
            List<Interval> given = round.given().get(position);
            if (!given.isEmpty()) {
                int sensor = round.sensors().get(position);
                reports.add(sensor, round.held().contains(sensor) ? 0 : 1);
                readings.add(new Given(
                        sensor,
                        reports.count(sensor),
                        given.get(0).lo(),
                        given.get(0).hi()));
            }
        }
        readings.sort(Comparator.comparingLong(Given::lo));
        while (readings.size() > tau) { // Otherwise they would be too few for a comparison, even with tau more.
            Given highest = readings.get(readings.size() - 1);
            Given lowest = Collections.min(readings, Comparator.comparingLong(Given::hi));
            if (highest.lo - lowest.hi <= widest().map(Widest::widthMissing).orElse(0L)) {
                return;
            }
            Given median = readings.get(readings.size() / 2);
            Given outermost = highest.lo - median.lo >= median.hi - lowest.hi ? highest : lowest;
            worst.merge(outermost, highest.lo - lowest.hi, Math::max);
            if (worst.size() > MISSES_FOR_AN_ALARM) {
                worst.remove(mildest().getKey());
            }
            if (!round.held().contains(outermost.sensor)) {
                return;
            }
            readings.remove(outermost);
        }
    }
}
