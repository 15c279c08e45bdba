package org.kingcobra.cli.fuse;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.table.TableWriter;

/**
 * Prints fused rounds as they come: CSV, or one JSON object a round. Lines end with a line feed on every system. Bounds
 * are rounded outward, so that they still contain the true value.
 */
final class FusedRowPrinter implements FusedRow.Sink {
    static final String SCHEMA = "kingcobra.fuse.round";
    static final int SCHEMA_VERSION = 1;

    private final PrintWriter out;
    private final boolean isJson;
    private boolean hasHeader;

    FusedRowPrinter(PrintWriter out, boolean isJson) {
        this.out = out;
        this.isJson = isJson;
        hasHeader = isJson;
    }

    @Override
    public void row(FusedRow row) {
        if (!hasHeader) {
            out.print("round,outcome,lo,hi,estimate,accused\n");
            hasHeader = true;
        }
        out.print(isJson ? json(row) + "\n" : csv(row));
    }

    private String csv(FusedRow row) {
        Optional<Numbers> fused = Numbers.of(row);
        String accused = row.accused().stream()
                .map(id -> id.matches(".*[;\"].*") ? '"' + id.replace("\"", "\"\"") + '"' : id)
                .collect(Collectors.joining(";"));
        return TableWriter.csvLine(
                row.round().matches("-[1-9]\\d*") ? new BigDecimal(row.round()) : row.round(),
                row.outcome(),
                fused.map(Numbers::lo).map(BigDecimal::new).orElse(null),
                fused.map(Numbers::hi).map(BigDecimal::new).orElse(null),
                fused.map(Numbers::estimate).map(BigDecimal::new).orElse(null),
                accused);
    }

    /** The printed numbers of a fused round. */
    private record Numbers(String lo, String hi, String estimate) {
        static Optional<Numbers> of(FusedRow row) {
            return row.fused()
                    .map(fused -> new Numbers(
                            row.scale().format(fused.bounds().lo(), RoundingMode.FLOOR),
                            row.scale().format(fused.bounds().hi(), RoundingMode.CEILING),
                            row.scale().format(fused.estimate().value(), RoundingMode.HALF_EVEN)));
        }

        /** How far the truth can be from the estimate: it lies within the bounds. */
        String errorMax() {
            BigDecimal value = new BigDecimal(estimate);
            BigDecimal below = value.subtract(new BigDecimal(lo));
            return below.max(new BigDecimal(hi).subtract(value)).toPlainString();
        }
    }

    private record Json(
            String schema,
            int version,
            String round,
            String outcome,
            @Nullable String lo,
            @Nullable String hi,
            @Nullable String estimate,
            @Nullable String estimator,
            @Nullable String error_max,
            List<String> accused) {}

    private String json(FusedRow row) {
        Optional<Numbers> fused = Numbers.of(row);
        return JsonOutput.of(new Json(
                SCHEMA,
                SCHEMA_VERSION,
                row.round(),
                row.outcome(),
                fused.map(Numbers::lo).orElse(null),
                fused.map(Numbers::hi).orElse(null),
                fused.map(Numbers::estimate).orElse(null),
                row.fused().map(each -> each.estimate().estimator().name()).orElse(null),
                fused.map(Numbers::errorMax).orElse(null),
                row.accused()));
    }
}
