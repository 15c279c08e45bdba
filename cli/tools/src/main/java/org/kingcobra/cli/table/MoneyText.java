package org.kingcobra.cli.table;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.CharMatcher;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An amount of money as banks write it: {@code -$1,234.50}, {@code (12.00)}, {@code 1.234,50- EUR} or {@code 5.00 DR}.
 *
 * @param digits the number without sign and currency
 * @param currency the symbol or code in the cell; empty if there is none
 * @param side {@code CR}, {@code DR} or empty
 */
public record MoneyText(String digits, boolean isNegative, String currency, String side) {
    private static final int CHARACTERS_MAX = 120;
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9').precomputed();
    private static final CharMatcher NO_DIGITS = DIGITS.negate();
    private static final String SIGN = "([+\u2212\u2013-])?\\h*";
    private static final String CURRENCY = "([A-Z]{0,2}\\p{Sc}|[A-Z]{3,5}|kr\\.?|z\u0142|K\u010d|Ft|Fr\\.|Rs\\.?)?\\h*";
    private static final String NUMBER = "((?:\\d[\\d.,'\u2019\\h]*\\d|\\d|[.,]\\d+)(?:[eE][+-]?\\d{1,2})?)\\h*";
    private static final Pattern CELL = Pattern.compile(
            SIGN + CURRENCY + "(\\()?" + CURRENCY + SIGN + NUMBER + SIGN + CURRENCY + "(\\))?\\h*(CR|DR|Cr|Dr)?");
    private static final Pattern WITH_POINT = grouped("\\.", ",");
    private static final Pattern WITH_COMMA = grouped(",", "\\.");

    /** Groups have three digits. In India all but the last have two. */
    private static Pattern grouped(String mark, String groupMark) {
        String gap = "[" + groupMark + "'\u2019\\h]";
        return Pattern.compile(
                "(\\d*|[1-9]\\d{0,2}(?:" + gap + "\\d{2,3})*" + gap + "\\d{3})(?:" + mark + "(\\d+))?([eE].*)?");
    }

    /** The parts of a cell; empty if it holds no amount. */
    public static Optional<MoneyText> of(String cell) {
        if (cell.isEmpty() || cell.length() > CHARACTERS_MAX) {
            return Optional.empty();
        }
        if (isPlain(cell)) {
            return Optional.of(new MoneyText(cell, false, "", ""));
        }
        Matcher parts = CELL.matcher(cell);
        if (!parts.matches() || (parts.group(3) == null) != (parts.group(9) == null)) {
            return Optional.empty();
        }
        String signs = joined(parts, 1, 3, 5, 7);
        String side = joined(parts, 10).replace('r', 'R');
        return signs.length() + side.length() / 2 > 1
                ? Optional.empty()
                : Optional.of(new MoneyText(
                        parts.group(6), !signs.isEmpty() && !signs.equals("+"), joined(parts, 2, 4, 8), side));
    }

    /** Most cells are digits with at most one point between them, and need no pattern. */
    private static boolean isPlain(String text) {
        int other = NO_DIGITS.indexIn(text);
        return other < 0
                || (text.charAt(other) == '.' && other < text.length() - 1 && NO_DIGITS.indexIn(text, other + 1) < 0);
    }

    private static String joined(Matcher parts, int... groups) {
        StringBuilder text = new StringBuilder();
        for (int group : groups) {
            text.append(requireNonNullElse(parts.group(group), ""));
        }
        return text.toString();
    }

    /** The exact number with its sign; empty if the digits do not fit this decimal mark. */
    public Optional<BigDecimal> value(char decimalMark) {
        String plain = digits;
        if (decimalMark == '.' ? !isPlain(digits) : !DIGITS.matchesAllOf(digits)) {
            Matcher parts = (decimalMark == '.' ? WITH_POINT : WITH_COMMA).matcher(digits);
            if (!parts.matches()) {
                return Optional.empty();
            }
            plain = DIGITS.retainFrom(parts.group(1)) + "." + joined(parts, 2, 3);
        }
        BigDecimal number = new BigDecimal(plain);
        return Optional.of(isNegative ? number.negate() : number);
    }
}
