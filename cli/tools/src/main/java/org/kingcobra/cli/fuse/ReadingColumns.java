package org.kingcobra.cli.fuse;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;

/**
 * The role of each column in a table of readings.
 *
 * @param round the column of the round's label
 * @param areTimes whether the labels are times
 * @param sensor the column of the sensor's id; empty if each sensor has a column
 * @param values the column of the value, those of both ends of the interval, or one for each sensor
 * @param areEnds whether the values are the two ends of an interval
 */
record ReadingColumns(int round, boolean areTimes, Optional<Integer> sensor, List<Integer> values, boolean areEnds) {
    /** The columns that the user named. */
    record Names(Optional<String> round, Optional<String> time, Optional<String> sensor, List<String> values) {}

    /** Finds the columns by the user's names, or else by the default names. */
    static ReadingColumns of(Table table, Names names, List<String> missing) {
        if (names.round().isPresent() && names.time().isPresent()) {
            throw new UsageException("two columns would define the rounds: give --round-column or --time-column");
        }
        boolean areTimes = names.time().isPresent()
                || (names.round().isEmpty() && table.find("round").isEmpty());
        Optional<String> label = names.round().or(names::time);
        String option = "--round-column or --time-column";
        int round =
                label.isPresent() ? table.column(option, label.get()) : table.column(option, "round", "time", "date");
        List<Integer> values =
                new ArrayList<>(Lists.transform(names.values(), name -> table.column("--value-column", name)));
        if (values.isEmpty()
                && names.sensor().isEmpty()
                && table.find("sensor", "value", "lo", "hi").isEmpty()) {
            values.addAll(table.namedOthers(List.of(round), missing));
            values.removeIf(column -> table.header().get(column).matches("(?i)round|time|date"));
        }
        if (values.size() > 1) {
            UsageException.check(
                    names.sensor().isEmpty(), "--sensor-column allows one column of values: give --value-column once");
            return new ReadingColumns(round, areTimes, Optional.empty(), values, false);
        }
        int sensor = table.column("--sensor-column", names.sensor().orElse("sensor"));
        List<Integer> read = values.isEmpty() ? defaultValues(table, List.of(round, sensor), missing) : values;
        return new ReadingColumns(round, areTimes, Optional.of(sensor), read, read.size() == 2);
    }

    /** The ends of an interval, the only column that is left, or the column {@code value}. */
    private static List<Integer> defaultValues(Table table, List<Integer> used, List<String> missing) {
        if (table.find("lo", "hi").isPresent()) {
            return List.of(table.column("--value-column", "lo"), table.column("--value-column", "hi"));
        }
        List<Integer> left = table.columns().count() == used.size() + 1 ? table.namedOthers(used, missing) : List.of();
        return left.size() == 1 ? left : List.of(table.column("--value-column", "value"));
    }

    List<Integer> all() {
        return Streams.concat(Stream.of(round), sensor.stream(), values.stream())
                .toList();
    }

    /** Describes the columns for the user. */
    String description(Table table) {
        return (areTimes ? "times in " : "rounds in ")
                + table.nameOf(round)
                + sensor.map(column -> ", sensors in " + table.nameOf(column)).orElse(", a sensor in each of")
                + (sensor.isEmpty() ? " " : areEnds ? ", intervals in " : ", values in ")
                + table.names(values)
                + table.describeIgnored(all());
    }
}
