package org.kingcobra.cli.fuse;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.cli.table.Table;

/**
 * The role of each column in a table of readings.
 *
 * @param round the columns of the round's label
 * @param sensor the column of the sensor's id; empty if each sensor has a column
 * @param values the column of the value, those of both ends of the interval, or one for each sensor
 * @param areEnds whether the values are the two ends of an interval
 */
record ReadingColumns(List<Integer> round, Optional<Integer> sensor, List<Integer> values, boolean areEnds) {
    List<Integer> all() {
        return Stream.of(round.stream(), sensor.stream(), values.stream())
                .flatMap(columns -> columns)
                .toList();
    }

    /** Describes the columns for the user. */
    String description(Table table, boolean areTimes) {
        return (areTimes ? "times in " : "rounds in ")
                + table.names(round)
                + sensor.map(column -> ", sensors in " + table.names(List.of(column)))
                        .orElse(", a sensor in each of")
                + (sensor.isEmpty() ? " " : areEnds ? ", intervals in " : ", values in ")
                + table.names(values);
    }
}
