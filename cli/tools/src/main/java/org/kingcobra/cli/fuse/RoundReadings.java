package org.kingcobra.cli.fuse;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.SensorReport;

/**
 * The readings of one round.
 *
 * @param sensors the sensors that count in this round, by their index in order of first appearance
 * @param given for each sensor no reading, one reading, or two contradictory ones
 * @param scale the unit of these readings
 * @param held the sensors whose reading is held from an earlier round, by that index
 * @param isLabelUnique false if the label stands for more than one round, which then has no result
 */
record RoundReadings(
        String label,
        List<Integer> sensors,
        List<List<Interval>> given,
        UnitScale scale,
        Set<Integer> held,
        boolean isLabelUnique) {
    /** The same round among fewer sensors. This one must list all. */
    RoundReadings among(List<Integer> roster) {
        return new RoundReadings(label, roster, roster.stream().map(given::get).toList(), scale, held, isLabelUnique);
    }

    RoundReadings notUnique() {
        return new RoundReadings(label, sensors, given, scale, held, false);
    }

    FusionParameters parameters(int tau) {
        return new FusionParameters(sensors.size(), tau);
    }

    /** The ids of its sensors, given those of all. */
    List<String> ids(List<String> all) {
        return Lists.transform(sensors, all::get);
    }

    /** The positions in {@link #sensors} of those with exactly one reading. */
    List<Integer> reporting() {
        return IntStream.range(0, given.size())
                .filter(position -> given.get(position).size() == 1)
                .boxed()
                .toList();
    }

    /** The reading at one of the {@link #reporting} positions. */
    Interval reading(int position) {
        return given.get(position).getFirst();
    }

    List<SensorReport> reports() {
        return given.stream().map(RoundReadings::report).toList();
    }

    private static SensorReport report(List<Interval> given) {
        return switch (given.size()) {
            case 0 -> SensorReport.missing();
            case 1 -> new SensorReport.Reading(given.getFirst());
            default -> SensorReport.equivocator();
        };
    }
}
