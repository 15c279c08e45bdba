package org.kingcobra.bench.load.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The figures of one type of request in one step. The components are fields of the report's JSON.
 *
 * @param calls those of the measured clients
 * @param refusals the refused calls, by status
 * @param failed the calls that ended with an error or without an answer
 * @param executions the most that one replica has executed, for any client
 * @param executionShare from 0 to 1, at the busiest replica
 */
public record RequestRow(
        String name,
        long calls,
        SortedMap<String, Long> refusals,
        long failed,
        OptionalDouble p50Millis,
        OptionalDouble p99Millis,
        long executions,
        OptionalDouble meanSteps,
        OptionalDouble meanStoredBytes,
        OptionalDouble meanMicros,
        OptionalDouble executionShare) {
    public static final List<String> COLUMNS = List.of(
            "request", "count", "p50 ms", "p99 ms", "refused", "failed", "steps", "stored B", "exec us", "exec %");

    /** A number for each column after the first, or a dash if it is unknown. */
    public List<Object> cells() {
        long refused = refusals.values().stream().mapToLong(Long::longValue).sum();
        return List.of(
                name,
                calls > 0 ? calls : executions,
                cell(p50Millis, 1),
                cell(p99Millis, 1),
                calls > 0 ? refused : "-",
                calls > 0 ? failed : "-",
                cell(meanSteps, 0),
                cell(meanStoredBytes, 0),
                cell(meanMicros, 0),
                cell(executionShare.stream().map(share -> 100 * share).findAny(), 0));
    }

    private static Object cell(OptionalDouble value, int decimals) {
        return value.isEmpty() ? "-" : BigDecimal.valueOf(value.getAsDouble()).setScale(decimals, RoundingMode.HALF_UP);
    }

    /** The lines of an aligned table, followed by the {@link #refusalLines}. */
    public static List<String> table(List<RequestRow> rows) {
        List<List<String>> texts = new ArrayList<>(List.of(COLUMNS));
        rows.forEach(row -> texts.add(row.cells().stream().map(RequestRow::text).toList()));
        String format = IntStream.range(0, COLUMNS.size())
                .mapToObj(column -> (column == 0 ? "%-" : "%") + width(texts, column) + "s")
                .collect(Collectors.joining("  "));
        List<String> lines = new ArrayList<>();
        texts.forEach(cells -> lines.add(String.format(Locale.ROOT, format, cells.toArray())));
        lines.addAll(refusalLines(rows));
        return lines;
    }

    /** One sentence for each type that was refused. */
    public static List<String> refusalLines(List<RequestRow> rows) {
        return rows.stream()
                .filter(row -> !row.refusals.isEmpty())
                .map(row -> row.refusals.entrySet().stream()
                        .map(refusal -> text(refusal.getValue()) + " " + refusal.getKey())
                        .collect(Collectors.joining(", ", "Refusals of " + row.name + ": ", ".")))
                .toList();
    }

    private static int width(List<List<String>> texts, int column) {
        return texts.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
    }

    private static String text(Object cell) {
        return switch (cell) {
            case BigDecimal number -> String.format(Locale.ROOT, "%,." + number.scale() + "f", number);
            case Long number -> String.format(Locale.ROOT, "%,d", number);
            default -> cell.toString();
        };
    }
}
