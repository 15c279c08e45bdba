package org.kingcobra.cli.fuse;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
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
 */
final class AlarmWidth implements RoundReader.Sink {
    /** The outermost sensor of a round, by index, and how many units every interval must grow in all to share a point. */
    record Widest(int sensor, long widthMissing) {}

    private static final long MISSES_FOR_AN_ALARM = Stream.iterate(
                    ContractScore.START, score -> !score.isAlarmed(), score -> score.next(true))
            .count();

    private final int tau;

    /** The rounds that need the most. */
    private final PriorityQueue<Widest> worst = new PriorityQueue<>(Comparator.comparingLong(Widest::widthMissing));

    AlarmWidth(int tau) {
        this.tau = tau;
    }

    /** Empty if the readings are wide enough as they are. */
    Optional<Widest> widest() {
        return worst.size() < MISSES_FOR_AN_ALARM ? Optional.empty() : Optional.of(worst.element());
    }

    @Override
    public void round(RoundReadings round) {
        if (!round.isLabelUnique() || round.sensors().size() > FusionService.SENSORS_PER_CHANNEL_MAX) {
            return;
        }
        record Given(int sensor, long lo, long hi) {}
        List<Given> readings = new ArrayList<>();
        for (int position = 0; position < round.sensors().size(); position++) {
            List<Interval> given = round.given().get(position);
            if (!given.isEmpty()) {
                readings.add(new Given(
                        round.sensors().get(position),
                        given.get(0).lo(),
                        given.get(0).hi()));
            }
        }
        if (readings.size() <= tau) { // Even with tau more, they would be too few for a comparison.
            return;
        }
        readings.sort(Comparator.comparingLong(Given::lo));
        Given highest = readings.get(readings.size() - 1);
        Given lowest = Collections.min(readings, Comparator.comparingLong(Given::hi));
        if (highest.lo > lowest.hi) {
            Given median = readings.get(readings.size() / 2);
            Given outermost = highest.lo - median.lo >= median.hi - lowest.hi ? highest : lowest;
            worst.add(new Widest(outermost.sensor, highest.lo - lowest.hi));
            if (worst.size() > MISSES_FOR_AN_ALARM) {
                worst.remove();
            }
        }
    }
}
