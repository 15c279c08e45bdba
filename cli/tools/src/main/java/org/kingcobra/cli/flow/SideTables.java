package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableOptions;
import org.kingcobra.mac.economy.flow.GainCycles.Exchange;
import org.kingcobra.mac.economy.price.PriceSeries;

/** Reads the tables of {@code --names}, {@code --exchanges} and {@code --prices}. Any malformed row refuses the table. */
final class SideTables {
    private SideTables() {}

    /** The name of each party. */
    static Map<String, String> names(Path file, TableOptions options) {
        Map<String, String> names = new HashMap<>();
        try (Table table = Table.open(file, options, "party", "name")) {
            List<Integer> columns = columns(table, "party", "name");
            table.forEachOrRefuse(
                    columns,
                    row -> checkArgument(
                            names.put(row.id(columns.get(0)), row.id(columns.get(1))) == null,
                            "expected each party once"));
        }
        return names;
    }

    static List<Exchange<String>> exchanges(Path file, TableOptions options) {
        List<Exchange<String>> all = new ArrayList<>();
        try (Table table = Table.open(file, options, "from", "to", "given", "received")) {
            List<Integer> columns = columns(table, "from", "to", "given", "received");
            table.forEachOrRefuse(
                    columns,
                    row -> all.add(new Exchange<>(
                            row.id(columns.get(0)),
                            row.id(columns.get(1)),
                            row.whole(columns.get(2)),
                            row.whole(columns.get(3)))));
        }
        return all;
    }

    static List<PriceSeries> prices(Path file, TableOptions options) {
        Map<String, TreeMap<Long, PriceSeries.Point>> goods = new LinkedHashMap<>();
        try (Table table = Table.open(file, options, "good", "period", "price")) {
            List<Integer> columns = columns(table, "good", "period", "price");
            table.checkPoints(columns.subList(2, 3));
            PaymentTimes periods = PaymentTimes.of(table, columns.get(1));
            table.forEachOrRefuse(columns, row -> {
                double price = row.number(columns.get(2)).doubleValue();
                PriceSeries.Point point = new PriceSeries.Point(periods.time(row), price);
                Map<Long, PriceSeries.Point> points =
                        goods.computeIfAbsent(row.id(columns.get(0)), absent -> new TreeMap<>());
                checkArgument(points.put(point.period(), point) == null, "expected one price for each good and period");
            });
        }
        return goods.entrySet().stream()
                .map(good -> new PriceSeries(
                        good.getKey(), List.copyOf(good.getValue().values())))
                .toList();
    }

    private static List<Integer> columns(Table table, String... names) {
        String missing = "columns are missing: expected the columns " + Table.listed(List.of(names)) + " in "
                + table.name() + ", found " + Table.listed(table.header());
        return Stream.of(names)
                .map(name -> table.find(name).orElseThrow(() -> new UsageException(missing)))
                .toList();
    }
}
