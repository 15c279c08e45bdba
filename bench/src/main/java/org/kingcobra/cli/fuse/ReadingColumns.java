package org.kingcobra.cli.fuse;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.cli.SafeText;

/**
 * Which columns of a table hold what.
 *
 * @param names what the columns are called
 * @param round where the round's label stands, in one column or more
 * @param sensor where the sensor's id stands; empty where each sensor has a column
 * @param values of the value, of both ends of the interval, or one for each sensor
 * @param conditions what other columns must hold for a row to count
 * @param width how many columns there are
 */
record ReadingColumns(
        Names names,
        List<Integer> round,
        Optional<Integer> sensor,
        List<Integer> values,
        Map<Integer, Pattern> conditions,
        int width) {
    private static final int NAMES_SHOWN = 4;

    /**
     * What the columns are called.
     *
     * @param areEnds whether the values are the two ends of an interval
     * @param where what other columns must hold, by name
     */
    record Names(
            List<String> round,
            Optional<String> sensor,
            List<String> values,
            boolean areEnds,
            Map<String, String> where) {
        /** For people. */
        String description(boolean areTimes) {
            return (areTimes ? "times in " : "rounds in ")
                    + quoted(round)
                    + sensor.map(name -> ", sensors in " + quoted(List.of(name)))
                            .orElse(", a sensor in each of")
                    + (sensor.isEmpty() ? " " : areEnds ? ", intervals in " : ", values in ")
                    + quoted(values);
        }
    }

    static String quoted(List<String> names) {
        String shown = names.stream()
                .limit(NAMES_SHOWN)
                .map(name -> "`" + SafeText.line(name) + "`")
                .collect(Collectors.joining(", "));
        return names.size() > NAMES_SHOWN ? shown + " and " + (names.size() - NAMES_SHOWN) + " more" : shown;
    }

    /** Where the columns are in a header; empty if one of them is missing. */
    static Optional<ReadingColumns> in(List<String> header, Names names) {
        List<String> all = new ArrayList<>(names.round());
        names.sensor().ifPresent(all::add);
        all.addAll(names.values());
        if (!Stream.concat(all.stream(), names.where().keySet().stream()).allMatch(header::contains)) {
            return Optional.empty();
        }
        Map<Integer, Pattern> conditions = new TreeMap<>();
        names.where().forEach((name, value) -> conditions.put(header.indexOf(name), pattern(value)));
        return Optional.of(new ReadingColumns(
                names,
                names.round().stream().map(header::indexOf).toList(),
                names.sensor().map(header::indexOf),
                names.values().stream().map(header::indexOf).toList(),
                conditions,
                header.size()));
    }

    /** A star stands for any text. */
    private static Pattern pattern(String value) {
        return Pattern.compile(
                Splitter.on('*').splitToStream(value).map(Pattern::quote).collect(Collectors.joining(".*")));
    }

    /** Whether the row meets the conditions; one that is too short to tell is malformed and so counts. */
    boolean count(List<String> fields) {
        return conditions.isEmpty()
                || conditions.entrySet().stream()
                        .allMatch(condition -> condition.getKey() >= fields.size()
                                || condition
                                        .getValue()
                                        .matcher(fields.get(condition.getKey()))
                                        .matches());
    }

    /** The label of the row's round; empty where the row has none. */
    String label(List<String> fields) {
        if (round.size() == 1) {
            return field(fields, round.get(0));
        }
        return round.stream().map(column -> field(fields, column)).collect(Collectors.joining(" "));
    }

    boolean isRead(int column) {
        return round.contains(column) || values.contains(column) || sensor.equals(Optional.of(column));
    }

    static String field(List<String> fields, int column) {
        return column < fields.size() ? fields.get(column) : "";
    }
}
