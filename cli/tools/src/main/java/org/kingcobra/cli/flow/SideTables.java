package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Longs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.economy.flow.GainCycles.Exchange;
import org.kingcobra.mac.economy.price.PriceSeries;

/** Reads the tables of {@code --names}, {@code --exchanges} and {@code --prices}. Any malformed row refuses the table. */
final class SideTables {
    private SideTables() {}

    /** The name of each party. */
    static Map<String, String> names(Path file) throws UsageException {
        Map<String, String> names = new HashMap<>();
        try (Table table = Table.open(file, new TableOptions())) {
            List<Integer> columns = columns(table, "party", "name");
            forEach(
                    table,
                    columns,
                    row -> checkArgument(
                            names.put(PaymentTable.canonical(row.cell(columns.get(0))), row.cell(columns.get(1)))
                                    == null,
                            "expected each party once"));
        }
        return names;
    }

    static List<Exchange<String>> exchanges(Path file) throws UsageException {
        List<Exchange<String>> all = new ArrayList<>();
        try (Table table = Table.open(file, new TableOptions())) {
            List<Integer> columns = columns(table, "from", "to", "given", "received");
            forEach(
                    table,
                    columns,
                    row -> all.add(new Exchange<>(
                            row.cell(columns.get(0)),
                            row.cell(columns.get(1)),
                            whole(row.cell(columns.get(2))),
                            whole(row.cell(columns.get(3))))));
        }
        return all;
    }

    static List<PriceSeries> prices(Path file) throws UsageException {
        Map<String, TreeMap<Long, PriceSeries.Point>> goods = new LinkedHashMap<>();
        try (Table table = Table.open(file, new TableOptions())) {
            List<Integer> columns = columns(table, "good", "period", "price");
            PaymentTimes periods = PaymentTimes.of(table, columns.subList(1, 2), Optional.empty(), true)
                    .orElseThrow();
            NumberText numbers = table.numbers(columns.subList(2, 3));
            forEach(table, columns, row -> {
                double price = numbers.parse(row.cell(columns.get(2)))
                        .orElseThrow(() -> new IllegalArgumentException("expected a number as price"))
                        .doubleValue();
                PriceSeries.Point point = new PriceSeries.Point(periods.time(row), price);
                Map<Long, PriceSeries.Point> points =
                        goods.computeIfAbsent(row.cell(columns.get(0)), absent -> new TreeMap<>());
                checkArgument(points.put(point.period(), point) == null, "expected one price for each good and period");
            });
        }
        return goods.entrySet().stream()
                .map(good -> new PriceSeries(
                        good.getKey(), List.copyOf(good.getValue().values())))
                .toList();
    }

    private static List<Integer> columns(Table table, String... names) throws UsageException {
        List<Integer> columns = new ArrayList<>();
        for (String name : names) {
            if (table.header().stream().noneMatch(name::equalsIgnoreCase)) {
                throw new UsageException("columns are missing: expected the columns " + Table.listed(List.of(names))
                        + " in " + table.name() + ", found " + Table.listed(table.header()));
            }
            columns.add(table.column(name));
        }
        return columns;
    }

    private static void forEach(Table table, List<Integer> columns, Consumer<TableRow> consumer) throws UsageException {
        table.forEach(columns, row -> {
            try {
                checkArgument(row.defect().isEmpty(), "%s", row.defect().orElse(""));
                columns.forEach(column -> checkArgument(
                        !row.cell(column).isEmpty(),
                        "expected a value in the column %s",
                        table.header().get(column)));
                consumer.accept(row);
            } catch (IllegalArgumentException e) {
                throw new UsageException(SafeText.line(table.name() + ":" + row.line() + ": " + e.getMessage()));
            }
        });
    }

    private static long whole(String cell) {
        return Optional.ofNullable(Longs.tryParse(cell))
                .orElseThrow(() -> new IllegalArgumentException("expected a whole number, got " + SafeText.of(cell)));
    }
}
