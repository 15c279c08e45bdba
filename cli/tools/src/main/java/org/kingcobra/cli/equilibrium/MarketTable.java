package org.kingcobra.cli.equilibrium;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Streams;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.equilibrium.MarketFile.NamedMarket;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Spellings;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.economy.price.FisherMarket;

/**
 * Reads a market from a table. It has a row for each buyer and a column for each good, or a row for each buyer and good.
 * Every number moves all prices, so a malformed row refuses the table.
 */
final class MarketTable {
    private record Utility(int buyer, int good, BigDecimal perUnit) {}

    private final Table table;
    private final int buyerColumn;
    private final int budgetColumn;
    private final Optional<Integer> goodColumn;
    private final Optional<Integer> supplyColumn;
    private final List<Integer> utilityColumns;
    private final List<Integer> used = new ArrayList<>();

    private final Map<String, Integer> buyers = new LinkedHashMap<>();
    private final Map<String, Integer> goods = new LinkedHashMap<>();
    private final Map<Integer, BigDecimal> budgets = new HashMap<>();
    private final Map<Integer, BigDecimal> supplies = new HashMap<>();
    private final List<Utility> utilities = new ArrayList<>();

    private final Spellings buyerNames;
    private final Spellings goodNames;

    MarketTable(Table table, String buyerName, String budgetName) {
        this.table = table;
        buyerNames = table.spellings();
        goodNames = table.spellings();
        buyerColumn = table.column("--buyer-column", buyerName);
        budgetColumn = table.column("--budget-column", budgetName);
        goodColumn = table.find("good");
        supplyColumn = table.find("supply");
        Optional<Integer> utility = table.find("utility");
        used.addAll(List.of(buyerColumn, budgetColumn));
        goodColumn.ifPresent(used::add);
        supplyColumn.ifPresent(used::add);
        utilityColumns = table.namedOthers(used, List.of());
        used.addAll(utilityColumns);
        boolean isKnown = goodColumn.isPresent()
                ? utility.isPresent() && utilityColumns.equals(List.of(utility.get()))
                : utility.isEmpty() && supplyColumn.isEmpty();
        if (!isKnown) {
            throw new UsageException(
                    "the layout is unknown: expected the columns buyer, good, utility, budget and optionally supply,"
                            + " or a column for each good; found " + Table.listed(table.header())
                            + ": rename or remove the others");
        }
        table.checkPoints(Streams.concat(Stream.of(budgetColumn), supplyColumn.stream(), utilityColumns.stream())
                .toList());
        table.checkUniform(Table.CURRENCY, used);
    }

    /** How the table is read, in one line. */
    String description() {
        return "buyers in " + table.nameOf(buyerColumn)
                + ", budgets in " + table.nameOf(budgetColumn)
                + goodColumn
                        .map(column -> ", goods in " + table.nameOf(column) + ", utilities in ")
                        .orElse(", a good in each of ")
                + table.names(utilityColumns)
                + supplyColumn
                        .map(column -> ", supplies in " + table.nameOf(column))
                        .orElse("") + table.describeIgnored(used);
    }

    NamedMarket read() {
        if (goodColumn.isEmpty()) {
            utilityColumns.forEach(column -> index(goods, table.header().get(column)));
        }
        table.forEachOrRefuse(used, this::take);
        return UsageException.checked(table.name() + ": ", () -> {
            checkArgument(
                    !buyers.isEmpty() && !goods.isEmpty(),
                    "the market is empty: expected at least one buyer and one good");
            FisherMarket.Builder market = FisherMarket.builder(buyers.size(), goods.size());
            budgets.forEach(market::budget);
            supplies.forEach(market::supply);
            utilities.forEach(one -> market.utility(one.buyer(), one.good(), one.perUnit()));
            return new NamedMarket("market", market.build(), List.copyOf(buyers.keySet()), List.copyOf(goods.keySet()));
        });
    }

    private void take(TableRow row) {
        String name = buyerNames.id(row.cell(buyerColumn), row);
        checkArgument(
                !TableRow.NO_LABEL.matcher(name).matches(),
                "expected a buyer, got %s: --where leaves rows out",
                SafeText.of(name));
        if (goodColumn.isEmpty() && name.equalsIgnoreCase("supply")) {
            for (int good = 0; good < utilityColumns.size(); good++) {
                keep(supplies, good, row.number(utilityColumns.get(good)), "supply for each good");
            }
            return;
        }
        checkArgument(
                goodColumn.isPresent() || !buyers.containsKey(name),
                "expected one row for the buyer %s",
                SafeText.of(name));
        int buyer = index(buyers, name);
        keep(budgets, buyer, row.number(budgetColumn), "budget for each buyer");
        for (int i = 0; i < utilityColumns.size(); i++) {
            int good = goodColumn.isPresent() ? index(goods, goodNames.id(row.cell(goodColumn.get()), row)) : i;
            // a pivot table leaves the goods empty that a buyer does not want
            if (goodColumn.isPresent() || !NumberText.isMissing(row.cell(utilityColumns.get(i)))) {
                utilities.add(new Utility(buyer, good, row.number(utilityColumns.get(i))));
            }
            supplyColumn.ifPresent(column -> keep(supplies, good, row.number(column), "supply for each good"));
        }
    }

    private static int index(Map<String, Integer> indexes, String name) {
        checkArgument(!name.isEmpty(), "expected the name of a good");
        return indexes.computeIfAbsent(name, _ -> indexes.size());
    }

    private static void keep(Map<Integer, BigDecimal> numbers, int index, BigDecimal number, String what) {
        BigDecimal first = numbers.computeIfAbsent(index, _ -> number);
        checkArgument(first.compareTo(number) == 0, "expected one %s, got %s and %s", what, first, number);
    }
}
