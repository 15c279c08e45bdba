package org.kingcobra.cli.fuse;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.cli.table.Table;

/**
 * The role of each column in a table of readings.
 *
 * @param round where the round's label stands, in one column or more
 * @param sensor where the sensor's id stands; empty where each sensor has a column
 * @param values of the value, of both ends of the interval, or one for each sensor
 * @param areEnds whether the values are the two ends of an interval
 */
record ReadingColumns(List<Integer> round, Optional<Integer> sensor, List<Integer> values, boolean areEnds) {
    List<Integer> all() {
        return Stream.of(round.stream(), sensor.stream(), values.stream())
                .flatMap(columns -> columns)
                .toList();
    }

    /** For people. */
    String description(Table table, boolean areTimes) {
        return (areTimes ? "times in " : "rounds in ")
                + table.names(round)
                + sensor.map(column -> ", sensors in " + table.names(List.of(column)))
                        .orElse(", a sensor in each of")
                + (sensor.isEmpty() ? " " : areEnds ? ", intervals in " : ", values in ")
                + table.names(values);
    }
}
