package org.kingcobra.cli.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.table.Spellings;
import org.kingcobra.cli.table.Table;
import org.kingcobra.mac.Asset;

/** Streams the payments in a table. A missing payment would change every total, so a malformed row refuses the table. */
final class PaymentTable {
    private final Table table;
    private final PaymentOptions options;
    private final int payer;
    private final int payee;
    private final int amount;
    private final Optional<Integer> asset;
    private final Optional<PaymentTimes> times;
    private final ExportColumns exported;
    private final List<Integer> used = new ArrayList<>();
    private long rows;

    /** A command's use of a column of times. Without one, the rows are numbered from 0. */
    enum Times {
        IGNORED,
        OPTIONAL,
        REQUIRED
    }

    PaymentTable(Table table, PaymentOptions options, Times use) {
        this.table = table;
        this.options = options;
        payer = table.column("--payer-column", options.payer);
        payee = table.column("--payee-column", options.payee);
        amount = table.column("--amount-column", options.amount);
        asset = table.find("asset");
        boolean isExport = ExportColumns.isExport(table.header());
        Optional<Integer> time = use == Times.IGNORED && options.time.isEmpty() && !isExport
                ? Optional.empty()
                : table.timeColumn(options.time, use == Times.REQUIRED);
        exported = new ExportColumns(table.header());
        if (options.decimals != 0 && isExport) {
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
        if (!isExport) { // Its assets have their own column, and its references are free text.
            table.checkOneCurrency(used);
        }
        table.checkUniform("status", used);
    }

    boolean hasDates() {
        return times.filter(PaymentTimes::areDates).isPresent();
    }

    /** How the table is read, in one line. */
    String description() {
        return "payers in " + table.nameOf(payer) + ", payees in " + table.nameOf(payee) + ", amounts in "
                + table.nameOf(amount)
                + asset.map(column -> ", assets in " + table.nameOf(column)).orElse("")
                + times.map(time -> (hasDates() ? ", times in " : ", steps in ") + table.nameOf(time.column()))
                        .orElse(", no times")
                + table.describeIgnored(used);
    }

    /** Passes on each row that moves money. */
    void read(Consumer<PaymentRow> consumer) {
        Spellings parties = table.spellings();
        table.forEachOrRefuse(used, row -> {
            long units = options.units(row.number(amount));
            if (units > 0) {
                long time = times.isPresent() ? times.get().time(row) : rows++;
                consumer.accept(new PaymentRow(
                        time,
                        parties.id(row.id(payer), row),
                        parties.id(row.id(payee), row),
                        units,
                        exported.payments(row),
                        asset.map(row::cell).orElse(Asset.FIRST),
                        exported.trace(row)));
            }
        });
    }
}
