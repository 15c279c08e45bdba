package org.kingcobra.cli.flow;

import static com.google.common.base.Preconditions.checkArgument;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Pattern;
import org.kingcobra.cli.table.Table;
import org.kingcobra.cli.table.TableRow;

/** Tells rows of totals from payments. A firm can be named Total, so a row counts as one only if its amount is a sum. */
final class TotalRows {
    private static final String WORD =
            "(grand |sub-? ?|sous-)?(totals?|totale|totaal|totalt|sum|summe|summa|suma|gesamt(summe)?)";
    private static final Pattern LABEL = Pattern.compile("(?i)" + WORD + ":?");
    private static final Pattern MAY_BE_LABEL = Pattern.compile("(?i)^$|\\b" + WORD + "\\b");

    private final Table table;
    private final List<Integer> parties;
    private BigDecimal all = BigDecimal.ZERO;
    private BigDecimal section = BigDecimal.ZERO;

    /** @param parties the columns of the payer and the payee */
    TotalRows(Table table, List<Integer> parties) {
        this.table = table;
        this.parties = parties;
    }

    /**
     * Whether the next row holds the sum of all payments so far, or of those since the last total.
     *
     * @throws IllegalArgumentException if it is labelled as a total, and holds another amount
     */
    boolean isTotal(TableRow row, BigDecimal amount) {
        boolean isSum = amount.compareTo(all) == 0 || amount.compareTo(section) == 0;
        for (int column : parties) {
            if (isSum && MAY_BE_LABEL.matcher(row.cell(column)).find() && !table.isSelected(column)) {
                section = BigDecimal.ZERO;
                return true;
            }
        }
        for (int column : parties) {
            checkArgument(
                    !LABEL.matcher(row.cell(column)).matches() || table.isSelected(column),
                    "this looks like a row of totals, but the rows above add up to %s: leave it out with %s, or accept"
                            + " it as a payment with %s",
                    all,
                    table.where(column, "!=" + row.cell(column)),
                    table.where(column, "=*"));
        }
        all = all.add(amount);
        section = section.add(amount);
        return false;
    }
}
