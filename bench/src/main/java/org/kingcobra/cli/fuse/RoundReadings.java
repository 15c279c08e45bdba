package org.kingcobra.cli.fuse;

import java.util.List;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.SensorReport;

/**
 * What the sensors of a file gave for one round.
 *
 * @param given for each sensor, in order of first appearance: nothing, its reading, or two that contradict each other
 * @param isLabelUnique false where the label stands for more than one round: then nothing can be said of the round
 */
record RoundReadings(String label, List<List<Interval>> given, boolean isLabelUnique) {
    List<SensorReport> reports() {
        return given.stream().map(RoundReadings::report).toList();
    }

    private static SensorReport report(List<Interval> given) {
        return switch (given.size()) {
            case 0 -> SensorReport.missing();
            case 1 -> new SensorReport.Reading(given.get(0));
            default -> SensorReport.equivocator();
        };
    }
}
