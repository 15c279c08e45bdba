package org.kingcobra.cli.merit;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.advice.Merit;
import org.kingcobra.advice.Merit.Citation;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.cli.table.TimeText;
import picocli.CommandLine.Option;

/** Reads citations from a table with a rater, a ratee, a rating and perhaps a time in each row. */
final class RatingsTable {
    private static final int DEFECTS_SHOWN = 10;

    /** The options that name the columns. */
    static final class Columns {
        @Option(
                names = "--rater-column",
                paramLabel = "NAME",
                description = "the column of the member who gave the rating (default: detected)")
        private Optional<String> rater = Optional.empty();

        @Option(
                names = "--ratee-column",
                paramLabel = "NAME",
                description = "the column of the rated member (default: detected)")
        private Optional<String> ratee = Optional.empty();

        @Option(
                names = "--rating-column",
                paramLabel = "NAME",
                description = "the column of the rating, -10 to 10 (default: detected)")
        private Optional<String> rating = Optional.empty();

        @Option(
                names = "--time-column",
                paramLabel = "NAME",
                description = "the column of the time (default: detected)")
        private Optional<String> time = Optional.empty();
    }

    /** A column, with its position in a table without names. */
    private enum Role {
        RATER(0, "rater|from|source|src|citer"),
        RATEE(1, "ratee|to|target|dst|cited"),
        RATING(2, "rating|score|weight|value"),
        TIME(3, "time|timestamp|date|datetime");

        private final int position;
        private final String commonNames;

        Role(int position, String commonNames) {
            this.position = position;
            this.commonNames = commonNames;
        }
    }

    private final Table table;
    private final int rater;
    private final int ratee;
    private final int rating;
    private final Optional<Integer> time;
    private final NumberText numbers;
    private final Optional<TimeText> times;
    private long defects;

    RatingsTable(Table table, Columns wanted) throws UsageException {
        this.table = table;
        rater = required(Role.RATER, wanted.rater);
        ratee = required(Role.RATEE, wanted.ratee);
        rating = required(Role.RATING, wanted.rating);
        time = find(Role.TIME, wanted.time);
        if (columns().stream().distinct().count() < columns().size()) {
            throw new UsageException("one column has two roles: " + description());
        }
        numbers = table.numbers(List.of(rating));
        times = time.isPresent() ? table.times(List.of(time.get())) : Optional.empty();
        if (times.isPresent()) {
            times.get().checkOrder(table.names(List.of(time.orElseThrow())));
        }
    }

    private int required(Role role, Optional<String> given) throws UsageException {
        String name = role.name().toLowerCase(Locale.ROOT);
        return find(role, given)
                .orElseThrow(() -> new UsageException("a column is missing: expected `" + name + "` in " + table.name()
                        + ", got " + Table.listed(table.header()) + "; specify it with --" + name + "-column"));
    }

    private Optional<Integer> find(Role role, Optional<String> given) throws UsageException {
        if (given.isPresent()) {
            return Optional.of(table.column(given.get()));
        }
        return IntStream.range(0, table.header().size())
                .filter(column -> table.hasNames()
                        ? table.header().get(column).toLowerCase(Locale.ROOT).matches(role.commonNames)
                        : column == role.position)
                .boxed()
                .findFirst();
    }

    private List<Integer> columns() {
        List<Integer> columns = new ArrayList<>(List.of(rater, ratee, rating));
        time.ifPresent(columns::add);
        return columns;
    }

    /** Describes for the user how the table is read. */
    String description() {
        return "rater " + table.names(List.of(rater)) + ", ratee " + table.names(List.of(ratee)) + ", rating "
                + table.names(List.of(rating))
                + time.map(column -> ", time " + table.names(List.of(column)))
                        .orElse(", no time (--time-column), so no rating fades")
                + table.description();
    }

    boolean hasTimes() {
        return time.isPresent();
    }

    /** Whether {@link #read} has left out a row. */
    boolean isMalformed() {
        return defects > 0;
    }

    /** The citations in the order of their rows. A malformed row is left out and reported. */
    List<Citation<String>> read(Consumer<String> report) throws UsageException {
        List<Citation<String>> citations = new ArrayList<>();
        table.forEach(columns(), row -> {
            try {
                citations.add(citation(row));
            } catch (UsageException e) {
                if (++defects <= DEFECTS_SHOWN) {
                    report.accept("line " + row.line() + " is left out: " + e.getMessage());
                }
            }
        });
        if (defects > DEFECTS_SHOWN) {
            report.accept(defects + " lines are left out in all");
        }
        return citations;
    }

    private Citation<String> citation(TableRow row) throws UsageException {
        if (row.defect().isPresent()) {
            throw new UsageException(row.defect().get());
        }
        if (row.cell(rater).isEmpty() || row.cell(ratee).isEmpty()) {
            throw new UsageException("expected a rater and a ratee, got an empty cell");
        }
        double points = numbers.parse(row.cell(rating))
                .filter(number -> number.abs().compareTo(BigDecimal.valueOf(Merit.RATING_MAX)) <= 0)
                .orElseThrow(() ->
                        new UsageException("expected a rating from -10 to 10, got " + SafeText.of(row.cell(rating))))
                .doubleValue();
        return new Citation<>(
                row.cell(rater), row.cell(ratee), points, time.isPresent() ? millis(row.cell(time.get())) : 0);
    }

    /** Reads a time as the table writes it, or in ISO 8601, or in seconds since 1970. */
    long millis(String text) throws UsageException {
        return times.flatMap(format -> format.instant(text))
                .or(() -> TimeText.of(List.of(text))
                        .filter(format -> format.hasDate() && !format.isOrderGuessed())
                        .flatMap(format -> format.instant(text)))
                .or(() -> text.matches("\\d{1,10}") && (times.isEmpty() || text.length() > 8)
                        ? Optional.of(Instant.ofEpochSecond(Long.parseLong(text)))
                        : Optional.empty())
                .orElseThrow(() -> new UsageException(
                        "expected a time such as 2026-01-31T12:00Z or seconds since 1970, got " + SafeText.of(text)))
                .toEpochMilli();
    }
}
