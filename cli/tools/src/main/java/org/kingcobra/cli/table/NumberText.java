package org.kingcobra.cli.table;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses numbers exactly. They have a decimal point and an optional exponent, but no grouping and no unit. */
public final class NumberText {
    /** Describes the format in an error message. */
    public static final String EXPECTED = "a number such as 1234.5";

    private static final int CHARACTERS_MAX = 100;
    private static final int EXPONENT_MAX = 1_000;

    private static final Pattern GROUPED = Pattern.compile("[+-]?[1-9]\\d{0,2}\\.\\d{3}");

    /** The evidence of a cell with digits about the meaning of a point in its table. */
    enum Form {
        DOUBTFUL,
        DECIMAL,
        OTHER
    }

    private NumberText() {}

    static Form form(String cell) {
        return mayBeGrouped(cell)
                ? Form.DOUBTFUL
                : cell.contains(".") && parse(cell).isPresent() ? Form.DECIMAL : Form.OTHER;
    }

    /** Whether the cell is a number such as 2.000, which is two thousand where the decimal mark is a comma. */
    public static boolean mayBeGrouped(String cell) {
        return GROUPED.matcher(cell).matches();
    }

    /** Whether the cell is empty or NaN. */
    public static boolean isMissing(String cell) {
        return cell.isEmpty() || cell.equalsIgnoreCase("NaN");
    }

    /** The number; empty if the cell holds none. */
    public static Optional<BigDecimal> parse(String cell) {
        if (isMissing(cell) || cell.length() > CHARACTERS_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BigDecimal(cell)).filter(number -> Math.abs((long) number.scale()) <= EXPONENT_MAX);
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
