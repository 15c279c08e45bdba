package org.kingcobra.cli.flow;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multisets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.flow.PaymentColumns.Role;
import org.kingcobra.cli.table.NumberText;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;

/**
 * Distinguishes failed payments from completed ones. The user decides about any other status, such as pending, and
 * about types of rows whose direction is ambiguous.
 */
final class PaymentStatuses {
    private static final String MADE =
            "completed?|succe(ss|ssful|eded)|ok|settled|posted|booked|cleared|reconciled|paid"
                    + "|confirmed|finali[sz]ed|done|executed|processed|(umsatz )?gebucht|abgeschlossen|true";
    private static final String FAILED = "fail(ed|ure)?|error(\\(0\\))?|declined|denied|rejected|reverted|cancell?ed"
            + "|void(ed)?|expired|abgelehnt|storniert|fehlgeschlagen|false";
    private static final String YES = "1(\\.0)?|true|t|yes";
    private static final String NO = "0(\\.0)?|false|f|no";

    private static final String NEVER = "(?!)";

    private record Rule(int column, Pattern made, Pattern failed) {
        Rule(int column, String made, String failed) {
            this(column, Pattern.compile("(?i)" + made), Pattern.compile("(?is)" + failed));
        }

        boolean knows(String cell) {
            return made.matcher(cell).matches() || failed.matcher(cell).matches();
        }
    }

    private final Table table;
    private final List<Rule> rules = new ArrayList<>();

    /** @param areSigned whether the sign of an amount settles its direction */
    PaymentStatuses(Table table, PaymentColumns columns, boolean areSigned) {
        this.table = table;
        for (int column :
                columns.isStatement() ? List.<Integer>of() : columns.named("(transaction |entry )?type|entry|side")) {
            addType(column, areSigned);
        }
        if (columns.isGiven(Role.STATUS)) {
            add(columns.all(Role.STATUS), MADE, FAILED);
            return;
        }
        add(columns.named("((transaction|tx|txn|payment|transfer) )?status"), MADE, FAILED);
        add(columns.named("(tx ?)?receipt status|(is |tx )?(success|successful)"), YES, NO);
        add(columns.named("(is )?(failed|reverted|cancell?ed)|is error"), NO, YES);
        add(columns.named("error|err"), NO, ".+");
        // these names have other meanings too
        for (int column : columns.named("state|result|outcome|info")) {
            // OK is also Oklahoma
            if (table.sample(column).stream()
                    .filter(cell -> !cell.equals("OK"))
                    .anyMatch(new Rule(column, MADE, FAILED)::knows)) {
                add(List.of(column), MADE, FAILED);
            }
        }
    }

    /** Payer and payee of a refund may stand either way round, and double-entry books list each payment twice. */
    private void addType(int column, boolean areSigned) {
        List<String> open = new ArrayList<>(areSigned ? List.of() : List.of("refund|reversal|chargeback"));
        if (table.sample(column).stream().anyMatch(cell -> cell.matches("(?i)debit|dr"))) {
            open.add("credit|cr");
        }
        if (table.header().contains("Amount (total)")) {
            open.add("charge"); // Venmo names first the party that asked for the money
        }
        if (!open.isEmpty() && table.isReadable(column)) {
            add(List.of(column), "(?s)(?!(" + String.join("|", open) + ")$).*", NEVER);
        }
    }

    /** If {@code --where} filters a column, the user has already decided about its values. */
    private void add(List<Integer> columns, String made, String failed) {
        columns.stream()
                .filter(column -> !table.isFiltered(column))
                .forEach(column -> rules.add(new Rule(column, made, failed)));
    }

    /** The columns that can say that a payment failed. */
    List<Integer> failureColumns() {
        return rules.stream()
                .filter(rule -> !rule.failed().pattern().endsWith(NEVER))
                .map(Rule::column)
                .toList();
    }

    List<Integer> columns() {
        return rules.stream().map(Rule::column).toList();
    }

    /**
     * Whether the row's payment failed. Block explorers leave the status of the others empty.
     *
     * @throws UsageException for a status that says neither
     */
    boolean hasFailed(TableRow row) throws UsageException {
        Optional<Rule> open = Optional.empty();
        for (Rule rule : rules) {
            String cell = row.cell(rule.column());
            if (!rule.made().matcher(cell).matches()
                    && !(NumberText.isMissing(cell) && !cell.equalsIgnoreCase("unknown"))) {
                if (rule.failed().matcher(cell).matches()) {
                    return true;
                }
                open = Optional.of(rule);
            }
        }
        if (open.isPresent()) {
            int column = open.get().column();
            String cell = row.cell(column);
            refuseIfAllUnknown(open.get());
            throw new UsageException(table.name() + ":" + row.line()
                    + ": it is unclear whether and which way money moved in a row with "
                    + SafeText.of(cell) + ": " + table.whereOption(column, "!=", cell) + " leaves such rows out, and "
                    + table.whereOption(column, "=", "*") + " counts all rows");
        }
        return false;
    }

    /** A column of codes has no value that is known to mean success. Leaving one code out may then leave only the failures. */
    private void refuseIfAllUnknown(Rule rule) throws UsageException {
        List<String> cells = table.sample(rule.column()).stream()
                .filter(cell -> !NumberText.isMissing(cell))
                .toList();
        if (!cells.isEmpty()
                && cells.stream().noneMatch(rule::knows)
                && failureColumns().contains(rule.column())) {
            Set<String> values = Multisets.copyHighestCountFirst(ImmutableMultiset.copyOf(cells))
                    .elementSet();
            throw new UsageException("it is unclear in which rows money moved, because "
                    + table.names(List.of(rule.column())) + " holds " + Table.quoted(values)
                    + ": choose the value of completed payments, as with "
                    + table.whereOption(rule.column(), "=", values.iterator().next()) + ", or count all rows with "
                    + table.whereOption(rule.column(), "=", "*"));
        }
    }
}
