package org.kingcobra.cli.fuse;

import static org.kingcobra.fusion.service.ContractScore.TEST;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.FusionService;

/**
 * Finds how much wider the readings of a file must be, so that a channel raises no alarm on them. It runs the channel's test for all
 * widths at once, in memory that does not grow with the rounds.
 *
 * <p>A round in which no point qualifies counts as a miss of every sensor here. So a wider interval never has a higher score, and the
 * result is safe for all greater widths too.
 */
final class AlarmWidth implements RoundReader.Sink {
    /** The sensor, by index, that needs the most, and how many units every interval must grow in all. */
    record Widest(int sensor, long widthMissing) {}

    /** The highest low and the lowest high of enough readings for a point to qualify. The low may be above the high. */
    private record Quorum(long lo, long hi) {}

    private final int tau;

    /** By sensor, a falling step function: an entry holds the score for all growths below its key and from the key before. */
    private final Map<Integer, NavigableMap<Long, Integer>> scores = new HashMap<>(); // never iterated

    private Widest widest = new Widest(0, 0);

    AlarmWidth(int tau) {
        this.tau = tau;
    }

    /** Empty if the readings are wide enough as they are. */
    Optional<Widest> widest() {
        return Optional.of(widest).filter(found -> found.widthMissing > 0);
    }

    @Override
    public void round(RoundReadings round) {
        if (!round.isLabelUnique() || round.sensors().size() > FusionService.SENSORS_PER_CHANNEL_MAX) {
            return;
        }
        List<Interval> readings = round.given().stream()
                .filter(given -> !given.isEmpty())
                .map(given -> given.get(0))
                .sorted()
                .toList();
        if (readings.size() <= 2 * tau) {
            return;
        }
        List<Quorum> quorums = quorums(readings);
        for (int position = 0; position < round.sensors().size(); position++) {
            if (!round.given().get(position).isEmpty()) {
                observe(
                        round.sensors().get(position),
                        widthMissing(round.given().get(position).get(0), quorums));
            }
        }
    }

    /** Of the readings that start up to some point, those that end last are the first to meet. */
    private List<Quorum> quorums(List<Interval> sorted) {
        List<Quorum> quorums = new ArrayList<>();
        PriorityQueue<Long> largestHighs = new PriorityQueue<>();
        for (Interval reading : sorted) {
            largestHighs.add(reading.hi());
            if (largestHighs.size() == sorted.size() - tau) {
                quorums.add(new Quorum(reading.lo(), largestHighs.remove()));
            }
        }
        return quorums;
    }

    /** The growth with which the reading meets a qualifying point. Below the growth that is needed anyway it is not exact. */
    private long widthMissing(Interval reading, List<Quorum> quorums) {
        long least = Long.MAX_VALUE;
        for (int next = 0; next < quorums.size() && least > widest.widthMissing; next++) {
            Quorum quorum = quorums.get(next);
            least = Math.min(least, Math.max(quorum.lo, reading.lo()) - Math.min(quorum.hi, reading.hi()));
        }
        return least;
    }

    private void observe(int sensor, long widthMissing) {
        NavigableMap<Long, Integer> steps = scores.computeIfAbsent(sensor, any -> new TreeMap<>());
        if (widthMissing > widest.widthMissing) {
            Map.Entry<Long, Integer> above = steps.ceilingEntry(widthMissing);
            steps.put(widthMissing, above == null ? 0 : above.getValue());
        }
        steps.replaceAll((growth, score) -> TEST.next(score, growth <= widthMissing));
        steps.forEach((growth, score) -> {
            if (TEST.isAlarm(score) && growth > widest.widthMissing) {
                widest = new Widest(sensor, growth);
            }
        });
        steps.entrySet().removeIf(step -> step.getValue() == 0 || step.getKey() <= widest.widthMissing);
    }
}
