package org.kingcobra.cli.flow;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;

/** The volume for each value of an ignored column that has few values. It shows unlike rows that no header has betrayed. */
final class IgnoredColumns {
    private static final int VALUES_MAX = 12;

    private final List<String> header;
    private final Map<Integer, Map<String, Long>> volumes = new TreeMap<>();

    IgnoredColumns(Table table, List<Integer> columns) {
        header = table.header();
        columns.forEach(column -> volumes.put(column, new TreeMap<>()));
    }

    void add(TableRow row, long amount) {
        volumes.forEach((column, byValue) -> byValue.merge(row.cell(column), amount, Long::sum));
        volumes.values().removeIf(byValue -> byValue.size() > VALUES_MAX);
    }

    /** The column, the value and the volume, for the columns with at least two values. */
    Stream<List<?>> rows() {
        return volumes.entrySet().stream()
                .filter(column -> column.getValue().size() > 1)
                .flatMap(column -> column.getValue().entrySet().stream()
                        .map(value -> List.of(header.get(column.getKey()), value.getKey(), value.getValue())));
    }
}
