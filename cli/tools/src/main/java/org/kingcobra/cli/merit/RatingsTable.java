package org.kingcobra.cli.merit;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.advice.Merit;
import org.kingcobra.advice.Merit.Citation;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Spellings;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import picocli.CommandLine.Option;

/** Reads citations from a table of raters, ratees, ratings and optional times. A malformed row refuses it. */
final class RatingsTable {

    /** The options that name the columns. */
    static final class Columns {
        @Option(
                names = "--rater-column",
                paramLabel = "NAME",
                description = "the column of the member who gave the rating (default: rater)")
        private String rater = "rater";

        @Option(
                names = "--ratee-column",
                paramLabel = "NAME",
                description = "the column of the rated member (default: ratee)")
        private String ratee = "ratee";

        @Option(
                names = "--rating-column",
                paramLabel = "NAME",
                description = "the column of the rating, -10 to 10 (default: rating)")
        private String rating = "rating";

        @Option(
                names = "--time-column",
                paramLabel = "NAME",
                description = "the column of the time (default: time or date)")
        private Optional<String> time = Optional.empty();

        Table open(Path file, TableOptions options) {
            return Table.open(file, options, rater, ratee, rating);
        }
    }

    private final Table table;
    private final int rater;
    private final int ratee;
    private final int rating;
    private final Optional<Integer> time;
    private final List<Integer> used;

    /** @param mayFade whether times would change the result */
    RatingsTable(Table table, Columns wanted, boolean mayFade) {
        this.table = table;
        rater = table.column("--rater-column", wanted.rater);
        ratee = table.column("--ratee-column", wanted.ratee);
        rating = table.column("--rating-column", wanted.rating);
        time = table.timeColumn(wanted.time, /* isRequired= */ false);
        used = Stream.concat(Stream.of(rater, ratee, rating), time.stream()).toList();
        List<Integer> others = table.others(used);
        if (mayFade && time.isEmpty() && !others.isEmpty()) {
            throw new UsageException("no rating would fade, because there is no column `time`: specify one of "
                    + table.names(others) + " with --time-column, or give --half-life never");
        }
    }

    /** Describes for the user how the table is read. */
    String description() {
        return "rater " + table.nameOf(rater) + ", ratee " + table.nameOf(ratee) + ", rating "
                + table.nameOf(rating)
                + time.map(column -> ", time " + table.nameOf(column))
                        .orElse(", no time (--time-column), so no rating fades")
                + table.describeIgnored(used);
    }

    boolean hasTimes() {
        return time.isPresent();
    }

    /** The citations in the order of their rows. */
    List<Citation<String>> read() {
        List<Citation<String>> citations = new ArrayList<>();
        Spellings members = table.spellings();
        table.forEachOrRefuse(used, row -> {
            double points = row.number(rating).doubleValue();
            checkArgument(
                    Math.abs(points) <= Merit.RATING_MAX, "expected a rating from -10 to 10, got %s", row.cell(rating));
            long millis = time.map(row::time).orElse(Instant.EPOCH).toEpochMilli();
            citations.add(
                    new Citation<>(members.id(row.id(rater), row), members.id(row.id(ratee), row), points, millis));
        });
        return citations;
    }
}
