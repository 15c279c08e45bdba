package org.kingcobra.fusion.service;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Accused;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionWorkspace;
import org.kingcobra.fusion.SensorReport;

/**
 * The stored form of a closed round. A round can have many overlap regions, so they are not stored, but recomputed from
 * the readings on demand. The stored readings also serve to check a {@link SignedReading} for equivocation.
 *
 * @param round the round without its regions
 * @param sensors how many the channel had
 * @param readings those of included sensors that are within the limits, by ascending index of their sensor
 */
record KeptRound(ClosedRound round, int sensors, List<Counted> readings) {
    record Counted(int sensor, long lo, long hi) {}

    /** Fuses the readings of the included sensors. Those without a reading are missing. */
    static FusionResult fuse(Channel channel, List<Counted> readings, FusionWorkspace scratch) {
        return fuse(
                included(channel.sensorCount(), channel.excluded()),
                channel.tau(),
                readings,
                channel.rules().estimator(),
                scratch);
    }

    private static List<Integer> included(int sensors, List<Integer> excluded) {
        return IntStream.range(0, sensors)
                .filter(sensor -> Collections.binarySearch(excluded, sensor) < 0)
                .boxed()
                .toList();
    }

    /** The algorithm numbers only the included sensors, so its accusations are mapped back to the channel's indexes. */
    private static FusionResult fuse(
            List<Integer> included, int tau, List<Counted> readings, Estimator estimator, FusionWorkspace scratch) {
        List<SensorReport> reports = new ArrayList<>(Collections.nCopies(included.size(), SensorReport.missing()));
        readings.forEach(reading -> reports.set(
                Collections.binarySearch(included, reading.sensor), SensorReport.reading(reading.lo, reading.hi)));
        FusionResult result =
                BrooksIyengar.fuse(new FusionParameters(included.size(), tau), reports, estimator, scratch);
        if (!(result instanceof Fused fused)) {
            return result;
        }
        List<Accused> accused = fused.accused().stream()
                .map(one -> new Accused(included.get(one.sensor()), one.evidence()))
                .toList();
        return new Fused(
                fused.bounds(), fused.estimate(), fused.regions(), fused.maxOverlap(), fused.present(), accused, tau);
    }

    /** The reading of a sensor, if one counted. */
    Optional<Reading> reading(int sensor) {
        int at = Collections.binarySearch(Lists.transform(readings, Counted::sensor), sensor);
        return at < 0
                ? Optional.empty()
                : Optional.of(new Reading(round.round(), readings.get(at).lo, readings.get(at).hi));
    }

    /** The round with its regions, which are recomputed. */
    ClosedRound whole(FusionWorkspace scratch) {
        if (!(round.result() instanceof Fused fused)) {
            return round;
        }
        return round.with(fuse(
                included(sensors, round.watch().excluded()),
                fused.tau(),
                readings,
                fused.estimate().estimator(),
                scratch));
    }
}
