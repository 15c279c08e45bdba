package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.cli.table.TableRow;

/** Reads back the columns that {@link ExportCommand} writes beside time, payer, payee and amount. */
final class ExportColumns {
    private static final List<String> COUNT = List.of("payments");
    private static final List<String> TRACE = List.of("batch", "coin", "position", "kind");
    private static final List<String> DATES = List.of("earliest", "latest");

    private final List<Integer> count;
    private final List<Integer> trace;
    private final List<Integer> dates;

    ExportColumns(List<String> header) {
        count = allOrNone(header, COUNT);
        trace = allOrNone(header, TRACE);
        dates = trace.isEmpty() ? List.of() : allOrNone(header, DATES);
    }

    private static List<Integer> allOrNone(List<String> header, List<String> names) {
        boolean isExport = header.containsAll(List.of("payer", "payee", "amount"));
        return isExport && header.containsAll(names)
                ? names.stream().map(header::indexOf).toList()
                : List.of();
    }

    private static boolean has(TableRow row, List<Integer> columns) {
        return !columns.isEmpty() && !row.cell(columns.get(0)).isEmpty();
    }

    Stream<Integer> all() {
        return Stream.of(count, trace, dates).flatMap(List::stream);
    }

    /** How many payments begin in the row. */
    long payments(TableRow row) {
        long payments = has(row, count) ? row.whole(count.get(0)) : 1;
        checkArgument(payments >= (has(row, trace) ? 0 : 1), "expected at least 1 payment, got %s", payments);
        return payments;
    }

    /** The fields of a ledger's hop; empty for any other row. */
    Optional<PaymentRow.Trace> trace(TableRow row) {
        if (!has(row, trace)) {
            return Optional.empty();
        }
        Optional<PaymentRow.Dates> bounds = has(row, dates)
                ? Optional.of(new PaymentRow.Dates(
                        row.time(dates.get(0)).getEpochSecond(),
                        row.time(dates.get(1)).getEpochSecond()))
                : Optional.empty();
        return Optional.of(new PaymentRow.Trace(
                row.whole(trace.get(0)),
                row.whole(trace.get(1)),
                row.whole(trace.get(2)),
                row.cell(trace.get(3)),
                bounds,
                Optional.empty()));
    }
}
