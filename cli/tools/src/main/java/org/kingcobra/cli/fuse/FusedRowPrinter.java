package org.kingcobra.cli.fuse;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.fusion.FusionResult.Fused;

/**
 * Prints fused rounds as they come: CSV, or one JSON object a round. Lines end with a line feed on every system. Bounds
 * are rounded outward, so that they still contain the true value.
 */
final class FusedRowPrinter implements FusedRow.Sink {
    static final String SCHEMA = "kingcobra.fuse.round";
    static final int SCHEMA_VERSION = 1;

    private final PrintWriter out;
    private final UnitScale scale;
    private final boolean isJson;
    private boolean hasHeader;

    FusedRowPrinter(PrintWriter out, UnitScale scale, boolean isJson) {
        this.out = out;
        this.scale = scale;
        this.isJson = isJson;
        hasHeader = isJson;
    }

    @Override
    public void row(FusedRow row) {
        if (!hasHeader) {
            out.print("round,outcome,lo,hi,estimate,accused\n");
            hasHeader = true;
        }
        out.print(isJson ? json(row) : csv(row));
        out.print('\n');
    }

    private String csv(FusedRow row) {
        String numbers = row.fused()
                .map(fused -> lo(fused) + "," + hi(fused) + "," + estimate(fused))
                .orElse(",,");
        String accused = row.accused().stream().map(id -> quoted(id, ";\"")).collect(Collectors.joining(";"));
        return quoted(row.round(), ",\"") + "," + row.outcome() + "," + numbers + "," + quoted(accused, ",\"");
    }

    /** The text as one field: in quotes if it has any of the special characters. */
    private static String quoted(String text, String special) {
        return text.chars().anyMatch(character -> special.indexOf(character) >= 0)
                ? '"' + text.replace("\"", "\"\"") + '"'
                : text;
    }

    private String lo(Fused fused) {
        return scale.format(fused.bounds().lo(), RoundingMode.FLOOR);
    }

    private String hi(Fused fused) {
        return scale.format(fused.bounds().hi(), RoundingMode.CEILING);
    }

    private String estimate(Fused fused) {
        return scale.format(fused.estimate().value(), RoundingMode.HALF_EVEN);
    }

    /** How far the truth can be from the estimate: it lies within the bounds. */
    private String errorMax(Fused fused) {
        BigDecimal estimate = new BigDecimal(estimate(fused));
        BigDecimal below = estimate.subtract(new BigDecimal(lo(fused)));
        return below.max(new BigDecimal(hi(fused)).subtract(estimate)).toPlainString();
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
        Optional<Fused> fused = row.fused();
        return JsonOutput.of(new Json(
                SCHEMA,
                SCHEMA_VERSION,
                row.round(),
                row.outcome(),
                fused.map(this::lo).orElse(null),
                fused.map(this::hi).orElse(null),
                fused.map(this::estimate).orElse(null),
                fused.map(each -> each.estimate().estimator().name()).orElse(null),
                fused.map(this::errorMax).orElse(null),
                row.accused()));
    }
}
