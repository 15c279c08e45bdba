package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.AmountColumn;
import org.kingcobra.cli.table.Spellings;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.Asset;

/** Streams the payments in a table. A missing payment would change every total, so a malformed row refuses the table. */
final class PaymentTable {
    private static final Pattern UNLIKE = Pattern.compile(Table.CURRENCY.pattern() + "|status");

    private final Table table;
    private final int payer;
    private final int payee;
    private final int amount;
    private final Optional<Integer> asset;
    private final Optional<PaymentTimes> times;
    private final ExportColumns exported;
    private final List<Integer> used = new ArrayList<>();
    private final AmountColumn amounts;
    private final Spellings parties;
    private final int decimals;
    private final List<Integer> judged;
    private final List<Integer> shown;
    private long rows;
    private long reversed;
    private long withoutAmount;
    private long totals;

    final IgnoredColumns ignored;

    /** A command's use of a column of times. Without one, the rows are numbered from 0. */
    enum Times {
        IGNORED,
        OPTIONAL,
        REQUIRED
    }

    PaymentTable(Table table, PaymentOptions options, Times use) {
        this.table = table;
        payer = table.column("--payer-column", options.payer);
        payee = table.column("--payee-column", options.payee);
        amount = table.column("--amount-column", options.amount);
        asset = table.find("asset");
        boolean isExport = ExportColumns.isExport(table.header());
        Optional<Integer> time = use == Times.IGNORED && options.time.isEmpty() && !isExport
                ? Optional.empty()
                : table.timeColumn(options.time, use == Times.REQUIRED);
        exported = new ExportColumns(table.header());
        if (options.decimals.orElse(0) != 0 && isExport) {
            throw new UsageException(
                    "the table is an export, whose amounts are in the smallest unit already: remove --decimals");
        }
        times = time.map(column -> exported.hasNumbersIn(table, column)
                ? new PaymentTimes(column, /* areDates= */ false)
                : PaymentTimes.of(table, column));
        used.addAll(List.of(payer, payee, amount));
        time.ifPresent(used::add);
        asset.ifPresent(used::add);
        used.addAll(exported.all().filter(column -> !used.contains(column)).toList());
        // Without the rows of the other assets, a ledger's numbers would seem to have gaps.
        if (asset.isPresent() && exported.hasHops() && !table.others(List.of()).contains(asset.get())) {
            throw new UsageException(
                    "--where would hide an export's other assets: choose one with 'analyse flow --asset NAME'");
        }
        judged = table.othersNamed(UNLIKE, used);
        shown = table.others(used).stream()
                .filter(column -> !isExport && table.isText(column))
                .toList();
        ignored = new IgnoredColumns(table, shown);
        parties = isExport ? table.spellings() : table.spellingsOfNames();
        amounts = options.amountsIn(table, amount);
        decimals = options.decimals.orElse(
                amounts.decimals() == 0 ? 0 : Math.clamp(amounts.decimals(), 2, PaymentOptions.DECIMALS_MAX));
    }

    private String unit() {
        return BigDecimal.valueOf(1, decimals).toPlainString();
    }

    /** The report's figures about the table, once it is read. */
    Map<String, Object> figures() {
        Map<String, Object> figures = new LinkedHashMap<>();
        if (decimals > 0) {
            figures.put("unit", unit());
        }
        figures.put("negative rows", reversed);
        figures.put("without amount", withoutAmount);
        figures.put("rows of totals", totals);
        figures.put("merged spellings", parties.merged());
        return figures;
    }

    boolean hasDates() {
        return times.filter(PaymentTimes::areDates).isPresent();
    }

    /** How the table is read, in one line. */
    String description() {
        return "payers in " + table.nameOf(payer) + ", payees in " + table.nameOf(payee) + ", amounts in "
                + table.nameOf(amount) + (decimals > 0 ? " in units of " + unit() : "")
                + asset.map(column -> ", assets in " + table.nameOf(column)).orElse("")
                + times.map(time -> (hasDates() ? ", times in " : ", steps in ") + table.nameOf(time.column()))
                        .orElse(", no times")
                + table.describeIgnored(used);
    }

    /** Passes on each row that moves money. A negative amount moves from the payee to the payer. */
    void read(Consumer<PaymentRow> consumer) {
        TotalRows sums = new TotalRows(table, List.of(payer, payee));
        Consumer<TableRow> uniformity = table.uniformity(judged);
        table.forEachOrRefuse(Stream.concat(used.stream(), judged.stream()).toList(), shown, row -> {
            Optional<BigDecimal> cell = amounts.in(row);
            int sign = cell.map(BigDecimal::signum).orElse(0);
            if (sign == 0) {
                withoutAmount += cell.isEmpty() ? 1 : 0;
            } else if (sums.isTotal(row, cell.get())) {
                totals++;
            } else {
                uniformity.accept(row);
                reversed += sign < 0 ? 1 : 0;
                consumer.accept(new PaymentRow(
                        times.isPresent() ? times.get().time(row) : rows++,
                        party(row, sign > 0 ? payer : payee),
                        party(row, sign > 0 ? payee : payer),
                        units(cell.get().abs()),
                        exported.payments(row),
                        asset.map(row::cell).orElse(Asset.FIRST),
                        exported.trace(row),
                        Optional.of(row)));
            }
        });
    }

    private String party(TableRow row, int column) {
        if (row.cell(column).isEmpty()) {
            throw new IllegalArgumentException("expected an id in " + table.nameOf(column)
                    + ", which is empty: fill it, or leave such rows out with " + table.where(column, "!="));
        }
        return parties.id(row.id(column), row);
    }

    private long units(BigDecimal value) {
        BigDecimal units = value.movePointRight(decimals);
        checkArgument(
                units.stripTrailingZeros().scale() <= 0,
                "the amount %s has more than %s decimals: raise --decimals, or round the amounts",
                value,
                decimals);
        checkArgument(
                units.toBigInteger().bitLength() < Long.SIZE,
                "the amount %s exceeds 2^63 - 1 units of %s: round the amounts, or use a larger unit",
                value,
                unit());
        return units.longValueExact();
    }
}
