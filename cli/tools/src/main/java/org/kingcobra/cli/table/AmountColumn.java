package org.kingcobra.cli.table;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Sets;
import java.math.BigDecimal;
import java.util.Currency;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.UsageException;

/**
 * A column of money, as spreadsheets save it: with grouped digits, either decimal mark, a currency, and brackets for a negative
 * amount. One cell can be ambiguous, so the whole column decides what its marks mean.
 */
public final class AmountColumn {
    /** A decimal mark, with the separators of thousands that go with it. */
    public enum Mark {
        POINT('.', ','),
        COMMA(',', '.');

        private final char decimal;
        private final Pattern number;

        Mark(char decimal, char other) {
            this.decimal = decimal;
            String grouped = "[1-9]\\d{0,2}([" + other + "\\h'\u2019])(?:\\d{2,3}\\1)*\\d{3}";
            number = Pattern.compile("(?:\\d*|" + grouped + ")(?:[" + decimal + "]\\d*)?(?:[eE][+-]?\\d+)?");
        }

        Optional<BigDecimal> read(String digits) {
            if (isPlain(digits)) {
                return NumberText.parse(digits);
            }
            return number.matcher(digits).matches()
                    ? NumberText.parse(CharMatcher.anyOf("0123456789eE+-" + decimal)
                            .retainFrom(digits)
                            .replace(decimal, '.'))
                    : Optional.empty();
        }
    }

    /** A cell without its sign, brackets and currency. */
    private record Parts(boolean isNegative, String currency, String digits) {}

    private static final int CHARACTERS_MAX = 100;
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final Pattern AROUND_DIGITS = Pattern.compile("(?s)(\\D*?)([.,]?\\d(?:.*\\d)?\\.?)(\\D*)");
    private static final Pattern CURRENCY = Pattern.compile("[A-Z]{0,3}\\p{Sc}|"
            + Currency.getAvailableCurrencies().stream()
                    .map(Currency::getCurrencyCode)
                    .collect(Collectors.joining("|")));
    private static final Pattern SIGN = Pattern.compile("(\\+?)|[-\u2212]|\\(\\)");

    /** Accountants write a dash for nothing. */
    private static final Pattern NO_AMOUNT = Pattern.compile("(?i)\\p{Sc}?\\h*-?\\h*\\p{Sc}?|NaN|NULL|N/?A");

    private final int column;
    private final Set<Mark> possible;

    /** For each mark that is not possible, the first cell that shows it. */
    private final Map<Mark, String> refuted = new EnumMap<>(Mark.class);

    private final Map<Mark, Integer> decimals = new EnumMap<>(Mark.class);
    private Optional<String> ambiguous = Optional.empty();
    private Optional<Parts> first = Optional.empty();

    /**
     * Reads the column once.
     *
     * @param declared the decimal mark that the user has named
     * @param assumesFraction whether a number such as 2.000 is a fraction, unless another cell shows otherwise
     * @throws UsageException unless the column has exactly one meaning
     */
    public AmountColumn(Table table, int column, Optional<Mark> declared, boolean assumesFraction) {
        this.column = column;
        possible = !table.isText(column)
                ? EnumSet.of(Mark.POINT)
                : declared.map(EnumSet::of).orElse(EnumSet.allOf(Mark.class));
        table.forEachOrRefuse(List.of(column), row -> partsOf(row).ifPresent(parts -> learn(parts, row)));
        if (possible.size() > 1 && ambiguous.isPresent()) {
            UsageException.check(
                    assumesFraction && !ambiguous.get().contains(","),
                    ambiguous.get() + " of " + table.name() + " may separate thousands or decimals, and no other amount"
                            + " shows which: name the decimal mark with --decimal-point or --decimal-comma");
        }
    }

    /** A cell of digits alone needs none of the patterns, which take longer than the rest of its row. */
    private static boolean isPlain(String cell) {
        return !cell.isEmpty() && cell.length() <= CHARACTERS_MAX && DIGIT.matchesAllOf(cell);
    }

    private Optional<Parts> partsOf(TableRow row) {
        String cell = row.cell(column);
        if (isPlain(cell)) {
            return Optional.of(new Parts(false, "", cell));
        } else if (NO_AMOUNT.matcher(cell).matches()) {
            return Optional.empty();
        }
        Matcher parts = AROUND_DIGITS.matcher(cell);
        if (cell.length() <= CHARACTERS_MAX && parts.matches()) {
            String around = (parts.group(1) + parts.group(3)).replaceAll("\\h", "");
            Matcher currency = CURRENCY.matcher(around);
            String name = !around.isEmpty() && currency.find() ? currency.group() : "";
            Matcher sign = SIGN.matcher(name.isEmpty() ? around : currency.replaceFirst(""));
            if (sign.matches()) {
                return Optional.of(new Parts(sign.group(1) == null, name, parts.group(2)));
            }
        }
        throw unexpected(row);
    }

    private IllegalArgumentException unexpected(TableRow row) {
        return row.unexpected(column, "an amount such as 1,234.50");
    }

    private void learn(Parts parts, TableRow row) {
        Map<Mark, BigDecimal> meanings = new EnumMap<>(Mark.class);
        possible.forEach(mark -> mark.read(parts.digits).ifPresent(value -> meanings.put(mark, value)));
        if (meanings.isEmpty()) {
            refuted.forEach((mark, cell) -> checkArgument(
                    mark.read(parts.digits).isEmpty(),
                    "the amount %s has another decimal mark than %s",
                    SafeText.of(row.cell(column)),
                    cell));
            throw unexpected(row);
        }
        for (Mark mark : Sets.difference(possible, meanings.keySet()).immutableCopy()) {
            possible.remove(mark);
            refuted.put(mark, SafeText.of(row.cell(column)) + " in line " + row.line());
        }
        meanings.forEach(
                (mark, value) -> decimals.merge(mark, value.stripTrailingZeros().scale(), Math::max));
        if (ambiguous.isEmpty() && new TreeSet<>(meanings.values()).size() > 1) {
            ambiguous = Optional.of("the mark in " + parts.digits + " in line " + row.line());
        }
        if (meanings.values().iterator().next().signum() != 0) {
            first = first.or(() -> Optional.of(parts));
            checkArgument(
                    parts.currency.equals(first.get().currency),
                    "the amount %s has another currency than the first one, which has %s: choose one with --where",
                    SafeText.of(row.cell(column)),
                    first.get().currency.isEmpty() ? "none" : first.get().currency);
        }
    }

    private Mark mark() {
        return possible.iterator().next();
    }

    /** The most decimal places that an amount needs. */
    public int decimals() {
        return Math.max(0, decimals.getOrDefault(mark(), 0));
    }

    /** The amount in a row that {@code --where} chooses; empty if it has none. */
    public Optional<BigDecimal> in(TableRow row) {
        return partsOf(row).map(parts -> {
            BigDecimal value = mark().read(parts.digits).orElseThrow(() -> unexpected(row));
            return parts.isNegative ? value.negate() : value;
        });
    }
}
