package org.kingcobra.cli.table;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number format of a column. A number is read exactly or not at all: an ambiguous one is rejected.
 *
 * @param decimalMark a point or a comma
 * @param unit the suffix of every number; usually empty
 * @param isMarkGiven whether the user has named the mark, so that the other one can only group thousands
 */
public record NumberText(char decimalMark, String unit, boolean isMarkGiven) {
    public static final NumberText PLAIN = new NumberText('.', "", false);

    /** A longer text is not read as a number. */
    private static final int CHARACTERS_MAX = 100;

    private static final int EXPONENT_MAX = 1_000;

    private static final Set<String> MISSING = Set.of(
            "",
            "unavailable",
            "unknown",
            "nan",
            "null",
            "none",
            "nil",
            "na",
            "n/a",
            "#n/a",
            "-",
            "--",
            "---",
            "\\n",
            "<na>",
            "nat",
            "<null>",
            "(null)");
    private static final Pattern WITH_UNIT = Pattern.compile(
            "([+\u2212-]?[0-9.,]*[0-9][.,]?(?:[eE][+-]?[0-9]+)?)(\\h*(?!x)[\\p{L}%\u2030\u00b0/][^\\s]*)?");

    /** 1,234 is ambiguous, because many countries group thousands with a comma. */
    private static final Pattern PERHAPS_GROUPED = Pattern.compile("[+-]?[0-9]{1,3}[.,][0-9]{3}");

    private static final Pattern GROUPED = Pattern.compile("[+-]?[0-9]{1,3}([.,][0-9]{3})+[.,][0-9]+");

    /** Whether the cell marks a missing number. */
    public static boolean isMissing(String cell) {
        char first = cell.isEmpty() ? '-' : cell.charAt(0);
        return (first < '0' || first > '9') && MISSING.contains(cell.toLowerCase(Locale.ROOT));
    }

    /** The number format of most cells; empty if most cells are not numbers. */
    public static Optional<NumberText> of(List<String> cells) {
        List<String> given = cells.stream().filter(cell -> !isMissing(cell)).toList();
        Multiset<String> units = HashMultiset.create();
        DecimalMarks marks = new DecimalMarks();
        for (String cell : given) {
            Matcher number = WITH_UNIT.matcher(cell);
            if (number.matches()) {
                units.add(Optional.ofNullable(number.group(2)).orElse(""));
                marks.add(number.group(1));
            }
        }
        if (units.isEmpty()) {
            return Optional.empty();
        }
        String unit =
                Multisets.copyHighestCountFirst(units).elementSet().iterator().next();
        NumberText format = new NumberText(marks.likeliest(), unit, false);
        long fitting =
                given.stream().filter(cell -> format.parse(cell).isPresent()).count();
        return 2 * fitting > given.size() ? Optional.of(format) : Optional.empty();
    }

    /** The exact number; empty if the cell holds none, or has another unit. */
    public Optional<BigDecimal> parse(String cell) {
        if (!cell.endsWith(unit) || cell.length() > CHARACTERS_MAX) {
            return Optional.empty();
        }
        String text = cell.substring(0, cell.length() - unit.length()).replace('\u2212', '-');
        if (isMarkGiven) {
            return MoneyText.of(text)
                    .filter(plain -> plain.currency().isEmpty() && plain.side().isEmpty())
                    .flatMap(plain -> plain.value(decimalMark));
        }
        try {
            BigDecimal number = new BigDecimal(decimalMark == '.' && text.indexOf(',') < 0 ? text : withPoint(text));
            return Math.abs(number.scale()) <= EXPONENT_MAX ? Optional.of(number) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The number with a decimal point and without grouping, unless it is ambiguous. */
    private String withPoint(String text) {
        char mark = text.lastIndexOf(',') > text.lastIndexOf('.') ? ',' : '.';
        char groupMark = mark == '.' ? ',' : '.';
        boolean isClear = text.indexOf(groupMark) >= 0
                ? GROUPED.matcher(text).matches() && text.indexOf(mark) == text.lastIndexOf(mark)
                : mark == decimalMark || !PERHAPS_GROUPED.matcher(text).matches();
        return isClear ? text.replace(String.valueOf(groupMark), "").replace(mark, '.') : "";
    }

    /** Describes the unusual parts of the format for the user; usually empty. */
    public String description() {
        return (decimalMark == ',' ? ", decimal comma" : "") + (unit.isEmpty() ? "" : ", unit " + unit.strip());
    }
}
