package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Enums;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.Payment;

/** Reads back the columns that {@link ExportCommand} writes beside time, payer, payee, amount and asset. */
final class ExportColumns {
    private static final List<String> COUNT = List.of("payments");
    private static final List<String> TRACE = List.of("batch", "time", "agreed", "kind", "taken", "paid", "change");
    private static final Pattern COIN = Pattern.compile("(\\d+):(\\d+):(\\d+)");

    private final List<Integer> count;
    private final List<Integer> trace;

    ExportColumns(List<String> header) {
        count = allOrNone(header, COUNT);
        trace = allOrNone(header, TRACE);
    }

    /** Whether the header is that of the hops, the edges or the payments. */
    static boolean isExport(List<String> header) {
        return header.containsAll(List.of("payer", "payee", "amount", "asset"))
                && (header.containsAll(COUNT) || header.containsAll(List.of("number", "kind", "reference")));
    }

    private static List<Integer> allOrNone(List<String> header, List<String> names) {
        boolean isExport = header.containsAll(List.of("payer", "payee", "amount"));
        return isExport && header.containsAll(names)
                ? names.stream().map(header::indexOf).toList()
                : List.of();
    }

    private static boolean has(TableRow row, List<Integer> columns) {
        return !columns.isEmpty() && !row.cell(columns.getFirst()).isEmpty();
    }

    boolean hasHops() {
        return !trace.isEmpty();
    }

    Stream<Integer> all() {
        return Stream.concat(count.stream(), trace.stream());
    }

    /** Whether a column has a ledger's payment numbers, which can be as large as Unix times. */
    boolean hasNumbersIn(Table table, int column) {
        return !trace.isEmpty()
                && trace.get(1) == column
                && table.firstValue(trace.get(0)).isPresent();
    }

    /** How many payments the row stands for. */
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
        String kind = row.cell(trace.get(3));
        return Optional.of(new PaymentRow.Trace(
                row.whole(trace.get(1)),
                row.time(trace.get(2)),
                row.whole(trace.get(0)),
                Enums.getIfPresent(Payment.Kind.class, kind)
                        .toJavaUtil()
                        .orElseThrow(() -> new IllegalArgumentException("expected a kind of payment, got " + kind)),
                coins(row.cell(trace.get(4))),
                coins(row.cell(trace.get(5))),
                coins(row.cell(trace.get(6))),
                ""));
    }

    /** Writes each coin as {@code serial:position:value}, with spaces between them. */
    static String cell(List<Coin> coins) {
        return coins.stream()
                .map(coin -> coin.serial() + ":" + coin.hop() + ":" + coin.value())
                .collect(Collectors.joining(" "));
    }

    private static List<Coin> coins(String cell) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(cell)
                .map(text -> {
                    Matcher parts = COIN.matcher(text);
                    checkArgument(parts.matches(), "expected a coin as serial:position:value, got %s", text);
                    return new Coin(
                            Long.parseLong(parts.group(1)),
                            Long.parseLong(parts.group(2)),
                            Long.parseLong(parts.group(3)));
                })
                .toList();
    }
}
