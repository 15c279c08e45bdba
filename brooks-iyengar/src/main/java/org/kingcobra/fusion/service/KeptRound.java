package org.kingcobra.fusion.service;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.FusionScratch;
import org.kingcobra.fusion.SensorReport;

/**
 * The stored form of a closed round. A round can have many overlap regions, so they are not stored, but recomputed from
 * the readings on demand. The stored readings also serve to check a {@link SignedReading} for equivocation.
 *
 * @param round the round without its regions
 * @param sensors how many the channel had
 * @param readings those within the limits, by ascending index of their sensor
 */
record KeptRound(ClosedRound round, int sensors, List<Counted> readings) {
    record Counted(int sensor, long lo, long hi) {}

    /** Fuses readings. Sensors without a reading are missing. */
    static FusionResult fuse(
            FusionParameters parameters, List<Counted> readings, Estimator estimator, FusionScratch scratch) {
        List<SensorReport> reports = new ArrayList<>(Collections.nCopies(parameters.sensors(), SensorReport.missing()));
        readings.forEach(reading -> reports.set(reading.sensor, SensorReport.reading(reading.lo, reading.hi)));
        return BrooksIyengar.fuse(parameters, reports, estimator, scratch);
    }

    /** The reading of a sensor, if one counted. */
    Optional<Reading> reading(int sensor) {
        int at = Collections.binarySearch(Lists.transform(readings, Counted::sensor), sensor);
        return at < 0
                ? Optional.empty()
                : Optional.of(new Reading(round.round(), readings.get(at).lo, readings.get(at).hi));
    }

    /** The round with its regions, which are recomputed. */
    ClosedRound whole(FusionScratch scratch) {
        if (!(round.result() instanceof Fused fused)) {
            return round;
        }
        FusionResult result = fuse(
                new FusionParameters(sensors, fused.tau()),
                readings,
                fused.estimate().estimator(),
                scratch);
        return new ClosedRound(round.channel(), round.round(), round.time(), round.epoch(), result, round.watch());
    }
}
