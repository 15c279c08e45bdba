package org.kingcobra.cli.fuse;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.table.TableWriter;

/**
 * Prints fused rounds as they come: CSV, or one JSON object a round. Lines end with a line feed on every system. Bounds
 * are rounded outward, so that they still contain the true value.
 */
final class FusedRowPrinter {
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

    void row(FusedRow row) {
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
                fused.map(Numbers::lo).orElse(null),
                fused.map(Numbers::hi).orElse(null),
                fused.map(Numbers::estimate).orElse(null),
                accused);
    }

    /** The printed numbers of a fused round. */
    private record Numbers(BigDecimal lo, BigDecimal hi, BigDecimal estimate) {
        static Optional<Numbers> of(FusedRow row) {
            return row.fused()
                    .map(fused -> new Numbers(
                            row.scale().decimal(fused.bounds().lo(), RoundingMode.FLOOR),
                            row.scale().decimal(fused.bounds().hi(), RoundingMode.CEILING),
                            row.scale().decimal(fused.estimate().value(), RoundingMode.HALF_EVEN)));
        }

        /** How far the truth can be from the estimate: it lies within the bounds. */
        BigDecimal errorMax() {
            return estimate.subtract(lo).max(hi.subtract(estimate));
        }
    }

    private String json(FusedRow row) {
        JsonObject json = JsonObject.document(SCHEMA, SCHEMA_VERSION)
                .with("round", row.round())
                .with("outcome", row.outcome());
        Numbers.of(row)
                .ifPresent(fused -> json.with("lo", fused.lo.toPlainString())
                        .with("hi", fused.hi.toPlainString())
                        .with("estimate", fused.estimate.toPlainString())
                        .with(
                                "estimator",
                                row.fused().orElseThrow().estimate().estimator().name())
                        .with("error_max", fused.errorMax().toPlainString()));
        return JsonOutput.of(json.with("accused", row.accused()));
    }
}
