package org.kingcobra.cli.table;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.text.SafeText;

/**
 * One row of a table.
 *
 * @param line the number of its first line, or of the row in Parquet, from 1
 * @param cells by column, without blanks around them; a column that was not asked for may be empty
 * @param defect the error message, if the row does not have the table's columns
 */
public record TableRow(long line, List<String> cells, Optional<String> defect) {
    /** As ids, NULL and 1.2E+18 would merge different parties, and 7.0 beside 7 would split one. */
    private static final Pattern NO_ID =
            Pattern.compile("|NULL|null|NaN|nan|NA|N/A|#N/A|<NA>|None|\\\\N|\\d+\\.0|\\d([.,]\\d+)?[eE]\\+\\d+");

    /** The first cell of a row of units or of totals. */
    public static final Pattern NO_LABEL = Pattern.compile("(?i)|(grand )?total|sum");

    /** The cell, which is empty if the row is too short. */
    public String cell(int column) {
        return column < cells.size() ? cells.get(column) : "";
    }

    /**
     * Reads the cell as an exact number.
     *
     * @throws IllegalArgumentException if the cell holds no number
     */
    public BigDecimal number(int column) {
        return NumberText.parse(cell(column)).orElseThrow(() -> unexpected(column, NumberText.EXPECTED));
    }

    /**
     * Reads the cell as a whole number.
     *
     * @throws IllegalArgumentException if the cell holds no whole number that fits a long
     */
    public long whole(int column) {
        if (NumberText.mayBeGrouped(cell(column))) {
            throw unexpected(column, "a whole number without a point, which may separate thousands,");
        }
        try {
            return number(column).longValueExact();
        } catch (ArithmeticException e) {
            throw unexpected(column, "a whole number");
        }
    }

    /**
     * Reads the cell as a time.
     *
     * @throws IllegalArgumentException if the cell holds no time
     */
    public Instant time(int column) {
        return TimeText.parse(cell(column))
                .orElseThrow(() -> unexpected(column, TimeText.EXPECTED))
                .instant();
    }

    /**
     * Reads the cell as the id of a party.
     *
     * @throws IllegalArgumentException if the cell is empty, a null marker, or an id that was stored as a float
     */
    public String id(int column) {
        if (NO_ID.matcher(cell(column)).matches()) {
            throw unexpected(column, "an id that is neither missing nor a floating-point number");
        }
        return cell(column);
    }

    IllegalArgumentException unexpected(int column, String expected) {
        return new IllegalArgumentException(
                "expected " + expected + " in column " + (column + 1) + ", got " + SafeText.of(cell(column)));
    }
}
