package org.kingcobra.cli.equilibrium;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.equilibrium.MarketFile.NamedMarket;
import org.kingcobra.cli.table.MoneyText;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.economy.price.FisherMarket;

/**
 * Reads a market from a table. It has a row for each buyer and a column for each good, or a row for each buyer and good.
 * Every number moves all prices, so a malformed row refuses the table.
 */
final class MarketTable {
    private static final String BUYERS = "buyer|agent|customer|name|id";
    private static final String BUDGETS = "budget|money|income";
    private static final String INDEXES = "|index|unnamed: 0|__index_level_0__";
    private static final String SUPPLY = "supply|stock";

    private record Utility(int buyer, int good, BigDecimal perUnit) {}

    private final Table table;
    private final Optional<Integer> buyerColumn;
    private final int budgetColumn;
    private final Optional<Integer> goodColumn;
    private final Optional<Integer> supplyColumn;
    private final List<Integer> utilityColumns;
    private final char mark;

    private final Map<String, Integer> buyers = new LinkedHashMap<>();
    private final Map<String, Integer> goods = new LinkedHashMap<>();
    private final Map<Integer, BigDecimal> budgets = new HashMap<>();
    private final Map<Integer, BigDecimal> supplies = new HashMap<>();
    private final List<Utility> utilities = new ArrayList<>();
    private Optional<String> currency = Optional.empty();

    /** Finds the columns; the user may have named those of buyers and budgets. */
    MarketTable(Table table, Optional<String> buyerName, Optional<String> budgetName) throws UsageException {
        this.table = table;
        buyerColumn = buyerName.isPresent()
                ? Optional.of(table.column(buyerName.get()))
                : named(BUYERS).or(() -> named(INDEXES));
        budgetColumn = budgetName.isPresent()
                ? table.column(budgetName.get())
                : named(BUDGETS)
                        .orElseThrow(() -> new UsageException(
                                "the buyers' budgets were not found: give --budget-column NAME, one of "
                                        + Table.listed(table.header())));
        Optional<Integer> utility = named("utility|valuation|value");
        goodColumn = named("good|item|product").filter(column -> utility.isPresent());
        supplyColumn = named(SUPPLY);
        if (goodColumn.isPresent() ? buyerColumn.isEmpty() : supplyColumn.isPresent()) {
            throw new UsageException(
                    "the layout is unknown: expected the columns buyer, good, utility, budget and optionally "
                            + "supply, or a column for each good and optionally a row supply; see --buyer-column");
        }
        utilityColumns = goodColumn.isPresent()
                ? List.of(utility.orElseThrow())
                : IntStream.range(0, table.header().size())
                        .filter(column -> column != budgetColumn && !buyerColumn.equals(Optional.of(column)))
                        .filter(column -> !isNamed(column, INDEXES) && !table.isFiltered(column))
                        .boxed()
                        .toList();
        mark = table.numbers(numberColumns()).decimalMark();
    }

    private Optional<Integer> named(String names) {
        return IntStream.range(0, table.header().size())
                .filter(column -> isNamed(column, names))
                .boxed()
                .findFirst();
    }

    private boolean isNamed(int column, String names) {
        return table.header().get(column).replaceFirst("#\\d+$", "").matches("(?i)" + names);
    }

    private List<Integer> numberColumns() {
        List<Integer> columns = new ArrayList<>(utilityColumns);
        columns.add(budgetColumn);
        supplyColumn.ifPresent(columns::add);
        return columns;
    }

    /** How the table is read, in one line. */
    String description() {
        return buyerColumn.map(column -> "buyers in " + name(column)).orElse("a buyer in each row")
                + ", budgets in " + name(budgetColumn)
                + goodColumn
                        .map(column -> ", goods in " + name(column) + ", utilities in ")
                        .orElse(", a good in each of ")
                + table.names(utilityColumns)
                + supplyColumn.map(column -> ", supplies in " + name(column)).orElse("")
                + table.description()
                + (mark == ',' ? ", decimal comma" : "");
    }

    private String name(int column) {
        return table.names(List.of(column));
    }

    NamedMarket read() throws UsageException {
        List<Integer> needed = numberColumns();
        buyerColumn.ifPresent(needed::add);
        goodColumn.ifPresent(needed::add);
        if (goodColumn.isEmpty()) {
            utilityColumns.forEach(column -> index(goods, table.header().get(column)));
        }
        table.forEach(needed, row -> {
            try {
                take(row);
            } catch (IllegalArgumentException e) {
                throw new UsageException(SafeText.line(table.name() + ":" + row.line() + ": " + e.getMessage()));
            }
        });
        try {
            checkArgument(
                    !buyers.isEmpty() && !goods.isEmpty(),
                    "the market is empty: expected at least one buyer and one good");
            FisherMarket.Builder market = FisherMarket.builder(buyers.size(), goods.size());
            budgets.forEach(market::budget);
            supplies.forEach(market::supply);
            utilities.forEach(one -> market.utility(one.buyer(), one.good(), one.perUnit()));
            return new NamedMarket("market", market.build(), List.copyOf(buyers.keySet()), List.copyOf(goods.keySet()));
        } catch (IllegalArgumentException e) {
            throw new UsageException(SafeText.line(table.name() + ": " + e.getMessage()));
        }
    }

    private void take(TableRow row) {
        checkArgument(row.defect().isEmpty(), "%s", row.defect().orElse(""));
        String name = buyerColumn.map(row::cell).orElse(Integer.toString(buyers.size()));
        checkArgument(
                !name.matches("(?i)|(grand )?total|sum"),
                "expected a buyer, got %s: --where leaves rows out",
                SafeText.of(name));
        if (goodColumn.isEmpty() && name.matches("(?i)" + SUPPLY)) {
            for (int good = 0; good < utilityColumns.size(); good++) {
                keep(supplies, good, number(row, utilityColumns.get(good)), "supply for each good");
            }
            return;
        }
        checkArgument(
                goodColumn.isPresent() || !buyers.containsKey(name),
                "expected one row for the buyer %s",
                SafeText.of(name));
        int buyer = index(buyers, name);
        keep(budgets, buyer, number(row, budgetColumn), "budget for each buyer");
        String symbol =
                MoneyText.of(row.cell(budgetColumn)).map(MoneyText::currency).orElse("");
        checkArgument(currency.orElse(symbol).equals(symbol), "expected all budgets in one currency");
        currency = Optional.of(symbol);
        for (int i = 0; i < utilityColumns.size(); i++) {
            int good = goodColumn.isPresent() ? index(goods, row.cell(goodColumn.get())) : i;
            // a pivot table leaves the goods empty that a buyer does not want
            if (goodColumn.isPresent() || !NumberText.isMissing(row.cell(utilityColumns.get(i)))) {
                utilities.add(new Utility(buyer, good, number(row, utilityColumns.get(i))));
            }
            supplyColumn.ifPresent(column -> keep(supplies, good, number(row, column), "supply for each good"));
        }
    }

    private static int index(Map<String, Integer> indexes, String name) {
        checkArgument(!name.isEmpty(), "expected the name of a good");
        return indexes.computeIfAbsent(name, unused -> indexes.size());
    }

    private static void keep(Map<Integer, BigDecimal> numbers, int index, BigDecimal number, String what) {
        BigDecimal first = numbers.computeIfAbsent(index, unused -> number);
        checkArgument(first.compareTo(number) == 0, "expected one %s, got %s and %s", what, first, number);
    }

    private BigDecimal number(TableRow row, int column) {
        return MoneyText.of(row.cell(column))
                .flatMap(money -> money.value(mark))
                .orElseThrow(() -> new IllegalArgumentException("expected a number in " + name(column) + ", got "
                        + SafeText.of(row.cell(column)) + (buyerColumn.isEmpty() ? "; see --buyer-column" : "")));
    }
}
